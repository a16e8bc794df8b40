const RETRY_MILLIS = 1000;
const element = id => document.getElementById(id);
const report = text => { element('status').textContent = text; };

// The turn that is being answered, or the next one if the conversation is ready for a message.
let number = 0;
let question = null;

function addBubble(className, textContent) {
  element('log').append(Object.assign(document.createElement('p'), {className, textContent}));
}

function showQuestion(open) {
  question = open;
  element('approval').hidden = !open;
  element('approval').disabled = false;
  element('question').textContent = open?.text ?? '';
}

const handlers = {
  turn(turn) {
    number = turn.number;
    element('send').disabled = true;
    addBubble('user', turn.text);
    addBubble('assistant', '');
  },
  output({text, replaces}) {
    const reply = element('log').lastElementChild;
    reply.textContent = replaces ? text : reply.textContent + text;
  },
  question: showQuestion,
  ready(next) {
    number = next;
    showQuestion(null);
    element('send').disabled = false;
  },
};

function connect() {
  const events = new EventSource('events');
  // Each connection sends the whole conversation.
  events.onopen = () => {
    element('log').replaceChildren();
    showQuestion(null);
    report('');
  };
  // EventSource would give up after an error status, such as a proxy's 502.
  events.onerror = () => {
    events.close();
    report('Reconnecting…');
    setTimeout(connect, RETRY_MILLIS);
  };
  for (const [name, handle] of Object.entries(handlers)) {
    events.addEventListener(name, event => {
      handle(JSON.parse(event.data));
      element('form').scrollIntoView({block: 'nearest'});
    });
  }
}

// The path contains the turn's number, so a repeated request has no further effect.
async function put(path, fields) {
  const request = {method: 'PUT', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(fields)};
  for (;;) {
    const response = await fetch(path, request).catch(() => null);
    if (response && ![502, 503, 504].includes(response.status)) {
      report(await response.text());
      return response.ok;
    }
    report('Sending again…');
    await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
  }
}

async function answer(approved) {
  element('approval').disabled = true;
  if (!await put(`turns/${number}/answer`, {question: question.id, approved})) element('approval').disabled = false;
}

element('form').onsubmit = async event => {
  event.preventDefault();
  const input = element('text');
  if (input.readOnly) return;
  input.readOnly = true;
  if (await put(`turns/${number}`, {text: input.value})) input.value = '';
  input.readOnly = false;
};
element('approve').onclick = () => answer(true);
element('reject').onclick = () => answer(false);
connect();
