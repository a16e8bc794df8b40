import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {facts, h, link, table} from '../dom.js';
import {strip} from '../draw.js';
import {clock, count, duration, labels, plural, state, wall} from '../format.js';
import {heading, story, why} from '../parts.js';

async function load({fleet, id}) {
  const [found, recovery, mail] = await Promise.all([
    call('agents/get', {fleet, agent_id: id, read: HERE}),
    call('recoveries/explain', {fleet, agent_id: id, read: HERE}),
    call('conversations/list-obligations', {fleet, agent_id: id, read: HERE}),
  ]);
  const {last, plan, remarks} = recovery;
  return {info: found.info, agent: found.agent, running: found.running_tasks, last, plan, remarks, owes: mail.owes, owed: mail.owed};
}

/** The parts of its last recovery, each as wide as it took. @param {any} last @param {boolean} [brief] */
export function recovered(last, brief) {
  const [took, replay] = [Number(last?.took_millis ?? 0), Number(last?.replay_millis ?? 0)];
  return took === 0 ? null : strip([
    {name: brief ? 'start' : Number(last.checkpoint_version) > 0 ? 'start and restore checkpoint ' + last.checkpoint_version : 'start', millis: took - replay},
    {name: brief ? 'replay' : 'replay ' + plural(last.events_applied, 'event'), millis: replay, kind: 'strong'},
  ]);
}

function life(info, agent, last) {
  const at = tick => clock(wall(info, tick));
  const isThis = last && last.epoch === agent.epoch;
  return story([
    ...(agent.predecessor ? [['earlier', ['another process used this agent ID: ', agent.predecessor.instance]]] : []),
    [clock(agent.registered_wall_millis), ['registered for epoch ' + agent.epoch + (agent.instance ? ' by ' + agent.instance : '')]],
    ...(isThis ? [[at(last.begun_tick), 'began to rebuild its state, up to event ' + count(last.begun_to_seq)]] : []),
    ...(isThis && (last.lost_tasks ?? []).length > 0 ? [['', plural(last.lost_tasks.length, 'task') + ' of the previous process returned to the queue']] : []),
    ...(isThis && Number(last.committed_tick) > 0 ? [[at(last.committed_tick), 'recovered, with ' + plural(last.events_applied, 'event') + ' replayed', 'good']] : []),
    ...(Number(agent.ended_wall_millis) > 0 ? [[clock(agent.ended_wall_millis), [state('AGENT_STATE', agent.state)], 'bad']] : []),
  ]);
}

/** What to do about an event that kills it. */
const release = (fleet, id) => [
  ['Retry recovery', 'Release the agent from quarantine and replay the same events. Use this after fixing its code.', 'RETRY'],
  ['Skip the event', 'Release the agent and skip the event that crashes it in all future replays. The event is kept for inspection.', 'PARK'],
  ['Use an older checkpoint', 'Release the agent and ignore its newest checkpoint. Replay starts from the previous one.', 'RESTORE_BEFORE'],
].map(([name, preview, action]) => change(name, preview, 'recoveries/release-quarantine', {fleet, agent_id: id, action}, () => id + ' is released from quarantine'));

function view({info, agent, running, last, plan, remarks, owes, owed}, {fleet}) {
  const debts = (list, other) => table(['conversation', '#message', other === 'creditor' ? 'to' : 'by', '#age'], list.map(o => [
    link('conversation', {fleet, id: o.conversation_id}, o.conversation_id), o.seq,
    o[other] ? link('agent', {fleet, id: o[other]}, o[other]) : 'not yet assigned', duration(Number(info.tick_millis) - Number(o.since_tick))]), 'None.');
  const events = plan ? Math.max(0, Number(plan.last_seq) - Number(plan.from_seq) + 1) : 0;
  return [
    heading([agent.id, ' ', state('AGENT_STATE', agent.state)], agent.state.endsWith('QUARANTINED') ? release(fleet, agent.id) : [],
      /STOPPED|LOST/.test(agent.state) ? change('Delete', 'Permanently delete this agent with its event journal, checkpoints and inbox.', 'agents/delete',
        {fleet, agent_id: agent.id}, ({left}) => Number(left) > 0 ? plural(left, 'message') + ' left to delete. Choose Delete again to continue.' : agent.id + ' is deleted') : []),
    why([...(last?.quarantine ? [last.quarantine] : []), ...remarks]),
    h('h2', {}, 'Last recovery'),
    recovered(last) ?? h('p.none', {}, 'This agent has not completed a recovery.'),
    h('div.columns', {},
      h('section', {}, life(info, agent, last)),
      h('section', {}, facts([
        ['Running', link('tasks', {fleet, agent: agent.id, state: 'RUNNING'}, plural(running, 'task'))],
        ['Recovered', last ? plural(last.recovered_total, 'time') + (Number(last.failed_total) > 0 ? ', failed ' + plural(last.failed_total, 'time') : '') : 'never'],
        ['Next recovery', plan ? (plan.checkpoint ? 'checkpoint ' + plan.checkpoint.version + ', then ' : '') + plural(events, 'event') + ', about ' + duration(plan.estimated_millis) : ''],
        ['Labels', agent.labels.length > 0 && labels(agent.labels)], ['Criticality', agent.criticality.slice(12).toLowerCase()],
        ['Lease', duration(agent.lease_millis)]]))),
    h('div.columns', {},
      h('section', {}, h('h2', {}, 'Replies this agent owes'), debts(owes, 'creditor')),
      h('section', {}, h('h2', {}, 'Replies this agent is waiting for'), debts(owed, 'debtor'))),
  ];
}

export default {load, view};
