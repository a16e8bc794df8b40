import {call} from './api.js';
import {dialogButton} from './dialog.js';

/** @import {Role} from './identity.js' */

/**
 * A button for a change. It first says what would happen, and then what did.
 *
 * @param {string} name such as 'Pause'
 * @param {string} preview what it will do
 * @param {(key: string) => Promise<string>} run with a key by which the change counts once; says what it did
 * @param {Role} [role] see dialogButton
 */
export const action = (name, preview, run, role) => dialogButton(name, () => ({content: [preview], submit: (_, key) => run(key)}), role);

/**
 * The same for one call.
 *
 * @param {string} name
 * @param {string} preview
 * @param {string} address of the call
 * @param {object} request
 * @param {(answer: any) => string} outcome
 * @param {Role} [role]
 */
export const change = (name, preview, address, request, outcome, role) =>
  action(name, preview, async key => outcome(await call(address, request, key)), role);
