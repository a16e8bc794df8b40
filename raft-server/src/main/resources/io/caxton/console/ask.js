import {askAnew, call} from './api.js';
import {h} from './dom.js';
import {refusal} from './parts.js';

const TOLD_MILLIS = 8000;

/**
 * A button for a change. It first says what would happen, and then what did.
 *
 * @param {string} name such as 'Pause'
 * @param {string | (() => Promise<any>)} preview what it will do, perhaps after a question to the node
 * @param {(key: string) => Promise<string>} run with a key by which the change counts once; says what it did
 */
export function action(name, preview, run) {
  return h('button', {type: 'button', click: () => open(name, preview, run)}, name);
}

/**
 * The same for one call.
 *
 * @param {string} address of the call
 * @param {object} request
 * @param {(answer: any) => string} outcome
 */
export const change = (name, preview, address, request, outcome) =>
  action(name, preview, async key => outcome(await call(address, request, key)));

async function open(name, preview, run) {
  const key = crypto.randomUUID();
  const text = h('div', {}, typeof preview === 'string' ? preview : 'Loading the preview …');
  const yes = /** @type {HTMLButtonElement} */ (h('button.main', {type: 'submit', disabled: typeof preview !== 'string'}, name));
  const no = h('button', {type: 'button', click: () => dialog.close()}, 'Go back');
  const go = async event => {
    event.preventDefault();
    yes.disabled = true;
    text.replaceChildren('Applying the change …');
    try {
      const outcome = await run(key);
      dialog.close();
      tell(outcome);
    } catch (e) {
      text.replaceChildren(refusal(e));
      yes.disabled = false;
    }
    askAnew();
    window.dispatchEvent(new Event('answered'));
  };
  const dialog = /** @type {HTMLDialogElement} */ (h('dialog', {close: () => dialog.remove(), 'aria-label': name},
    h('form', {submit: go}, h('h2', {}, name), text, h('div.buttons', {}, no, yes))));
  document.body.append(dialog);
  dialog.showModal();
  if (typeof preview !== 'string') {
    try {
      text.replaceChildren(await preview());
      yes.disabled = false;
    } catch (e) {
      text.replaceChildren(refusal(e));
    }
  }
  yes.focus();
}

/** @param {string} outcome */
function tell(outcome) {
  const note = h('p', {}, outcome);
  document.querySelector('#told')?.append(note);
  setTimeout(() => note.remove(), TOLD_MILLIS);
}
