import {call, HERE} from '../api.js';
import {h, link, styled, table} from '../dom.js';
import {count, plural} from '../format.js';
import {heading, pages} from '../parts.js';
import {rate} from '../past.js';
import {steer} from './queue.js';

async function load({fleet, token}) {
  const {info, queues, next_page_token} = await call('queues/list', {fleet, read: HERE, page: {size: 100, token}});
  const rates = queues.map(queue => rate(['completed', fleet, queue.name].join(' '), Number(info.tick_millis), Number(queue.completed_total)));
  return {info, queues, rates, next_page_token};
}

/** What keeps its tasks from being granted. */
export function why(queue) {
  if (queue.paused) return h('span.bad', {}, 'Paused: agents cannot take tasks');
  if (queue.running_max > 0 && Number(queue.running_tasks) >= queue.running_max) return 'At the concurrency limit of ' + queue.running_max;
  if (queue.draining) return 'Draining: new tasks are rejected';
  if (Number(queue.ready_tasks) > 0) return 'Tasks are waiting for a free agent';
  if (Number(queue.paused_tasks) > 0) return plural(queue.paused_tasks, 'task is', 'tasks are') + ' paused';
  if (Number(queue.blocked_tasks) > 0) return 'Tasks are waiting for earlier tasks with the same ordering key';
  if (Number(queue.delayed_tasks) > 0) return 'Tasks are delayed until a later time';
  return '';
}

function view({queues, rates, next_page_token}, query) {
  const {fleet} = query;
  const waiting = queue => Number(queue.ready_tasks) + Number(queue.delayed_tasks) + Number(queue.blocked_tasks);
  const most = Math.max(1, ...queues.map(waiting));
  return [
    heading('Queues'),
    table(['queue', '#waiting', 'details', '#running', '#completed', '#per second', '#dead', ''], queues.map((queue, i) => [
      link('queue', {fleet, id: queue.name}, queue.name),
      [styled(h('span.bar', {}), {'--share': String(waiting(queue) / most)}), count(waiting(queue))],
      why(queue), count(queue.running_tasks), count(queue.completed_total), rates[i]?.toFixed(1) ?? '',
      Number(queue.dead_tasks) > 0 ? link('dead', {fleet, queue: queue.name}, count(queue.dead_tasks)) : '0', steer(queue, fleet)]),
    'No queues yet. Submitting a task creates its queue.'),
    pages('queues', query, next_page_token),
  ];
}

export default {load, view};
