// @ts-nocheck
import {h} from './dom.js';

const COUNT = new Intl.NumberFormat('en');
const GOOD = ['COMPLETED', 'RUNNING', 'OPEN', 'ACTIVE', 'COMPENSATED'];
const BAD = ['DEAD', 'LOST', 'QUARANTINED', 'HELD', 'FAILED'];
const OVER = ['CANCELLED', 'STOPPED', 'CLOSED', 'ENDED', 'WAITING'];

/** @param {string | number | undefined} value 64-bit numbers come as text */
export const count = value => COUNT.format(Number(value ?? 0)).replaceAll(',', '\u202f');

/** @param {string | number} value @param {string} one @param {string} [many] */
export const plural = (value, one, many = one + 's') => count(value) + ' ' + (Number(value) === 1 ? one : many);

/** @param {string | number} millis */
export function duration(millis) {
  const seconds = Number(millis) / 1000;
  if (seconds < 1) return Math.round(Number(millis)) + ' ms';
  if (seconds < 100) return seconds.toFixed(seconds < 10 ? 1 : 0) + ' s';
  if (seconds < 6000) return Math.round(seconds / 60) + ' min';
  if (seconds < 172800) return Math.round(seconds / 3600) + ' h';
  return Math.round(seconds / 86400) + ' days';
}

/** @param {string | number} wallMillis */
export const time = wallMillis => Number(wallMillis) === 0 ? '' : new Date(Number(wallMillis)).toLocaleString();

/** Of today the time alone. @param {string | number} wallMillis */
export function clock(wallMillis) {
  const date = new Date(Number(wallMillis));
  const today = date.toDateString() === new Date().toDateString();
  return h('time', {title: time(wallMillis)}, today ? date.toLocaleTimeString() : date.toLocaleString());
}

/** How long ago. @param {string | number} wallMillis */
export const ago = wallMillis => Number(wallMillis) === 0 ? '' :
  h('time', {title: time(wallMillis)}, duration(Math.max(0, Date.now() - Number(wallMillis))));

/** When the cluster's tick was there, by the wall. @param {{tick_millis: string}} info @param {string | number} tick */
export const wall = (info, tick) => Date.now() - (Number(info.tick_millis) - Number(tick));

/** @param {string} base64 */
export const isEncrypted = base64 => atob(base64.slice(0, 24)).startsWith('caxton-encrypted:');

/** Bytes as the text that they mostly are. @param {string} base64 */
export function text(base64) {
  if (isEncrypted(base64)) return '(encrypted)';
  const bytes = Uint8Array.from(atob(base64), c => c.charCodeAt(0));
  try {
    return new TextDecoder('utf-8', {fatal: true}).decode(bytes);
  } catch {
    return bytes.length + ' bytes, in base64: ' + base64;
  }
}

/** @param {string} type such as 'TASK_STATE' @param {string} value */
export function state(type, value) {
  const name = value.replace(type + '_', '');
  const kind = GOOD.includes(name) ? '.good' : BAD.includes(name) ? '.bad' : OVER.includes(name) ? '.soft' : '.wait';
  return h('span.state' + kind, {}, name.toLowerCase());
}

/** A task that is paused while it runs first finishes its calls. @param {import('./types.js').Task} task */
export function taskState(task) {
  if (!task.pause) return state('TASK_STATE', task.state);
  if (task.pause.after_failure) return h('span.state.bad', {}, 'paused after failure');
  return h('span.state.wait', {}, task.state.endsWith('RUNNING') ? 'pausing' : 'paused');
}

/** @param {Array<{key: string, value: string}>} labels */
export const labels = labels => labels.map(label => h('span.label', {}, label.key + '=' + label.value));
