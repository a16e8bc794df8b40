import {all, call, HERE} from '../api.js';
import {change} from '../ask.js';
import {h, link} from '../dom.js';
import {sequence} from '../draw.js';
import {count, plural, state, text, time} from '../format.js';
import {heading, why} from '../parts.js';

const SHOWN_MAX = 60;

async function load({fleet, id}) {
  const {info, conversation} = await call('conversations/get', {fleet, conversation_id: id, read: HERE});
  const last = Number(conversation.last_seq);
  const parts = last === 0 ? [] : await all('conversations/read-history',
    {fleet, conversation_id: id, from_seq: Math.max(Number(conversation.first_seq), last - SHOWN_MAX + 1), to_seq: last, read: HERE});
  return {info, conversation, messages: parts.flatMap(part => part.messages)};
}

const CLUSTER = 'the cluster';

function view({conversation, messages}, {fleet}) {
  const open = conversation.state.endsWith('OPEN');
  const answered = new Set(messages.map(message => message.in_reply_to).filter(Boolean));
  const owed = messages.filter(message => open && message.reply_with && !answered.has(message.reply_with));
  const from = message => message.from_agent || CLUSTER;
  const to = message => message.to_agent || 'any ' + message.to_capability;
  const who = [...new Set(messages.flatMap(message => [from(message), to(message)]))];
  const name = id => conversation.participants.includes(id) ? link('agent', {fleet, id}, id) : h('span', {}, id);
  return [
    heading([conversation.topic || conversation.id, ' ', state('CONVERSATION_STATE', conversation.state)],
      open ? change('Close', 'Reject new messages in this conversation. Queued messages are still delivered, and agents waiting for a reply are told that none will come.',
        'conversations/close', {fleet, conversation_id: conversation.id, as_operator: true}, () => conversation.id + ' is closed') : []),
    why(owed.length === 0 ? ['None of the messages shown is waiting for a reply.']
      : owed.map(message => [name(to(message)), ' owes ', name(from(message)), ' a reply to message ' + message.seq + ': “' + text(message.body).slice(0, 200) + '”'])),
    h('p.soft', {}, conversation.id + ', ' + plural(conversation.last_seq, 'message')
      + (messages.length < Number(conversation.last_seq) ? ', showing the last ' + count(messages.length) : '')),
    sequence(who, name, messages.map(message => ({
      from: from(message), to: to(message), title: time(message.wall_millis), kind: owed.includes(message) ? 'wait' : '',
      body: [h('small', {}, message.seq + ' ' + message.performative.replace('PERFORMATIVE_', '').toLowerCase()), h('span', {}, text(message.body))],
    }))),
  ];
}

export default {load, view};
