import {call, HERE} from '../api.js';
import {h, link, table} from '../dom.js';
import {count, duration, state} from '../format.js';
import {filter, heading, pages} from '../parts.js';

/** Of so many agents it is asked what they are owed. */
const ASKED_MAX = 20;

async function load({fleet, state, agent, token}) {
  const list = await call('conversations/list', {fleet, read: HERE, states: state ? [state] : [], agent_id: agent, page: {size: 50, token}});
  const open = list.conversations.filter(c => c.state.endsWith('OPEN')).flatMap(c => c.participants);
  return {...list, debts: await debts(fleet, [...new Set(open)].slice(0, ASKED_MAX))};
}

/** The oldest open question of each conversation. */
async function debts(fleet, agents) {
  // Who is forgotten may still stand in a conversation.
  const none = {owed: []};
  const answers = await Promise.all(agents.map(id => call('conversations/list-obligations', {fleet, agent_id: id, read: HERE}).catch(() => none)));
  const oldest = {};
  for (const {info, owed} of answers) {
    for (const debt of owed) {
      const since = Number(info.tick_millis) - Number(debt.since_tick);
      if (!(oldest[debt.conversation_id]?.since >= since)) oldest[debt.conversation_id] = {...debt, since};
    }
  }
  return oldest;
}

function view({conversations, next_page_token, debts}, query) {
  const {fleet} = query;
  const agent = id => link('agent', {fleet, id}, id);
  const owes = debt => debt && h('span.wait', {}, debt.debtor ? agent(debt.debtor) : 'An agent not yet assigned', ' owes ', agent(debt.creditor), ' a reply, pending for ' + duration(debt.since));
  const owing = c => debts[c.id]?.since ?? 0;
  return [
    heading('Conversations'),
    filter('conversations', query, [['state', 'State', ['', 'OPEN', 'CLOSED']], ['agent', 'Agent']]),
    table(['conversation', 'state', 'topic', 'pending reply', 'participants', '#messages'], [...conversations].sort((a, b) => owing(b) - owing(a)).map(c => [
      link('conversation', {fleet, id: c.id}, c.id), state('CONVERSATION_STATE', c.state), c.topic,
      owes(debts[c.id]) ?? h('span.soft', {}, 'none'), c.participants.map((id, i) => [i > 0 ? ', ' : '', agent(id)]), count(c.last_seq)]),
    'No conversations found.'),
    pages('conversations', query, next_page_token),
  ];
}

export default {load, view};
