import {call, HERE, lately} from '../api.js';
import {action, change} from '../ask.js';
import {facts, h, link} from '../dom.js';
import {area} from '../draw.js';
import {count, duration, plural, state} from '../format.js';
import {heading, why as reasons} from '../parts.js';
import {look} from '../past.js';
import {versionsSection} from '../run/versions.js';
import {why} from './queues.js';

async function load({fleet, id}) {
  const {info, queue} = await call('queues/get', {fleet, name: id, read: HERE});
  const now = Date.now();
  const seen = look(['waiting', fleet, id].join(' '), now, Number(queue.pending_tasks));
  return {
    info, queue, seen: [...seen],
    stats: lately(['stats', fleet, id].join(' '), async () => {
      const {stats} = await call('tasks/get-queue-stats', {fleet, name: id, read: HERE});
      const before = (stats.lengths ?? []).map(length => ({at: Date.now() - Number(length.age_millis), value: Number(length.pending_tasks)}));
      return {oldestMillis: stats.oldest_pending_age_millis, before: before.filter(length => length.at < seen[0].at)};
    }),
  };
}

export function steer(queue, fleet) {
  const request = {fleet, queue: queue.name, paused: !queue.paused};
  return queue.paused
    ? change('Resume', 'Let agents take tasks from “' + queue.name + '” again. ' + plural(queue.pending_tasks, 'task is', 'tasks are') + ' waiting.', 'queues/steer', request,
      ({applied}) => queue.name + ' is resumed as of position ' + count(applied.position))
    : change('Pause', 'Stop agents from taking tasks from “' + queue.name + '”. ' + plural(queue.running_tasks, 'running task') + ' will continue.', 'queues/steer', request,
      ({applied}) => queue.name + ' is paused as of position ' + count(applied.position));
}

/** In pages, until nothing is left. */
async function purge(fleet, name) {
  let purged = 0;
  let left = 1;
  while (left > 0) {
    const answer = await call('queues/purge', {fleet, queue: name}, crypto.randomUUID());
    purged += answer.purged;
    left = answer.purged === 0 ? 0 : Number(answer.left);
  }
  return plural(purged, 'task') + ' deleted from ' + name;
}

function view({queue, seen, stats}, {fleet}) {
  const {name, retry} = queue;
  const drain = {fleet, queue: name, draining: !queue.draining};
  return [
    heading(name, steer(queue, fleet),
      change(queue.draining ? 'Stop draining' : 'Drain', queue.draining ? 'Accept new tasks in this queue again.' : 'Reject new tasks in this queue. Tasks that are already queued still run.',
        'queues/steer', drain, () => name + (queue.draining ? ' accepts tasks again' : ' is draining')),
      action('Purge', plural(queue.pending_tasks, 'waiting task') + ' will be deleted permanently.', () => purge(fleet, name))),
    reasons([why(queue) || 'No tasks are waiting in this queue.']),
    versionsSection(fleet, queue),
    h('div.columns', {},
      h('section', {}, h('h2', {}, 'Length'), area('Waiting tasks', [...(stats?.before ?? []), ...seen])),
      h('section', {}, h('h2', {}, 'Current tasks'), facts([
        ['Ready', link('tasks', {fleet, queue: name, state: 'PENDING'}, count(queue.ready_tasks))],
        ['Paused', Number(queue.paused_tasks) > 0 && link('tasks', {fleet, queue: name, state: 'PAUSED'}, count(queue.paused_tasks))],
        ['Delayed', count(queue.delayed_tasks - (queue.paused_tasks ?? 0))], ['Blocked by ordering key', count(queue.blocked_tasks)],
        ['Running', link('tasks', {fleet, queue: name, state: 'RUNNING'}, count(queue.running_tasks))],
        ['Dead letters', link('dead', {fleet, queue: name}, count(queue.dead_tasks))],
        ['Oldest waiting task', stats && Number(stats.oldestMillis) > 0 && duration(stats.oldestMillis)],
      ]))),
    h('div.columns', {},
      h('section', {}, h('h2', {}, 'Totals since creation'), facts([
        ['Submitted', count(queue.submitted_total)], ['Leased to agents', count(queue.granted_total)], ['Completed', count(queue.completed_total)],
        ['Retried', count(queue.retried_total)], ['Cancelled', count(queue.cancelled_total)], ['Dead-lettered', count(queue.dead_total)],
        ['Dead letters discarded', count(queue.discarded_total)]])),
      h('section', {}, h('h2', {}, 'Settings'), facts([
        ['State', queue.paused ? state('', 'PAUSED') : queue.draining ? state('', 'DRAINING') : state('', 'OPEN')],
        ['Attempt limit', retry?.attempts_max || '5'], ['Lease', duration(queue.lease_millis || 30000)],
        ['Concurrency limit', queue.running_max || 'none'], ['Concurrency limit per fairness key', queue.running_max_per_key || 'none'],
        ['Rate limit', queue.rate_tasks ? count(queue.rate_tasks) + ' per ' + duration(queue.rate_period_millis) : 'none']]))),
  ];
}

export default {load, view};
