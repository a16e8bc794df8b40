import {call, HERE} from '../api.js';
import {action} from '../ask.js';
import {h, link, table} from '../dom.js';
import {ago, count, labels, plural, state} from '../format.js';
import {filter, heading, pages} from '../parts.js';
import {reasons, why} from '../why.js';

const OPEN = ['PENDING', 'RUNNING', 'COMPENSATING'];
const STATES = ['', 'PENDING', 'RUNNING', 'COMPLETED', 'COMPENSATING', 'CANCELLED', 'DEAD', 'ALL'];

const chosen = ({queue, state, agent, prefix}) =>
  ({queue, states: state === 'ALL' ? [] : state ? [state] : OPEN, agent_id: agent, id_prefix: prefix});

async function load(query) {
  const {fleet, token} = query;
  const {info, tasks, next_page_token} = await call('tasks/list', {fleet, read: HERE, page: {size: 50, token}, filter: chosen(query)});
  return {info, tasks, next_page_token, known: await reasons(fleet, info, tasks)};
}

/** Asks the node what would be changed, and then changes it page by page. */
function changeAll(name, done, kind, query) {
  const request = {fleet: query.fleet, filter: chosen(query), change: kind, page: {size: 1000}};
  const preview = async () => {
    const {matching, tasks} = await call('tasks/change', {...request, preview: true, page: {size: 5}});
    return h('div', {}, h('p', {}, plural(matching, 'task') + ' will be ' + done + (tasks.length > 0 ? ', starting with:' : '.')),
      h('ul', {}, tasks.map(task => h('li', {}, task.id))));
  };
  return action(name, preview, async () => {
    let changed = 0;
    let refused = 0;
    let token = '';
    do {
      const answer = await call('tasks/change', {...request, page: {size: 1000, token}});
      changed += answer.changed;
      refused += answer.refused.length;
      token = answer.next_page_token;
    } while (token);
    return plural(changed, 'task') + ' ' + done + (refused > 0 ? ', ' + count(refused) + ' rejected' : '');
  });
}

function view({info, tasks, next_page_token, known}, query) {
  const {fleet} = query;
  return [
    heading('Tasks', changeAll('Cancel all', 'cancelled', 'CANCEL', query), changeAll('Purge all', 'deleted permanently', 'PURGE', query)),
    filter('tasks', query, [['queue', 'Queue'], ['state', 'State', STATES, 'unfinished'], ['agent', 'Agent'], ['prefix', 'ID prefix']]),
    table(['task', 'state', 'queue', 'details', 'labels', '#age'], tasks.map(task => [
      [link('task', {fleet, id: task.id}, task.id), task.run_id && [' ', h('span.label', {title: 'This task has a timeline'}, 'run')]],
      state('TASK_STATE', task.state), link('queue', {fleet, id: task.queue}, task.queue),
      why(fleet, info, task, known), labels(task.labels), ago(task.submitted_wall_millis)]),
    'No tasks found.'),
    pages('tasks', query, next_page_token),
  ];
}

export default {load, view};
