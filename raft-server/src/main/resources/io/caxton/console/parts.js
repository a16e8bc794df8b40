// @ts-nocheck
import {Refused} from './api.js';
import {address, h} from './dom.js';

/** What a page begins with. @param {Array<any>} title @param {Array<any>} actions */
export const heading = (title, ...actions) => h('div.heading', {}, h('h1', {}, title), actions);

/**
 * The way to the next page of a list: by a cursor, so a list may have any length.
 *
 * @param {string} page @param {Record<string, string>} query @param {string} next its token
 */
export function pages(page, query, next) {
  if (!query.token && !next) return null;
  return h('p.pages', {},
    query.token ? h('a.button', {href: address(page, {...query, token: ''})}, 'First page') : null,
    next ? h('a.button', {href: address(page, {...query, token: next}), rel: 'next'}, 'Next page') : h('span.soft', {}, 'Last page'));
}

/**
 * Fields that narrow a list down; what they say stands in the address.
 *
 * @param {string} page
 * @param {Record<string, string>} query
 * @param {Array<[string, string, Array<string>?, string?]>} fields name, what is shown, choices if there are some, and
 *   what no choice means or an example of a text
 */
export function filter(page, query, fields) {
  const go = event => {
    event.preventDefault();
    const given = Object.fromEntries(new FormData(event.currentTarget));
    location.hash = address(page, /** @type {any} */ ({fleet: query.fleet, id: query.id, ...given}));
  };
  return h('form.filter', {submit: go, change: event => event.currentTarget.requestSubmit()},
    fields.map(([name, shown, choices, hint]) => h('label', {}, h('span', {}, shown), choices
      ? h('select', {name, id: 'filter-' + name}, choices.map(choice =>
        h('option', {value: choice, selected: (query[name] ?? '') === choice}, choice === '' ? hint ?? 'all' : choice.toLowerCase())))
      : h('input', {name, id: 'filter-' + name, value: query[name] ?? '', placeholder: hint, autocomplete: 'off', spellcheck: 'false'}))),
    h('button', {hidden: true}, 'filter'));
}

/** Why something is as it is: the first reason is the one that counts. @param {Array<any>} reasons */
export const why = reasons => reasons.length === 0 ? null
  : h('ul.why', {'aria-label': 'Explanation'}, reasons.map(reason => h('li', {}, reason)));

/** What happened, the oldest first. @param {Array<[Node | string, any, string?]>} events when, what, and a kind */
export const story = events => h('ol.story', {}, events.map(([when, what, kind]) =>
  h('li' + (kind ? '.' + kind : ''), {}, h('span.when', {}, when), h('span', {}, what))));

/** @param {unknown} e */
export function refusal(e) {
  return h('div.why.refusal', {role: 'alert'}, h('b', {}, e instanceof Error ? e.message : String(e)),
    h('div.soft', {}, e instanceof Refused ? e.advice : 'The node is not responding. This page refreshes when the node is reachable again.'));
}
