import {call, HERE} from '../api.js';
import {dialogButton, rejection} from '../dialog.js';
import {h, table} from '../dom.js';
import {author, authorField, field, radio, textarea} from '../fields.js';
import {ago, time} from '../format.js';
import {mayActAs} from '../identity.js';
import {filter, heading, pages} from '../parts.js';
import {textBlock} from '../payload.js';

/** @import {Int64, Query} from '../types.js' */

/**
 * @typedef {object} Conflict
 * @property {string} id
 * @property {string} cause
 * @property {{text: string, wall_millis: Int64}[]} sides
 * @property {{events: object[], updates: object[]}} [step]
 * @property {boolean} open
 * @property {Int64} revision
 * @property {Int64} wall_millis
 * @property {string} decided_by
 * @property {string} decision
 */

/** @param {Query} query */
const load = ({fleet, prefix, show, token}) =>
  call('conflicts/list', {fleet, id_prefix: prefix, all: show === 'all', read: HERE, page: {size: 50, token}});

/** @param {Conflict} conflict */
function versions({sides, step, open}) {
  /** @param {number} index @param {string} label */
  const side = (index, label) => open ? radio('side', String(index + 1), label) : h('h3', {}, label);
  if (step) {
    return [
      h('h3', {}, 'The buffered step'),
      textBlock(JSON.stringify({events: step.events, updates: step.updates})),
      ...(open ? sides.map(({text}, i) => side(i, text)) : []),
    ];
  }
  return [
    ...sides.flatMap(({text, wall_millis}, i) => [side(i, `Version ${i + 1}, written ${time(wall_millis)}`), textBlock(text)]),
    ...(open ? [radio('side', 'other', 'Another value'), field('Value', textarea('text'))] : []),
  ];
}

/** @param {string} fleet @param {Conflict} listed */
function conflictButton(fleet, {id, open}) {
  return dialogButton(open && mayActAs('worker') ? 'Resolve' : 'Details', async () => {
    /** @type {{conflict: Conflict}} */
    const {conflict} = await call('conflicts/get?payloads=text', {fleet, id, read: HERE});
    const content = [h('p', {}, h('b', {}, id), `: ${conflict.cause}`), ...versions(conflict)];
    if (!conflict.open) return {content: [...content, h('p', {}, outcome(conflict))]};
    if (!mayActAs('worker')) return {content: [h('fieldset', {disabled: true}, content)]};
    return {
      content: [...content, authorField()],
      submit: async (values, key) => {
        if (values.text && values.side !== 'other') throw rejection('Select “Another value”, or clear the value that you typed.');
        const decision = values.side === 'other' ? {text: values.text} : {side: Number(values.side)};
        await call('conflicts/resolve', {fleet, id, revision: conflict.revision, by: author(values), ...decision}, key);
        return `${id} is resolved`;
      },
    };
  }, 'viewer');
}

/** @param {Conflict} conflict */
const outcome = ({decided_by, decision}) => `Resolved by ${decided_by}` + (decision && `: ${decision}`);

/** @param {string} fleet @param {Conflict} conflict */
function row(fleet, conflict) {
  return [
    h('b', {}, conflict.id),
    conflict.cause,
    conflict.sides.map((side, i) => h('div.clamped', {}, h('span.soft', {}, `${i + 1}.\u00a0`), side.text)),
    conflict.open ? h('span.state.wait', {}, 'open') : h('div.clamped', {}, outcome(conflict)),
    ago(conflict.wall_millis),
    conflictButton(fleet, conflict),
  ];
}

/** @param {{conflicts: Conflict[], next_page_token: string}} response @param {Query} query */
function view({conflicts, next_page_token}, query) {
  return [
    heading(['Partition conflicts']),
    filter('conflicts', query, [['prefix', 'ID prefix'], ['show', 'Show', ['', 'all'], 'open']]),
    table(['conflict', 'cause', 'versions', 'state', '#age', ''], conflicts.map(conflict => row(query.fleet, conflict)),
      'No conflicts found. A conflict appears here when writes from a network partition cannot be merged automatically.'),
    pages('conflicts', query, next_page_token),
  ];
}

export default {load, view};
