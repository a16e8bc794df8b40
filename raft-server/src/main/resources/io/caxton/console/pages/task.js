import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {facts, h, link} from '../dom.js';
import {clock, count, duration, labels, state, taskState, text, time} from '../format.js';
import {canRepair} from '../level.js';
import {heading, story, why} from '../parts.js';
import {runAction} from '../run/actions.js';
import {tracebackBlock} from '../run/failure.js';
import {readRun} from '../run/history.js';
import {pauseButton, resumeButton, retryButton} from '../run/repair.js';
import {runSummary} from '../run/summary.js';
import {timeline} from '../run/timeline.js';
import {readTree, runTree} from '../run/tree.js';
import {moveButton} from '../run/versions.js';
import {isDeadLetter, strongest, told} from '../why.js';

async function load({fleet, id}) {
  const request = {fleet, task_id: id, read: HERE};
  const explanation = await call('tasks/explain', request);
  // During a rolling upgrade, the cluster may not serve histories yet.
  const run = explanation.task.run_id || explanation.task.parent_run_id
    ? await readRun(fleet, {task_id: id}, explanation.task.finished_tick).catch(e => e.reason === 'UNSUPPORTED' ? null : Promise.reject(e)) : null;
  const tree = await readTree(fleet, explanation.task);
  return run ? {...explanation, tree, run} : {...explanation, tree, task: (await call('tasks/get', request)).task};
}

const one = ({results}, done) => results[0].refusal?.message ?? done;

function repairs(task, fleet) {
  const {id: task_id, queue, version} = task;
  const open = canRepair() && /PENDING|RUNNING/.test(task.state);
  return [
    !open ? null : task.pause ? resumeButton('Resume', fleet, {task_id}) : pauseButton('Pause', fleet, {task_id}),
    version && (open || isDeadLetter(task)) ? moveButton('Move', fleet, {task_id, queue, version}) : null,
  ];
}

function actions(task, fleet) {
  const {id} = task;
  const selection = {fleet, selection: {task_ids: [id]}};
  if (isDeadLetter(task)) {
    return [
      retryButton(fleet, task),
      change('Purge', 'Permanently delete this task.', 'tasks/purge-dead-tasks', selection, answer => one(answer, id + ' is deleted')),
    ];
  }
  if (Number(task.held_tick) > 0) return resolutions(fleet, {task_id: id}, id);
  return /PENDING|RUNNING/.test(task.state)
    ? [change('Cancel', 'Cancel this task' + (task.run_id ? ' and its attached children, and start any cleanup that it registered' : '')
      + (task.compensation ? '. If it has already started, its compensation runs.' : '.'), 'tasks/cancel',
      {fleet, task_ids: [id]}, answer => one(answer, id + ' is cancelled'), 'submitter')]
    : [];
}

/** For what could not be undone. @param {string} fleet @param {object} which @param {string} name */
export const resolutions = (fleet, which, name) => [
  change('Retry compensation', 'Run the compensation again with a full set of attempts.', 'sagas/resolve-compensation',
    {fleet, ...which, resolution: 'RETRY'}, () => name + ': the compensation will be retried'),
  change('Mark as compensated', 'Record that you have undone the work manually. The compensation will not run again.', 'sagas/resolve-compensation',
    {fleet, ...which, resolution: 'DONE'}, () => name + ' is marked as compensated'),
];

/** Ticks stand still while the cluster is down, so a tick is converted from the nearest event with a recorded time. */
function wallTime(info, task, run, tick) {
  const [nearest] = [
    {tick: task.finished_tick, wall_millis: run?.ended_wall_millis},
    ...task.failures,
    {tick: info.tick_millis, wall_millis: Date.now()},
  ].filter(event => event.wall_millis > 0).sort((a, b) => Math.abs(a.tick - tick) - Math.abs(b.tick - tick));
  return Number(nearest.wall_millis) + (tick - nearest.tick);
}

function life(info, task, run, fleet) {
  const at = tick => clock(wallTime(info, task, run, tick));
  const agent = id => id ? link('agent', {fleet, id}, id) : 'no agent';
  const runs = Number(task.lease_until_tick) > 0;
  const ended = Number(task.finished_tick) > 0;
  return story([
    [clock(task.submitted_wall_millis), 'submitted'],
    ...task.failures.map(f => [at(f.tick), ['attempt ' + f.attempt + ' on ', agent(f.agent_id), ' ended: ' + f.cause.replaceAll('_', ' '),
      f.message ? h('div.soft', {}, f.message) : ''], 'bad']),
    ...(runs || (ended && Number(task.granted_tick) > 0 && !task.state.endsWith('DEAD'))
      ? [[at(task.granted_tick), ['attempt ' + task.attempt + ' started on ', agent(task.agent_id)], runs ? 'now' : '']] : []),
    ...(task.pause ? [[at(task.pause.tick), taskState(task), 'now']] : []),
    ...(ended ? [[at(task.finished_tick), [state('TASK_STATE', task.state), !run && !task.state.endsWith('DEAD') && Number(task.granted_tick) > 0
      ? ' after ' + duration(Number(task.finished_tick) - Number(task.granted_tick)) : ''], 'good']] : []),
  ]);
}

function view({info, remarks, able_agents, attempts_left, task, run, tree}, query) {
  const {fleet} = query;
  const bytes = (name, value) => value ? [h('h2', {}, name), h('pre', {}, text(value))] : [];
  const other = id => id !== task.id && id && link('task', {fleet, id}, id);
  const first = strongest(remarks);
  return [
    heading([task.id, ' ', taskState(task)], run && runAction(run), repairs(task, fleet), actions(task, fleet)),
    run && task.state.endsWith('COMPLETED') ? null
      : why([...remarks].sort((a, b) => Number(b === first) - Number(a === first)).map(remark => told(fleet, remark))),
    tracebackBlock(task.failures.at(-1)?.traceback),
    ...(run ? [runSummary(run), timeline(run, query)] : []),
    tree && runTree(fleet, task.id, tree),
    h('div.columns', {},
      h('section', {}, h('h2', {}, 'History'), life(info, task, run, fleet)),
      h('section', {}, h('h2', {}, 'Task'), facts([
        ['Queue', link('queue', {fleet, id: task.queue}, task.queue)],
        ['Version', task.version], ['Continuations', Number(task.continuations) > 0 && count(task.continuations)],
        ['Attempts left', attempts_left], ['Eligible agents', able_agents.join(', ') || (Number(task.finished_tick) > 0 ? '' : h('span.bad', {}, 'none running'))],
        ['Required capability', task.capability], ['Progress', task.progress], ['Priority', task.priority], ['Labels', task.labels.length > 0 && labels(task.labels)],
        ['Ordering key', task.ordering_key], ['Fairness key', task.fairness_key], ['Due at', time(task.due_wall_millis ?? 0)], ['Deadline', time(task.deadline_wall_millis)],
        ['Saga', task.saga_id && link('saga', {fleet, id: task.saga_id}, task.saga_id)], ['Compensates', other(task.compensates_task_id)],
        ['Compensated by', other(task.compensation_task_id)], ['Trace', (task.traceparent ?? '').split('-')[1]], ['Redriven as', other(task.redriven_to)], ['Redriven from', other(task.redriven_from)],
      ]))),
    ...bytes('Payload', task.payload), ...bytes('Result', task.result),
  ];
}

export default {load, view, pausePerLoad: 10};
