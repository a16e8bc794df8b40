import {call} from './api.js';
import {dialogButton} from './dialog.js';

/**
 * A button for a change. It first says what would happen, and then what did.
 *
 * @param {string} name such as 'Pause'
 * @param {string | (() => Promise<any>)} preview what it will do, perhaps after a question to the node
 * @param {(key: string) => Promise<string>} run with a key by which the change counts once; says what it did
 */
export function action(name, preview, run) {
  return dialogButton(name, async () => ({
    content: [typeof preview === 'string' ? preview : await preview()],
    submit: (_, key) => run(key),
  }));
}

/**
 * The same for one call.
 *
 * @param {string} name
 * @param {string} preview
 * @param {string} address of the call
 * @param {object} request
 * @param {(answer: any) => string} outcome
 */
export const change = (name, preview, address, request, outcome) =>
  action(name, preview, async key => outcome(await call(address, request, key)));
