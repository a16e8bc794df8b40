// Describes one entry of a run, in a line of the timeline or in a dialog.
import {dialogLink} from '../dialog.js';
import {facts, h, link} from '../dom.js';
import {count, plural, time} from '../format.js';
import {payloadBlock, payloadExcerpt} from '../payload.js';
import {answerSummary, isOpen, questionDetails} from '../question.js';
import {failureRecord, tracebackBlock} from './failure.js';
import {kindOf, readWholeEntry, statusOf} from './history.js';

/** @import {Charge, Entry, Run} from '../types.js' */

/** @type {Record<string, string>} */
const COLORS = {done: 'good', running: 'wait', waiting: 'wait', failed: 'bad', unknown: 'bad'};

/** @param {Entry} entry */
export const colorOf = entry => entry.reused ? 'soft' : COLORS[statusOf(entry)] ?? 'soft';

/** @param {Charge[]} charges */
export const chargesText = charges => charges.map(({key, unit, amount}) => `${count(amount)} ${unit}${key && ` (${key})`}`).join(', ');

/** @param {Run} run @param {Entry} entry */
function childLink({fleet}, entry) {
  const hasTask = kindOf(entry) === 'child' || (kindOf(entry) === 'cleanup' && statusOf(entry) === 'done');
  return hasTask && entry.child_id ? link('task', {fleet, id: entry.child_id}, entry.child_id) : null;
}

/** Says what the entry waits for, or how it was decided. @param {Run} run @param {Entry} entry */
function context(run, entry) {
  const due = time(entry.due_wall_millis);
  switch (kindOf(entry)) {
    case 'value':
      // A recorded time has no result of its own.
      return entry.result ? null : time(entry.ended_wall_millis);
    case 'sleep':
      return due && `Until ${due}`;
    case 'signal':
      return `Signal “${entry.name}”` + (due && statusOf(entry) === 'waiting' ? `, until ${due}` : '');
    case 'buffered signal':
      return `Signal “${entry.name}” has not been consumed`;
    case 'question':
      return entry.question && (isOpen(entry.question) ? entry.question.asked?.text : answerSummary(entry.question));
    case 'any':
    case 'all':
      return entry.winner ? `Won by ${entry.winner}` : entry.members.join(', ');
    case 'cleanup':
      return childLink(run, entry) ?? `Submits a task to ${entry.name} if the run is cancelled`;
    default:
      return statusOf(entry) === 'unknown' ? 'The call may or may not have taken effect' : childLink(run, entry);
  }
}

/** @param {Run} run @param {Entry} entry */
export function entrySummary(run, entry) {
  const failed = ['failed', 'unknown'].includes(statusOf(entry)) && entry.failure;
  const notes = [
    entry.tries > 1 && plural(entry.tries, 'try', 'tries'),
    entry.unknowns > 0 && plural(entry.unknowns, 'unknown outcome'),
    !entry.reused && chargesText(entry.spent),
  ];
  return [
    h('div.excerpt', {}, context(run, entry)),
    failed ? h('div.excerpt.bad', {}, entry.failure) : null,
    entry.result && statusOf(entry) === 'done' && !entry.question ? payloadExcerpt(entry.result) : null,
    h('small.clamped.soft', {}, notes.filter(Boolean).join(' · ')),
  ];
}

/** The entry's key, which opens its details. @param {Run} run @param {Entry} shortened */
export function entryLink(run, shortened) {
  return dialogLink(shortened.key || shortened.name, async () => {
    const entry = await readWholeEntry(run, shortened);
    const failure = failureRecord(entry);
    const title = statusOf(entry) === 'unknown' ? 'Kept result' : 'Result';
    return {
      content: [
        facts([
          ['Kind', kindOf(entry)],
          ['State', statusOf(entry) + (entry.reused ? ', reused from the original run' : '')],
          ['Details', !entry.question && context(run, entry)],
          ['Started', time(entry.begun_wall_millis)],
          ['Ended', time(entry.ended_wall_millis)],
          ['Agent', entry.agent_id && link('agent', {fleet: run.fleet, id: entry.agent_id}, entry.agent_id)],
          ['Tries', entry.tries || ''],
          ['Unknown outcomes', entry.unknowns || ''],
          ['Settled', entry.settled],
          ['Reserved', chargesText(entry.reserved)],
          ['Cost', chargesText(entry.spent)],
          ['Last failure', entry.failure],
          ['Failure type', failure?.type ?? ''],
          ['Failure status', failure?.status ?? ''],
        ]),
        entry.question?.asked ? questionDetails(entry.question) : null,
        tracebackBlock(failure?.traceback),
        entry.result && !failure ? payloadBlock(entry.truncated ? 'Beginning of the result' : title, entry.result) : null,
      ],
    };
  });
}
