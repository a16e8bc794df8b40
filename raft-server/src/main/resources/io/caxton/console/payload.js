// Displays stored bytes: inputs, results and documents.
import {h} from './dom.js';
import {isEncrypted, plural} from './format.js';

/** Laying out a megabyte of text blocks the browser, so the rest is shown on request. */
const SHOWN_CHARACTERS_MAX = 50_000;
/** Without this limit, the indentation of deeply nested JSON would grow quadratically. */
const INDENT_LEVELS_MAX = 20;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g;
const REVOKE_DOWNLOAD_MILLIS = 60_000;

/** @param {string} base64 */
const toBytes = base64 => Uint8Array.from(atob(base64), character => character.charCodeAt(0));

/**
 * Returns null for binary data.
 *
 * @param {string} base64
 * @param {boolean} [truncated] allows the last character to be incomplete
 */
export function decodeText(base64, truncated = false) {
  if (isEncrypted(base64)) return null;
  try {
    return new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(toBytes(base64), {stream: truncated});
  } catch {
    return null;
  }
}

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Changes only white space. JSON.stringify would round 64-bit numbers and hide duplicate keys. @param {string} json */
function indent(json) {
  let depth = 0;
  const newline = () => '\n' + '  '.repeat(Math.min(depth, INDENT_LEVELS_MAX));
  return json.replace(JSON_TOKEN, token => {
    switch (token) {
      case '{':
      case '[':
        depth++;
        return token + newline();
      case '}':
      case ']':
        depth--;
        return newline() + token;
      case ',':
        return token + newline();
      case ':':
        return ': ';
      default:
        return token.trim();
    }
  });
}

/** Shows text, indented if it is JSON. @param {string} text */
export function textBlock(text) {
  const formatted = isJson(text) ? indent(text) : text;
  const block = h('pre', {tabindex: 0}, formatted.slice(0, SHOWN_CHARACTERS_MAX));
  if (formatted.length <= SHOWN_CHARACTERS_MAX) return block;
  const showAll = () => {
    block.textContent = formatted;
    note.remove();
  };
  const note = h('p.soft', {}, 'Only the beginning is shown. ', h('button.link', {type: 'button', click: showAll}, 'Show all'));
  return h('div', {}, block, note);
}

/** Shows a whole value with its size and a download button. @param {string} title @param {string} base64 */
export function payloadBlock(title, base64) {
  const text = isEncrypted(base64) ? '(encrypted)' : decodeText(base64);
  const size = plural(atob(base64).length, 'byte') + (text === null ? ' of binary data, shown as base64' : '');
  const download = () => {
    const href = URL.createObjectURL(new Blob([toBytes(base64)], {type: 'application/octet-stream'}));
    h('a', {href, download: title.toLowerCase()}).click();
    setTimeout(() => URL.revokeObjectURL(href), REVOKE_DOWNLOAD_MILLIS);
  };
  return h('section', {},
    h('h3', {}, title, h('span.soft', {}, size), h('button.link', {type: 'button', click: download}, 'Download')),
    textBlock(text ?? base64));
}

/** Shows the beginning of a value on one line. @param {string} base64 */
export const payloadExcerpt = base64 => h('code.excerpt', {}, decodeText(base64, true) ?? (isEncrypted(base64) ? '(encrypted)' : '(binary data)'));
