// Turns the URL of the tasks page into a TaskFilter. Bulk changes use it, so no condition is ever ignored.
import {rejection} from './dialog.js';
import {canRepair, canSearch} from './level.js';

/** @import {Query} from './types.js' */
/** @typedef {[string, string, (string[] | undefined)?, string?]} Field See `filter` in parts.js. */

const OPEN = ['PENDING', 'RUNNING', 'COMPENSATING'];
const STATES = ['', 'PENDING', 'RUNNING', 'PAUSED', 'COMPLETED', 'COMPENSATING', 'CANCELLED', 'DEAD', 'ALL'];
const ISO_TIME = /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?)?$/;

/** @type {Record<string, number>} */
const UNIT_MILLIS = {ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000};

/** @type {Field[]} */
const SEARCH_FIELDS = [
  ['since', 'Submitted since', undefined, 'e.g. 1h or 2026-01-31'], ['until', 'Submitted before'], ['ended_since', 'Ended since'],
  ['label', 'Label', undefined, 'key=value'], ['root_label', 'Root label', undefined, 'e.g. customer=17'],
  ['parent', 'Parent ID'], ['root', 'Root ID'], ['waits_for', 'Waits for', undefined, 'e.g. question'],
  ['order', 'Order', ['', 'oldest'], 'newest'],
];

export const searchFields = () => [
  ['queue', 'Queue'], ['state', 'State', STATES.filter(state => state !== 'PAUSED' || canRepair()), 'unfinished'],
  ['agent', 'Agent'], ['prefix', 'ID prefix'], ...canRepair() ? [['version', 'Version']] : [], ...canSearch() ? SEARCH_FIELDS : [],
];

/** @param {string} text */
function parseIso(text) {
  const [, day, time = 'T00:00'] = ISO_TIME.exec(text) ?? [];
  // Date.parse alone would turn February 30 into a day in March.
  return day && new Date(day).toJSON()?.startsWith(day) ? Date.parse(day + time) : NaN;
}

/** @param {string | undefined} text @param {number} now */
function parseTime(text, now) {
  if (!text) return undefined;
  const duration = /^(\d+)(ms|[smhd])$/.exec(text.trim());
  const millis = duration ? now - Number(duration[1]) * UNIT_MILLIS[duration[2]] : parseIso(text.trim());
  if (!Number.isFinite(millis)) throw rejection(`“${text}” is not a time. Enter a duration such as 30m, 1h or 7d, or a time such as 2026-01-31T09:00Z.`);
  // In a filter, 0 would mean that there is no limit.
  return Math.max(1, millis);
}

/** @param {string | undefined} text */
const parseLabels = text => !text ? [] : text.split(/,(?=[^,=]+=)/).map(pair => {
  const match = /^([^=]+)=(.*)$/.exec(pair.trim());
  if (!match) throw rejection(`“${pair}” is not a label. Enter key=value, and separate several labels with commas.`);
  return {key: match[1], value: match[2]};
});

/** @param {Query} query */
function checkParameters(query) {
  const known = ['fleet', 'id', 'token', 'now', ...searchFields().map(([name]) => name)];
  const given = [...new URLSearchParams(location.hash.replace(/^[^?]*/, '')).keys()];
  for (const [i, name] of given.entries()) {
    if (!known.includes(name)) {
      throw rejection(`The filter “${name}” ${canSearch() ? 'does not exist' : 'is not available below feature level 12'}. Remove it from the URL.`);
    }
    if (given.indexOf(name) < i) throw rejection(`The URL has “${name}” more than once. Keep only one.`);
  }
  if (!STATES.includes(query.state ?? '')) throw rejection(`“${query.state}” is not a state. Choose one from the list.`);
  if (query.order && !['newest', 'oldest'].includes(query.order)) throw rejection('The order must be newest or oldest.');
}

/** Returns the filter and order of a list request, or throws. @param {Query} query @param {number} now durations count back from it */
export function parseSearch(query, now) {
  checkParameters(query);
  const {queue, state, agent, prefix, version, parent, root, waits_for} = query;
  return {
    newest_first: canSearch() && query.order !== 'oldest',
    filter: {
      queue, agent_id: agent, id_prefix: prefix, version, parent_task_id: parent, root_task_id: root, waits_for,
      states: state === 'ALL' ? [] : state && state !== 'PAUSED' ? [state] : OPEN,
      paused_only: state === 'PAUSED',
      since_wall_millis: parseTime(query.since, now),
      until_wall_millis: parseTime(query.until, now),
      ended_since_wall_millis: parseTime(query.ended_since, now),
      labels: parseLabels(query.label),
      root_labels: parseLabels(query.root_label),
    },
  };
}
