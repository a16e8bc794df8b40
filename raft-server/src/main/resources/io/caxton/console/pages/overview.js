import {call, HERE, lately} from '../api.js';
import {change} from '../ask.js';
import {address, facts, h, link, table} from '../dom.js';
import {area} from '../draw.js';
import {ago, count, duration, plural, state} from '../format.js';
import {identity, mayAnswer, readableFleets} from '../identity.js';
import {canSearch} from '../level.js';
import {heading} from '../parts.js';
import {look, rate} from '../past.js';
import {addressee, answerButton, askerLink} from '../question.js';
import {isStranded} from '../run/versions.js';
import {isStuck, kind, reasons, told} from '../why.js';

const TROUBLED = ['LOST', 'QUARANTINED', 'RECOVERING'];

/** Tasks that have waited so long are looked at: is it for their turn, or for somebody's help? */
const LONG_MILLIS = 5000;

const FLEETS_SHOWN = 20;

async function load({fleet}) {
  const [node, queues, agents] = await Promise.all([
    call('cluster/get-node', {}),
    call('queues/list', {fleet, read: HERE, page: {size: 1000}}),
    call('agents/list', {fleet, read: HERE, states: TROUBLED, page: {size: 20}}),
  ]);
  const at = Number(queues.info.tick_millis);
  const sum = name => queues.queues.reduce((total, queue) => total + Number(queue[name]), 0);
  const waiting = sum('ready_tasks') + sum('delayed_tasks') + sum('blocked_tasks');
  return {
    info: queues.info, node, queues: queues.queues, more: queues.next_page_token !== '', agents: agents.agents, waiting,
    running: sum('running_tasks'), dead: sum('dead_tasks'), held: sum('held_tasks'), completed: sum('completed_total'),
    perSecond: rate('completed ' + fleet, at, sum('completed_total')),
    past: [...look('waiting ' + fleet, at, waiting)],
    members: lately('members', members) ?? [],
    stuck: lately('stuck ' + fleet, () => stuck(fleet)) ?? [],
    questions: lately('questions ' + fleet, async () => (await call('questions/list', {fleet, read: HERE, page: {size: 20}})).questions) ?? [],
  };
}

/** Without what changes all the time: only news shall load the page again. */
async function members() {
  const status = await call('cluster/get-status', {});
  return status.members.map(({member, view}) => ({id: member.node_id, answers: Boolean(view), health: view?.health ?? []}));
}

/** Why services of a member do not work; each cause once. */
const troubles = ({answers, health}) => answers
  ? [...new Set(health.filter(one => !one.serving).map(one => one.cause))]
  : ['The node is not responding. Restart or replace it.'];

function role(member, {node, members}) {
  if (members.some(({id, answers}) => id === member.node_id && !answers)) return h('span.state.bad', {}, 'Unreachable');
  return member.node_id === node.leader_id ? h('span.state.good', {}, 'Leader') : h('span.state.soft', {}, member.listener ? 'Listener (non-voting)' : 'Follower');
}

/** The leader's services are the cluster's. */
function services({node, members}) {
  const {health} = members.find(({id, health}) => id === node.leader_id && health.length > 0) ?? node;
  return health.flatMap(({service, serving, cause}) =>
    [h(serving ? 'span.state.good' : 'span.state.bad', {title: cause}, serving ? service : service + ' unavailable'), ' ']);
}

/** One of each kind. */
async function stuck(fleet) {
  const {info, tasks} = await call('tasks/list', {fleet, read: HERE, page: {size: 100},
    filter: {states: ['PENDING', 'COMPENSATING'], age_min_millis: LONG_MILLIS}});
  const found = new Map();
  for (const [alike, remark] of Object.entries(await reasons(fleet, info, tasks))) {
    if (isStuck(remark)) found.set(alike, remark);
  }
  return tasks.flatMap(task => {
    const alike = kind(task);
    const remark = found.get(alike);
    found.delete(alike);
    return remark ? [{id: task.id, since: task.submitted_wall_millis, remark}] : [];
  });
}

/** A choice is a button; a text or a form opens a dialog. */
function answers({id, asked, permits_sha256: hash}, fleet) {
  if (asked.choices.length === 0 || asked.form.length > 0 || !mayAnswer(fleet)) return answerButton(fleet, id);
  return asked.choices.flatMap(answer => [
    change(answer, 'Answer “' + asked.text + '” with “' + answer + '”. The answer cannot be changed.' + (asked.permits && ' Action to approve: ' + asked.permits),
      'questions/answer', {fleet, question_id: id, answer, by: identity?.name ?? 'console', permits_sha256: hash}, () => id + ' is answered', 'approver'), ' ']);
}

