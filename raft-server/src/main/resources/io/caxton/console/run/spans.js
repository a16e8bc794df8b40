// Places a run's entries and failed attempts in time.
import {wall} from '../format.js';
import {kindOf, statusOf} from './history.js';

/** @import {Entry, FailedAttempt, Run} from '../types.js' */

/**
 * @typedef {{start: number, end: number} & ({entry: Entry} | {failure: FailedAttempt})} Span
 *   Times are in milliseconds since 1970, or 0 if they were not recorded.
 */

const GAP_MILLIS_MIN = 100;

/** True if an agent executes the entry, false if the run only waits for it. @param {Entry} entry */
export const isWork = entry => ['step', 'effect', 'value'].includes(kindOf(entry));

/**
 * Keeps the recorded order of the entries, and inserts derived entries and failed attempts by their times.
 *
 * @param {Run} run
 * @returns {Span[]}
 */
export function spansOf(run) {
  const now = Number(run.ended_wall_millis) || Date.now();
  let latest = 0;
  const entries = run.entries.map(entry => {
    const start = Number(entry.begun_wall_millis);
    const end = ['running', 'waiting'].includes(statusOf(entry)) ? now : Number(entry.ended_wall_millis);
    latest = Math.max(latest, start);
    return {entry, start, end: start && Math.max(start, end), order: (entry.derived && start) || latest};
  });
  const failures = (run.task?.failures ?? []).map(failure => {
    const start = Number(failure.wall_millis) || wall(run.info, failure.tick);
    return {failure, start, end: start, order: start};
  });
  return [...entries, ...failures].sort((a, b) => a.order - b.order);
}

/**
 * Maps the start and end of each span to a position from 0 to 1. Gaps between these times grow logarithmically beyond
 * the duration of the slowest call, so that a sleep of days leaves space for steps of milliseconds.
 *
 * @param {Span[]} spans
 * @returns {(millis: number) => number}
 */
export function timeScale(spans) {
  const calls = spans.filter(span => 'entry' in span && isWork(span.entry) && span.entry.tries <= 1 && span.entry.unknowns === 0);
  const linearMax = Math.max(GAP_MILLIS_MIN, ...calls.map(span => span.end - span.start));
  const times = spans.flatMap(span => [span.start, span.end]).filter(millis => millis > 0).sort((a, b) => a - b);
  /** @type {Map<number, number>} */
  const offsets = new Map();
  let total = 0;
  times.forEach((millis, i) => {
    const gap = i > 0 ? millis - times[i - 1] : 0;
    total += gap <= linearMax ? gap : linearMax * (1 + Math.log10(gap / linearMax));
    offsets.set(millis, total);
  });
  return millis => (offsets.get(millis) ?? 0) / (total || 1);
}
