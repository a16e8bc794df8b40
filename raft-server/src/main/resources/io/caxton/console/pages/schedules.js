import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {h, link, table} from '../dom.js';
import {clock, count, duration, state} from '../format.js';
import {filter, heading, pages} from '../parts.js';

const load = ({fleet, state, prefix, token}) => call('schedules/list',
  {fleet, read: HERE, states: state ? [state] : [], id_prefix: prefix, page: {size: 100, token}});

/** @param {any} spec */
export const rule = ({at, every, cron}) => at ? 'once' : every ? 'every ' + duration(every.every_millis) : cron.expression + ' ' + (cron.zone || 'UTC');

/** @param {any} schedule */
export function why(schedule) {
  if (schedule.note) return schedule.note;
  if (schedule.state.endsWith('PAUSED')) return 'Paused until an operator resumes the schedule';
  if (schedule.last_refusal) return h('span.bad', {}, 'The last task was rejected: ' + schedule.last_refusal.message);
  if (Number(schedule.buffered_instant) > 0) return 'The next task is waiting for the previous one to finish';
  const next = Number(schedule.next_instant) - Date.now();
  return next > 0 ? 'Next task in ' + duration(next) : '';
}

/** @param {any} schedule @param {string} fleet */
export function actions({id, state}, fleet) {
  const which = {fleet, schedule_id: id};
  return [
    state.endsWith('PAUSED')
      ? change('Resume', 'Resume this schedule. Its catch-up policy decides whether tasks are submitted for missed times.', 'schedules/resume', which, () => id + ' is resumed')
      : state.endsWith('ACTIVE') ? change('Pause', 'Stop submitting tasks until this schedule is resumed.', 'schedules/pause', which, () => id + ' is paused') : null,
    state.endsWith('ENDED') ? null : change('Run now', 'Submit one extra task now. The scheduled times do not change.', 'schedules/trigger', which, ({task_id}) => 'Submitted ' + task_id, 'submitter'),
  ];
}

function view({schedules, next_page_token}, query) {
  const {fleet} = query;
  return [
    heading('Schedules'),
    filter('schedules', query, [['state', 'State', ['', 'ACTIVE', 'PAUSED', 'ENDED']], ['prefix', 'ID prefix']]),
    table(['schedule', 'state', 'when', 'details', 'next', '#runs', '#missed', ''], schedules.map(schedule => [
      link('schedule', {fleet, id: schedule.id}, schedule.id), state('SCHEDULE_STATE', schedule.state), rule(schedule.spec), why(schedule),
      schedule.state.endsWith('ACTIVE') && Number(schedule.next_instant) > 0 ? clock(schedule.next_instant) : '',
      count(schedule.runs), count(schedule.missed_total), actions(schedule, fleet)]),
    'No schedules found. Create one with “caxton schedule put”.'),
    pages('schedules', query, next_page_token),
  ];
}

export default {load, view};
