import {call, HERE, lately} from '../api.js';
import {change} from '../ask.js';
import {facts, h, link, table} from '../dom.js';
import {ago, clock, count, state, text, time} from '../format.js';
import {identity} from '../identity.js';
import {heading, why as reasons} from '../parts.js';
import {actions, rule, why} from './schedules.js';

async function load({fleet, id}) {
  const {info, schedule} = await call('schedules/get', {fleet, schedule_id: id, read: HERE});
  // An id prefix has no index, so this list reads the whole queue and must not run on every refresh.
  const filter = {queue: schedule.task.queue || 'default', id_prefix: id + '/'};
  const tasks = lately(`scheduled ${fleet} ${id}`,
    async () => (await call('tasks/list', {fleet, read: HERE, filter, page: {size: 1000}})).tasks.slice(-20).reverse());
  return {info, schedule, tasks};
}

function view({schedule, tasks}, {fleet}) {
  const {id, spec, task} = schedule;
  return [
    heading([id, ' ', state('SCHEDULE_STATE', schedule.state)], actions(schedule, fleet),
      change('Delete', 'Delete this schedule. Tasks that it has already submitted are kept.', 'schedules/delete', {fleet, schedule_id: id}, () => id + ' is deleted',
        schedule.owner === identity?.name ? 'worker' : 'admin')),
    reasons([why(schedule) || 'The next scheduled time is being computed.']),
    h('div.columns', {},
      h('section', {}, h('h2', {}, 'When'), facts([
        ['Rule', rule(spec)], ['Next', Number(schedule.next_instant) > 0 && clock(schedule.next_instant)], ['Until', time(schedule.until_wall_millis)],
        ['Catch-up policy', schedule.catch_up.replace('CATCH_UP_', '').replace('UNSPECIFIED', 'SKIP').toLowerCase()],
        ['Overlap policy', schedule.overlap.replace('OVERLAP_', '').replace('UNSPECIFIED', 'SKIP').replace('_', ' ').toLowerCase()]])),
      h('section', {}, h('h2', {}, 'Totals'), facts([
        ['Submitted', count(schedule.submitted_total)], ['Triggered manually', count(schedule.triggered_total)], ['Missed', count(schedule.missed_total)],
        ['Skipped due to overlap', count(schedule.overlapped_total)], ['Rejected', count(schedule.refused_total)]]))),
    h('h2', {}, 'Recent tasks'),
    table(['task', 'state', '#age'], (tasks ?? []).map(t => [link('task', {fleet, id: t.id}, t.id), state('TASK_STATE', t.state), ago(t.submitted_wall_millis)]), tasks ? 'None yet.' : 'Loading…'),
    h('h2', {}, 'Task template'), h('p', {}, 'Submitted to queue ', link('queue', {fleet, id: task.queue || 'default'}, task.queue || 'default')), h('pre', {}, text(task.payload)),
  ];
}

export default {load, view};
