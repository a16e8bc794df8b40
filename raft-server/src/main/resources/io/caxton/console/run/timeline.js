// The table of a run's entries and failed attempts, with its filter and pages.
import {address, h, link, styled} from '../dom.js';
import {count, duration, time} from '../format.js';
import {filter} from '../parts.js';
import {entryActions} from './actions.js';
import {colorOf, entryLink, entrySummary} from './entry.js';
import {kindOf, statusOf} from './history.js';
import {isWork, spansOf, timeScale} from './spans.js';

/** @import {FailedAttempt, Query, Run} from '../types.js' */
/** @import {Span} from './spans.js' */

const ROWS_PER_PAGE = 100;
/** A shorter timeline has no filter. */
const FILTER_ROWS_MIN = 20;
const COLUMNS = ['entry', 'state', 'time', 'duration', 'result', ''];

/** @type {Record<string, string>} */
const CRASHES = {
  agent_lost: 'stopped responding',
  agent_restarted: 'restarted',
  lease_ended: 'did not renew the task’s lease',
};

/** @param {FailedAttempt} failure */
export const isCrash = failure => failure.cause in CRASHES;

/** @param {Span} span @param {Query} query */
function matches(span, {key = '', show = ''}) {
  if ('failure' in span) return !key && show !== 'unfinished';
  const {entry} = span;
  if (!entry.key.toLowerCase().includes(key.toLowerCase())) return false;
  if (show === 'unfinished') return ['running', 'waiting', 'unknown'].includes(statusOf(entry));
  if (show === 'problems') return ['failed', 'unknown'].includes(statusOf(entry)) || entry.tries > 1 || entry.unknowns > 0;
  return true;
}

/** @param {Span} span @param {(millis: number) => number} scale @param {string} classes */
function bar({start, end}, scale, classes) {
  if (start === 0) return null;
  return h('div.track', {role: 'img', title: `Started ${time(start)}`},
    styled(h(`i.${classes}`, {}), {'--start': scale(start), '--end': scale(end)}));
}

/** @param {Run} run @param {Span} span @param {(millis: number) => number} scale */
function row(run, span, scale) {
  if ('failure' in span) {
    const {attempt, agent_id, cause, message} = span.failure;
    const agent = agent_id && link('agent', {fleet: run.fleet, id: agent_id}, agent_id);
    return h('tr.failure', {},
      h('td', {}, `Attempt ${attempt}`),
      h('td', {}, h('span.state.bad', {}, isCrash(span.failure) ? 'crashed' : 'failed')),
      h('td', {}, bar(span, scale, 'bad')),
      h('td', {}),
      h('td', {colspan: 2}, agent, ' ', CRASHES[cause] ?? cause.replaceAll('_', ' '), message && `: ${message}`));
  }
  const {entry} = span;
  const hasDuration = span.start > 0 && (span.end > span.start || statusOf(entry) === 'done');
  return h('tr', {'data-key': entry.key},
    h('td', {}, entryLink(run, entry), ' ', h('small.soft', {}, kindOf(entry))),
    h('td', {}, h(`span.state.${colorOf(entry)}`, {}, entry.reused ? 'reused' : statusOf(entry))),
    h('td', {}, bar(span, scale, colorOf(entry) + (isWork(entry) ? '' : '.idle'))),
    h('td.number', {}, hasDuration ? duration(span.end - span.start) : ''),
    h('td', {}, entrySummary(run, entry)),
    h('td', {}, entryActions(run, entry)));
}

/** @param {string} pageName @param {Query} query @param {number} current @param {number} last */
function pager(pageName, query, current, last) {
  /** @param {string} label @param {number | string} page */
  const to = (label, page) => h('a.button', {href: address(pageName, {...query, page: String(page)})}, label);
  return h('p.pages', {},
    h('span.soft', {}, `Page ${count(current)} of ${count(last)}`),
    current > 1 ? [to('First', 1), to('Previous', current - 1)] : null,
    current < last ? [to('Next', current + 1), to('Latest', 'latest')] : null);
}

/** @param {Run} run @param {Query} query */
export function timeline(run, query) {
  const pageName = run.task ? 'task' : 'run';
  const all = spansOf(run);
  const matching = all.filter(span => matches(span, query));
  const last = Math.max(1, Math.ceil(matching.length / ROWS_PER_PAGE));
  const current = query.page === 'latest' ? last : Math.min(last, Math.max(1, parseInt(query.page) || 1));
  const shown = matching.slice((current - 1) * ROWS_PER_PAGE, current * ROWS_PER_PAGE);
  const scale = timeScale(shown);
  const paging = () => last > 1 ? pager(pageName, query, current, last) : null;
  const hasFilter = all.length >= FILTER_ROWS_MIN || matching.length < all.length;
  return h('section.timeline', {},
    h('h2', {}, 'Timeline', h('small.soft', {}, 'Striped bars are waits. Long pauses are not drawn to scale.')),
    h('div.toolbar', {},
      hasFilter ? filter(pageName, query, [['key', 'Key contains'], ['show', 'Show', ['', 'unfinished', 'problems']]]) : null,
      paging()),
    shown.length === 0 ? h('p.none', {}, 'No entries found.') : h('div.wide', {}, h('table', {},
      h('thead', {}, h('tr', {}, COLUMNS.map(name => h('th', {scope: 'col'}, name)))),
      h('tbody', {}, shown.map(span => row(run, span, scale))))),
    paging());
}
