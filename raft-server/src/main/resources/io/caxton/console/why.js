import {call, HERE} from './api.js';
import {h, link} from './dom.js';
import {duration, time} from './format.js';

/** Of all that can be said about a task that waits, what holds it up comes first. */
const TELLING = ['CLUSTER_PAUSED', 'PAUSED', 'HELD', 'NEVER_FITS_BUDGET', 'SUSPENDED', 'QUEUE_PAUSED', 'DEGRADED', 'NO_AGENT', 'AGENTS_FULL', 'ORDERING_KEY', 'FAIRNESS_KEY_BUSY', 'QUEUE_BUSY', 'QUEUE_RATE', 'NO_CLAIM', 'BEHIND_OTHERS', 'READY'];

/** So many different reasons are asked for. */
const ASKED_MAX = 8;

/** Tasks with the same one wait for the same. */
export const kind = task => JSON.stringify([task.queue, task.capability, task.version, Boolean(task.pause), task.ordering_key, task.fairness_key, Number(task.held_tick) > 0, task.charges, task.waits_for]);

const isWaiting = (task, tick) => !task.pause && /PENDING|COMPENSATING/.test(task.state) && Number(task.lease_until_tick) === 0 && (Number(task.not_before_tick) <= tick || task.waits_for.startsWith('budget'));

/**
 * Asks why tasks wait: once for all that are alike.
 *
 * @param {string} fleet
 * @param {{tick_millis: string}} info
 * @param {Array<any>} tasks
 * @returns {Promise<Record<string, any>>} remarks by kind of task
 */
export async function reasons(fleet, info, tasks) {
  const examples = new Map();
  for (const task of tasks) {
    if (isWaiting(task, Number(info.tick_millis)) && !examples.has(kind(task)) && examples.size < ASKED_MAX) examples.set(kind(task), task.id);
  }
  const found = await Promise.all([...examples].map(async ([alike, id]) => {
    try {
      const {remarks} = await call('tasks/explain', {fleet, task_id: id, read: HERE});
      return [alike, strongest(remarks)];
    } catch {
      return [alike, null];
    }
  }));
  return Object.fromEntries(found);
}

/** @param {Array<any>} remarks */
export function strongest(remarks) {
  const rank = remark => (TELLING.indexOf(remark.kind.replace('KIND_', '')) + TELLING.length + 1) % (TELLING.length + 1);
  return [...remarks].sort((a, b) => rank(a) - rank(b))[0] ?? null;
}

/** What replaces a dead step of a saga, or undoes a task, makes a second try wrong. @param {any} task */
export const isDeadLetter = task => task.state.endsWith('DEAD') && !task.redriven_to && !task.saga_id && !task.compensation_task_id;

/** True if nothing but somebody's help lets it go on. @param {any} remark */
export const isStuck = remark => remark !== null && remark !== undefined && /HELD|NEVER_FITS_BUDGET|CLUSTER_PAUSED|QUEUE_PAUSED|NO_AGENT/.test(remark.kind);

/** In these a user's words may stand, which stay as typed. */
const QUOTING = /LAST_FAILURE|PROGRESS/;

/** @param {any} remark */
function words({kind, text}) {
  if (kind.endsWith('HELD')) return 'This compensation failed permanently or used all its attempts. Retry it, or mark it as compensated.';
  return QUOTING.test(kind) ? text : text.replace(/\b([0-9]+) ms\b/g, (_, millis) => duration(millis));
}

/** @param {string} fleet @param {any} remark */
export const told = (fleet, remark) => [words(remark),
  remark.agent_id && !remark.text.includes(remark.agent_id) ? [' ', link('agent', {fleet, id: remark.agent_id}, remark.agent_id)] : null,
  remark.task_id ? [' ', link('task', {fleet, id: remark.task_id}, 'View task')] : null];

/**
 * Why the task is where it is, in a line.
 *
 * @param {string} fleet @param {{tick_millis: string}} info @param {any} task @param {Record<string, any>} known
 */
export function why(fleet, info, task, known) {
  const tick = Number(info.tick_millis);
  const last = task.failures.at(-1);
  const failed = last ? (last.message || last.cause.replaceAll('_', ' ')) : '';
  if (Number(task.lease_until_tick) > 0) {
    return [link('agent', {fleet, id: task.agent_id}, task.agent_id), ' has been running this task for ' + duration(tick - Number(task.granted_tick)),
      task.attempt > 1 ? ', attempt ' + task.attempt : '', task.progress ? ': ' + task.progress : ''];
  }
  if (task.state.endsWith('DEAD') || task.pause?.after_failure) return failed;
  if (task.pause) return 'Paused by an operator ' + duration(tick - Number(task.pause.tick)) + ' ago';
  if (Number(task.finished_tick) > 0) {
    return Number(task.granted_tick) > 0 ? 'Took ' + duration(Number(task.finished_tick) - Number(task.granted_tick)) : '';
  }
  const remark = known[kind(task)];
  if (task.waits_for) return isStuck(remark) ? h('span.bad', {}, told(fleet, remark)) : 'Waiting for ' + task.waits_for;
  if (Number(task.due_wall_millis) > 0 && task.attempt === 0 && Number(task.not_before_tick) > tick) return 'Due at ' + time(task.due_wall_millis);
  if (Number(task.not_before_tick) > tick) {
    return (failed ? 'Next retry in ' : 'Ready in ') + duration(Number(task.not_before_tick) - tick) + (failed ? ': ' + failed : '');
  }
  return remark ? h('span' + (isStuck(remark) ? '.bad' : ''), {}, told(fleet, remark)) : link('task', {fleet, id: task.id}, 'View details');
}
