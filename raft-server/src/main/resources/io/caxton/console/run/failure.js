// Reads and displays recorded failures.
import {h} from '../dom.js';
import {decodeText, isJson, textBlock} from '../payload.js';
import {statusOf} from './history.js';

/** @import {Entry} from '../types.js' */

/**
 * Returns what the SDKs store in the result of a failed try, or null if the entry has no such record.
 *
 * @param {Entry} entry
 * @returns {{type: string, status: string, traceback: string} | null}
 */
export function failureRecord(entry) {
  const text = entry.failure && statusOf(entry) !== 'done' ? decodeText(entry.result) : null;
  const {type, status, traceback} = (text && isJson(text) && JSON.parse(text)) || {};
  return typeof type === 'string' && typeof traceback === 'string'
    ? {type, status: typeof status === 'number' ? String(status) : '', traceback} : null;
}

/** @param {string | undefined} traceback */
export const tracebackBlock = traceback => traceback ? h('section', {}, h('h3', {}, 'Traceback'), textBlock(traceback)) : null;
