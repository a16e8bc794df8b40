// Reads the history of a run. The timeline needs all of it for totals and search, but only the start of each result.
import {call, HERE} from '../api.js';

/** @import {Charge, Entry, Run} from '../types.js' */

const EXCERPT_BYTES = 160;
const PAGE_SIZE = 1000;
/** A history of several pages is reused for this multiple of its load time, which limits the load on the node. */
const REUSE_PER_LOAD = 20;

/** @type {{identity: string, run: Run, until: number} | null} */
let cached = null;
window.addEventListener('changed', () => {
  cached = null;
});

/**
 * Returns the first response with the entries of all pages.
 *
 * @param {string} address
 * @param {object} request
 */
export async function readAllEntries(address, request) {
  /** @param {string} token */
  const read = token => call(address, {...request, read: HERE, page: {size: PAGE_SIZE, token}});
  const first = await read('');
  for (let page = first; page.next_page_token;) {
    page = await read(page.next_page_token);
    first.entries.push(...page.entries);
  }
  return first;
}

/**
 * @param {string} fleet
 * @param {{task_id: string} | {run_id: string}} which
 * @param {string} [version] a reused history is discarded when this changes
 * @returns {Promise<Run>}
 */
export async function readRun(fleet, which, version) {
  const identity = JSON.stringify([fleet, which, version]);
  const start = performance.now();
  if (cached?.identity === identity && start < cached.until) return cached.run;
  const response = await readAllEntries('runs/get', {fleet, ...which, result_bytes_max: EXCERPT_BYTES});
  const run = {...response.run, fleet, info: response.info, entries: response.entries};
  const until = start + (performance.now() - start) * REUSE_PER_LOAD;
  cached = response.next_page_token ? {identity, run, until} : null;
  return run;
}

/**
 * Reads the parts of an entry that readRun omits.
 *
 * @param {Run} run
 * @param {Entry} entry
 * @returns {Promise<Entry>}
 */
export async function readWholeEntry({fleet, run_id}, entry) {
  if (!entry.truncated || entry.derived) return entry;
  const {entries} = await call('runs/get', {fleet, run_id, keys: [entry.key], read: HERE});
  return entries[0] ?? entry;
}

/** For example 'step' or 'buffered signal'. @param {Entry} entry */
export const kindOf = entry => entry.kind.replace('ENTRY_KIND_', '').replace('_', ' ').toLowerCase();

/** @param {Entry} entry */
export function statusOf(entry) {
  if (entry.timed_out) return 'timed out';
  if (entry.cancelled) return 'cancelled';
  if (kindOf(entry) === 'buffered signal') return 'buffered';
  const state = entry.state.replace('EFFECT_STATE_', '').toLowerCase();
  if (state === 'waiting' && kindOf(entry) === 'cleanup') return 'registered';
  return state === 'begun' ? 'running' : state;
}

/** @param {Run} run */
export const hasEnded = ({task, ended_wall_millis}) =>
  task ? /COMPLETED|CANCELLED|DEAD/.test(task.state) : Number(ended_wall_millis) > 0;

/**
 * Returns the exact total for each budget. Budgets are not added up, because a call may charge the same tokens to several.
 *
 * @param {Charge[]} charges
 * @returns {Charge[]}
 */
export function totalPerBudget(charges) {
  /** @type {Map<string, Charge>} */
  const totals = new Map();
  for (const {key, unit, amount} of charges) {
    const budget = `${key} ${unit}`;
    totals.set(budget, {key, unit, amount: String(BigInt(totals.get(budget)?.amount ?? 0) + BigInt(amount))});
  }
  return [...totals.values()];
}
