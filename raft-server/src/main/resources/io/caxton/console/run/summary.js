// The totals, origin, input and result of a run.
import {call, HERE} from '../api.js';
import {dialogLink} from '../dialog.js';
import {facts, h, link} from '../dom.js';
import {count, duration, plural} from '../format.js';
import {payloadBlock, payloadExcerpt} from '../payload.js';
import {chargesText} from './entry.js';
import {hasEnded, totalPerBudget} from './history.js';
import {isCrash} from './timeline.js';

/** @import {Run} from '../types.js' */

/** The server keeps only this many failed attempts of a task. */
const FAILURES_KEPT = 10;

/** @param {Run} run @param {string} title @param {'payload' | 'result'} part */
function taskValue({fleet, task}, title, part) {
  if (!task?.[part]) return null;
  return h('div.value', {}, payloadExcerpt(task[part]), dialogLink(`View ${title.toLowerCase()}`, async () => {
    const whole = await call('tasks/get', {fleet, task_id: task.id, read: HERE});
    return {content: [payloadBlock(title, whole.task[part])]};
  }));
}

/** @param {Run} run */
function failuresText({task}) {
  if (!task) return null;
  const crashes = task.failures.filter(isCrash).length;
  return count(task.failures.length) + (task.failures.length >= FAILURES_KEPT ? ' or more' : '')
    + (crashes > 0 ? ` (${plural(crashes, 'crash', 'crashes')})` : '');
}

/** @param {Run} run */
export function runSummary(run) {
  const {fleet, task, entries} = run;
  /** @param {string} id */
  const taskLink = id => id && link('task', {fleet, id}, id);
  const end = hasEnded(run) ? Number(run.ended_wall_millis) : Date.now();
  const cost = totalPerBudget(entries.filter(entry => !entry.reused).flatMap(entry => entry.spent));
  return h('section.summary', {}, facts([
    ['Duration', task && end > 0 && duration(Math.max(0, end - Number(task.submitted_wall_millis)))],
    ['Entries', count(entries.length)],
    ['Failed attempts', failuresText(run)],
    ['Cost of effects', cost.length > 0 && link('budgets', {fleet}, chargesText(cost))],
    ['Spending cap', run.caps.length > 0 && run.caps.map(({spent, limit, reserved, unit, cap}) => h('div', {},
      `${count(spent)} of ${count(limit)} ${unit} spent by `, taskLink(cap.task_id), ' and its descendants',
      Number(reserved) > 0 ? `, ${count(reserved)} reserved` : '',
      cap.question_id && ['; ', link('approvals', {fleet}, 'more is requested')]))],
    ['Parent', taskLink(run.parent_task_id)],
    ['Forked from', run.forked_from && [taskLink(run.forked_from), run.forked_at_key && ` at ${run.forked_at_key}`]],
    ['Input', taskValue(run, 'Input', 'payload')],
    ['Result', taskValue(run, 'Result', 'result')],
  ]));
}
