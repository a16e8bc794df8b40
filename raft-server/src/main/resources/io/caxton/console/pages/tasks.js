import {call, HERE} from '../api.js';
import {bulkButton} from '../bulk.js';
import {h, link, table} from '../dom.js';
import {ago, labels, taskState} from '../format.js';
import {canRepair} from '../level.js';
import {filter, heading, pages, refusal} from '../parts.js';
import {failureCauses, readFailures} from '../run/causes.js';
import {pauseButton, resumeButton} from '../run/repair.js';
import {parseSearch, searchFields} from '../search.js';
import {reasons, why} from '../why.js';

async function find(query) {
  const {fleet, token} = query;
  // All pages of a list count durations back from the same time.
  const now = (token && Number(query.now)) || Date.now();
  const search = parseSearch(query, now);
  const [page, failures] = await Promise.all([
    call('tasks/list', {fleet, read: HERE, page: {size: 50, token}, ...search}),
    query.state === 'DEAD' && !token ? readFailures(fleet, search.filter) : null,
  ]);
  return {...page, now, failures, selection: search.filter, known: await reasons(fleet, page.info, page.tasks)};
}

/** An invalid filter stays on display, so that the user can correct it. */
const load = query => find(query).catch(async error => {
  if (error.reason !== '' && error.reason !== 'INVALID_ARGUMENT') throw error;
  const {info} = await call('queues/list', {fleet: query.fleet, read: HERE, page: {size: 1}});
  return {info, error};
});

const actions = (fleet, filter) => [
  canRepair() ? [pauseButton('Pause all', fleet, filter), resumeButton('Resume all', fleet, filter)] : null,
  bulkButton('Cancel all', 'cancelled', {fleet, filter, change: 'CANCEL'}),
  bulkButton('Purge all', 'deleted permanently', {fleet, filter, change: 'PURGE'}),
];

function view({info, error, tasks, next_page_token, now, failures, selection, known}, query) {
  const {fleet} = query;
  const form = filter('tasks', query, searchFields());
  if (error) return [heading('Tasks'), form, refusal(error)];
  const title = heading('Tasks', actions(fleet, selection));
  // The buttons hold the filter of the list on display, which may be wider than the one being typed.
  form.addEventListener('input', () => title.querySelectorAll('button').forEach(button => button.setAttribute('disabled', '')));
  return [
    title, form, failureCauses(fleet, failures),
    table(['task', 'state', 'queue', 'details', 'labels', '#age'], tasks.map(task => [
      [link('task', {fleet, id: task.id}, task.id), task.run_id && [' ', h('span.label', {title: 'This task has a timeline'}, 'run')]],
      taskState(task), [link('queue', {fleet, id: task.queue}, task.queue), task.version && [' ', h('span.label', {title: 'Version'}, task.version)]],
      why(fleet, info, task, known), labels(task.labels), ago(task.submitted_wall_millis)]),
    query.state ? 'No tasks found.' : 'No tasks found. Choose the state “all” to include finished tasks.'),
    pages('tasks', {...query, now: (query.since || query.until || query.ended_since) && now}, next_page_token),
  ];
}

export default {load, view};