function needs({agents, members, questions, queues, stuck}, fleet) {
  return [
    ...members.flatMap(member => troubles(member).map(cause => [h('b', {}, member.id), cause, ''])),
    ...questions.map(question => [askerLink(fleet, question) ?? h('b', {}, question.id),
      ['Question for ' + addressee(question) + ': ' + question.asked.text + ' ', answers(question, fleet)], ago(question.asked_wall_millis)]),
    ...stuck.map(({id, since, remark}) => [link('task', {fleet, id}, id), told(fleet, remark), ago(since)]),
    ...agents.map(agent => [link('agent', {fleet, id: agent.id}, agent.id), ['The agent is ', state('AGENT_STATE', agent.state)],
      ago(Number(agent.ended_wall_millis) || agent.registered_wall_millis)]),
    ...queues.filter(q => Number(q.paused_tasks) > 0).map(q =>
      [link('tasks', {fleet, queue: q.name, state: 'PAUSED'}, q.name), plural(q.paused_tasks, 'task is', 'tasks are') + ' paused, waiting to be resumed.', '']),
    ...queues.flatMap(q => (q.versions ?? []).filter(isStranded).map(version => [link('queue', {fleet, id: q.name}, q.name),
      'Version ' + version.name + ' has ' + plural(version.unfinished_runs, 'unfinished run') + ' and no workers.', ''])),
    ...queues.filter(q => Number(q.dead_tasks) > 0).map(q =>
      [link('dead', {fleet, queue: q.name}, q.name), plural(q.dead_tasks, 'task is', 'tasks are') + ' in the dead-letter queue, waiting to be redriven or purged.', '']),
  ];
}

function otherFleets(shown) {
  const others = readableFleets().filter(fleet => fleet !== shown);
  return others.length === 0 ? null : h('p.soft', {}, 'This page covers the fleet ', h('b', {}, shown), '. Other fleets: ',
    others.slice(0, FLEETS_SHOWN).map((fleet, i) => [i > 0 ? ', ' : '', link('overview', {fleet}, fleet)]),
    others.length > FLEETS_SHOWN ? ', and more in the Fleet field.' : '.');
}

function failureSearch(fleet) {
  const label = h('input', {id: 'failed-label', placeholder: 'customer=17', autocomplete: 'off', spellcheck: 'false'});
  const submit = event => {
    event.preventDefault();
    location.hash = address('tasks', {fleet, state: 'DEAD', root_label: label.value});
  };
  return h('form.filter.find', {submit}, h('label', {}, h('span', {}, 'Find failed runs by label'), label), h('button', {}, 'Find'));
}

function view(data, {fleet}) {
  const {node, waiting, running, dead, held, completed, perSecond, past, more} = data;
  const card = (shown, value, note, page, query) =>
    h('a.card', {href: address(page, {fleet, ...query})}, h('span', {}, shown), h('b', {}, value), h('small', {}, note));
  const leader = node.leader_id;
  return [
    heading(!leader ? h('span.bad', {}, 'No leader: the cluster cannot commit writes')
      : node.members.length > 1 ? plural(node.members.length, 'node') + ', leader ' + leader : 'Single node: ' + node.node_id),
    otherFleets(fleet || 'default'),
    h('div.cards', {},
      card('Waiting', count(waiting), 'tasks', 'tasks', {}),
      card('Running', count(running), 'tasks leased to agents', 'tasks', {state: 'RUNNING'}),
      card('Completed', count(completed), perSecond === undefined ? ' ' : perSecond.toFixed(perSecond < 10 ? 1 : 0) + ' per second', 'tasks', {state: 'COMPLETED'}),
      card('Dead letters', count(dead), dead > 0 ? 'failed permanently' : 'none', 'dead', {}),
      card('Held', count(held), held > 0 ? 'failed compensations' : 'none', 'sagas', {held: 'yes'})),
    more ? h('p.soft', {}, 'These totals cover only the first 1000 queues.') : null,
    canSearch() ? failureSearch(fleet) : null,
    h('h2', {}, 'Needs attention'),
    table(['item', 'problem', '#age'], needs(data, fleet), 'No unhealthy nodes, stuck tasks or lost agents found.'),
    h('div.columns', {},
      h('section', {}, h('h2', {}, 'Waiting tasks'), area('Waiting', past)),
      h('section', {}, h('h2', {}, 'Nodes'),
        table(['node', 'role', 'address'], node.members.map(member => [
          [h('b', {}, member.node_id), member.node_id === node.node_id ? h('span.soft', {}, ' (this node)') : ''],
          role(member, data),
          member.client_address]), ''),
        facts([
          ['Services', services(data)],
          ['Leader changes', node.leader_changes], ['Uptime', duration(node.uptime_millis)],
          ['Version', node.version + ', feature level ' + node.feature_level]]))),
  ];
}

export default {load, view};
