import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {dialogButton, dialogLink, rejection} from '../dialog.js';
import {h, table} from '../dom.js';
import {field, input, payloadField, payloadText} from '../fields.js';
import {clock, count, time} from '../format.js';
import {filter, heading, pages} from '../parts.js';
import {decodeText, isJson, payloadBlock} from '../payload.js';

/** @import {Base64, Int64, Query} from '../types.js' */

/**
 * @typedef {object} StoredDocument
 * @property {string} key
 * @property {Base64} value
 * @property {Int64} revision
 * @property {number} value_bytes
 * @property {Int64} updated_wall_millis
 * @property {Int64} expires_wall_millis
 */

/** @param {Query} query */
const load = ({fleet, prefix, token}) =>
  call('documents/list', {fleet, prefix, keys_only: true, read: HERE, page: {size: 50, token}});

/** @param {string} fleet @param {string} key @returns {Promise<StoredDocument>} */
async function read(fleet, key) {
  const {documents} = await call('documents/get', {fleet, keys: [key], read: HERE});
  if (documents.length === 0) throw rejection(`The document ${key} no longer exists.`);
  return documents[0];
}

/** @param {Query} query */
function createButton({fleet, prefix = ''}) {
  return dialogButton('Create document', () => ({
    content: [field('Key', input('key', {value: prefix, required: true})), payloadField('Value')],
    submit: async (values, idempotencyKey) => {
      const write = {key: values.key, value_text: payloadText(values), expected_revision: 0};
      await call('documents/write', {fleet, writes: [write]}, idempotencyKey);
      return `${values.key} is created`;
    },
  }), 'worker');
}

/** @param {string} fleet @param {string} key */
function editButton(fleet, key) {
  return dialogButton('Edit', async () => {
    const {value, revision, expires_wall_millis} = await read(fleet, key);
    const text = decodeText(value);
    if (text === null || text.includes('\r')) {
      throw rejection('A browser cannot edit binary data or carriage returns without altering them. Use “caxton document put”.');
    }
    // A put without a time to live would remove the expiry. It is computed once, so that a retry is the same request.
    const ttl_millis = Number(expires_wall_millis) && Math.max(1, Number(expires_wall_millis) - Date.now());
    return {
      content: [
        h('p', {}, `Replace the value of ${key}. This fails if the document changes while you are editing it.`),
        payloadField('Value', {text, plain: !isJson(text)}),
      ],
      submit: async (values, idempotencyKey) => {
        const write = {key, value_text: payloadText(values), expected_revision: revision, ttl_millis};
        await call('documents/write', {fleet, writes: [write]}, idempotencyKey);
        return `${key} is saved`;
      },
    };
  }, 'worker');
}

/** @param {string} fleet @param {StoredDocument} stored */
function row(fleet, {key, revision, value_bytes, updated_wall_millis, expires_wall_millis}) {
  const deletion = {fleet, writes: [{key, delete: true, expected_revision: revision}]};
  return [
    dialogLink(key, async () => ({content: [payloadBlock('Value', (await read(fleet, key)).value)]})),
    count(value_bytes),
    count(revision),
    clock(updated_wall_millis),
    time(expires_wall_millis) || 'never',
    [editButton(fleet, key), change('Delete', `Permanently delete ${key}.`, 'documents/write', deletion, () => `${key} is deleted`, 'worker')],
  ];
}

/** @param {{documents: StoredDocument[], next_page_token: string}} response @param {Query} query */
function view({documents, next_page_token}, query) {
  return [
    heading(['Documents'], createButton(query)),
    filter('documents', query, [['prefix', 'Key prefix']]),
    table(['key', '#bytes', '#revision', 'updated', 'expires', ''], documents.map(stored => row(query.fleet, stored)),
      'No documents found. Documents are a key-value store for the memory and state of agents.'),
    pages('documents', query, next_page_token),
  ];
}

export default {load, view};
