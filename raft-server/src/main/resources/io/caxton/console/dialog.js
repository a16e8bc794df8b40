// Dialogs are outside <main>, so refreshing the page never changes what the user is typing or reading.
import {askAnew, Refused} from './api.js';
import {h} from './dom.js';
import {mayActAs} from './identity.js';
import {refusal} from './parts.js';

/** @import {Role} from './identity.js' */

const NOTICE_MILLIS = 8000;

/**
 * @typedef {object} Dialog
 * @property {Array<Node | string | null>} content
 * @property {(values: Record<string, string>, idempotencyKey: string) => Promise<string | Node>} [submit]
 *   Makes the change and describes its outcome: a text becomes a notice, and an element stays in the dialog.
 *   A dialog without it only displays its content.
 */

/**
 * Creates a button that opens a dialog.
 *
 * @param {string} name labels this button and the one that confirms the change
 * @param {() => Dialog | Promise<Dialog>} load
 * @param {Role} [role] the button is hidden from a user without it
 */
export function dialogButton(name, load, role = 'admin') {
  const disabled = !mayActAs(role);
  return h('button', {type: 'button', disabled, hidden: disabled, click: () => openDialog(name, load)}, name);
}

/** Creates a link that opens a dialog for any user. @param {string} name @param {() => Dialog | Promise<Dialog>} load */
export const dialogLink = (name, load) => h('button.link', {type: 'button', click: () => openDialog(name, load)}, name);

/** An error that certainly changed nothing. @param {string} message */
export const rejection = message => new Refused({reason: '', message, advice: '', definite: true});

/** @param {string} name @param {() => Dialog | Promise<Dialog>} load */
async function openDialog(name, load) {
  const body = h('div', {}, 'Loading …');
  const back = h('button', {type: 'button', click: () => dialog.close()}, 'Go back');
  const form = /** @type {HTMLFormElement} */ (h('form', {}, h('h2', {}, name), body, h('div.buttons', {}, back)));
  const dialog = /** @type {HTMLDialogElement} */ (h('dialog', {close: () => dialog.remove(), 'aria-label': name}, form));
  dialog.addEventListener('click', event => {
    if (event.target instanceof Element && event.target.closest('a[href^="#"]')) dialog.close();
  });
  document.body.append(dialog);
  dialog.showModal();
  try {
    const {content, submit} = await load();
    body.replaceChildren(...content.filter(part => part !== null));
    if (!submit) return;
    const confirm = /** @type {HTMLButtonElement} */ (h('button.main', {type: 'submit'}, name));
    back.after(confirm);
    handleSubmit(form, confirm, submit);
    /** @type {HTMLElement} */ (body.querySelector('input, select, textarea') ?? confirm).focus({preventScroll: true});
  } catch (error) {
    body.replaceChildren(refusal(error));
  }
}

/**
 * After an error, the form keeps its values so that the user can correct them or try again.
 *
 * @param {HTMLFormElement} form
 * @param {HTMLButtonElement} confirm
 * @param {NonNullable<Dialog['submit']>} submit
 */
function handleSubmit(form, confirm, submit) {
  const status = h('div.status', {});
  form.lastElementChild?.before(status);
  let idempotencyKey = crypto.randomUUID();
  let mayBeApplied = false;
  form.addEventListener('submit', async event => {
    event.preventDefault();
    confirm.disabled = true;
    status.replaceChildren('Applying the change …');
    try {
      const values = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]));
      const outcome = await submit(values, idempotencyKey);
      if (typeof outcome === 'string') {
        form.closest('dialog')?.close();
        notify(outcome);
      } else {
        status.previousElementSibling?.replaceChildren(outcome);
        status.remove();
        confirm.remove();
        form.querySelector('button')?.focus();
      }
    } catch (error) {
      // A corrected request needs a new key. That is safe only if no earlier try can have been applied.
      mayBeApplied ||= !(error instanceof Refused && error.definite);
      if (!mayBeApplied) idempotencyKey = crypto.randomUUID();
      status.replaceChildren(refusal(error));
      confirm.disabled = false;
    }
    askAnew();
    window.dispatchEvent(new Event('changed'));
    window.dispatchEvent(new Event('answered'));
  });
}

/** @param {string} outcome */
function notify(outcome) {
  const notice = h('p', {}, outcome);
  document.querySelector('#told')?.append(notice);
  setTimeout(() => notice.remove(), NOTICE_MILLIS);
}
