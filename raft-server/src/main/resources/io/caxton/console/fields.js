// The controls of forms in dialogs.
import {rejection} from './dialog.js';
import {h} from './dom.js';
import {identity} from './identity.js';

/** @typedef {Record<string, string | number | boolean | ((event: Event) => unknown)>} Attributes */

/** @param {string} label @param {HTMLElement} control */
export const field = (label, control) => h('label.field', {}, h('span', {}, label), control);

/** @param {string} name @param {Attributes} [attributes] */
export const input = (name, attributes) => h('input', {name, autocomplete: 'off', spellcheck: 'false', ...attributes});

/** @param {string} name @param {Attributes} [attributes] @param {string} [text] */
export const textarea = (name, attributes, text) => h('textarea', {name, rows: 3, spellcheck: 'false', ...attributes}, text);

/** @param {string} name @param {string[][]} options pairs of value and label @param {string} [selected] */
export function select(name, options, selected) {
  return /** @type {HTMLSelectElement} */ (h('select', {name},
    options.map(([value, label]) => h('option', {value, selected: value === selected}, label))));
}

/** One option of a decision that has no default. @param {string} name @param {string} value @param {string} label */
export const radio = (name, value, label) => h('label.choice', {}, h('input', {type: 'radio', name, value, required: true}), label);

export const authorField = () => identity
  ? h('p.soft', {}, `This is recorded under your identity, ${identity.name}.`)
  : field('Your name (recorded, not verified)', input('by', {placeholder: 'console'}));

/** @param {Record<string, string>} values of a form with an authorField */
export const author = values => identity?.name ?? (values.by || 'console');

/**
 * An editor for JSON or text. Read its value with payloadText.
 *
 * @param {string} label
 * @param {{text?: string, plain?: boolean, required?: boolean}} [options]
 */
export function payloadField(label, {text = '', plain = false, required = false} = {}) {
  return h('div', {},
    field(label, textarea('payload', {required, rows: text ? 12 : 3}, text)),
    h('label.choice.soft', {}, h('input', {type: 'checkbox', name: 'plain', checked: plain}), 'Plain text, not JSON'));
}

/** Checks the syntax, because a typed handler fails on JSON that it cannot decode. @param {Record<string, string>} values */
export function payloadText({payload, plain}) {
  try {
    if (payload && !plain) JSON.parse(payload);
    return payload;
  } catch (error) {
    const {message} = /** @type {SyntaxError} */ (error);
    throw rejection(`${message}. Put a JSON string in double quotes, or select “Plain text, not JSON”.`);
  }
}
