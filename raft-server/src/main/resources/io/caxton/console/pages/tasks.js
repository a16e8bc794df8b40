import {call, HERE} from '../api.js';
import {bulkButton} from '../bulk.js';
import {h, link, table} from '../dom.js';
import {ago, labels, taskState} from '../format.js';
import {canRepair} from '../level.js';
import {filter, heading, pages} from '../parts.js';
import {pauseButton, resumeButton} from '../run/repair.js';
import {reasons, why} from '../why.js';

const OPEN = ['PENDING', 'RUNNING', 'COMPENSATING'];
const STATES = ['', 'PENDING', 'RUNNING', 'PAUSED', 'COMPLETED', 'COMPENSATING', 'CANCELLED', 'DEAD', 'ALL'];

function chosen({queue, state, agent, prefix, version}) {
  const states = state === 'ALL' ? [] : state && state !== 'PAUSED' ? [state] : OPEN;
  return {queue, states, agent_id: agent, id_prefix: prefix, version, paused_only: state === 'PAUSED'};
}

async function load(query) {
  const {fleet, token} = query;
  const {info, tasks, next_page_token} = await call('tasks/list', {fleet, read: HERE, page: {size: 50, token}, filter: chosen(query)});
  return {info, tasks, next_page_token, known: await reasons(fleet, info, tasks)};
}

const actions = (fleet, filter) => [
  canRepair() ? [pauseButton('Pause all', fleet, filter), resumeButton('Resume all', fleet, filter)] : null,
  bulkButton('Cancel all', 'cancelled', {fleet, filter, change: 'CANCEL'}),
  bulkButton('Purge all', 'deleted permanently', {fleet, filter, change: 'PURGE'}),
];

function view({info, tasks, next_page_token, known}, query) {
  const {fleet} = query;
  return [
    heading('Tasks', actions(fleet, chosen(query))),
    filter('tasks', query, [['queue', 'Queue'], ['state', 'State', STATES.filter(state => state !== 'PAUSED' || canRepair()), 'unfinished'],
      ['agent', 'Agent'], ['prefix', 'ID prefix'], ...canRepair() ? [['version', 'Version']] : []]),
    table(['task', 'state', 'queue', 'details', 'labels', '#age'], tasks.map(task => [
      [link('task', {fleet, id: task.id}, task.id), task.run_id && [' ', h('span.label', {title: 'This task has a timeline'}, 'run')]],
      taskState(task), [link('queue', {fleet, id: task.queue}, task.queue), task.version && [' ', h('span.label', {title: 'Version'}, task.version)]],
      why(fleet, info, task, known), labels(task.labels), ago(task.submitted_wall_millis)]),
    'No tasks found.'),
    pages('tasks', query, next_page_token),
  ];
}

export default {load, view};
