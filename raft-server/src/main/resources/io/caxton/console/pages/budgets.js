import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {dialogButton} from '../dialog.js';
import {h, table} from '../dom.js';
import {field, input, select} from '../fields.js';
import {count, duration, time} from '../format.js';
import {heading, pages} from '../parts.js';

/** @import {Int64, Query} from '../types.js' */

/**
 * @typedef {object} Budget
 * @property {string} key
 * @property {string} unit
 * @property {Int64} limit
 * @property {Int64} spent
 * @property {Int64} reserved
 * @property {Int64} period_millis
 * @property {Int64} period_end_wall_millis
 * @property {string} calendar
 * @property {string} zone
 */

/** The keys are values of either period_millis or calendar. @type {Record<string, string>} */
const PERIODS = {
  0: 'Never',
  60000: 'Every minute',
  3600000: 'Every hour',
  CALENDAR_PERIOD_DAY: 'Daily',
  CALENDAR_PERIOD_WEEK: 'Weekly',
  CALENDAR_PERIOD_MONTH: 'Monthly',
};

/** @param {Budget} budget */
const periodOf = budget => budget.calendar in PERIODS ? budget.calendar : budget.period_millis;

/** @param {string} period */
const periodName = period => PERIODS[period] ?? `Every ${duration(period)}`;

/** @param {Query} query */
const load = ({fleet, token}) => call('budgets/list', {fleet, read: HERE, page: {size: 50, token}});

/** @param {string} fleet @param {Budget} [budget] */
function putButton(fleet, budget) {
  const current = budget ? periodOf(budget) : '0';
  const existing = budget !== undefined;
  return dialogButton(existing ? 'Edit' : 'Set budget', () => ({
    content: [
      h('p', {}, 'Work that would exceed the limit waits. Changing an existing budget keeps the amount spent.'),
      field('Key, such as tenant/acme', input('key', {value: budget?.key ?? '', required: true, readonly: existing})),
      field('Unit, such as tokens', input('unit', {value: budget?.unit ?? '', required: true, readonly: existing})),
      field('Limit', input('amount', {value: budget?.limit ?? '', required: true, type: 'number', min: 0})),
      field('Resets', select('period', Object.entries({...PERIODS, [current]: periodName(current)}), current)),
      field('Time zone of a daily, weekly or monthly reset', input('zone', {value: budget?.zone ?? '', placeholder: 'UTC'})),
    ],
    submit: async ({key, unit, amount, period, zone}, idempotencyKey) => {
      const reset = period.startsWith('CALENDAR') ? {calendar: period, zone} : {period_millis: period};
      await call('budgets/put', {fleet, limit: {key, unit, amount}, ...reset}, idempotencyKey);
      return `${key} is limited to ${count(amount)} ${unit}`;
    },
  }));
}

/** @param {string} fleet @param {Budget} budget */
function row(fleet, budget) {
  const {key, unit} = budget;
  const limit = Number(budget.limit);
  const used = Number(budget.spent) + Number(budget.reserved);
  const warning = `Delete the ${unit} budget of ${key}. Work that charges this budget waits until you set it again.`;
  return [
    h('b', {}, key),
    unit,
    h('meter', {value: used, max: limit, high: limit * 0.9, 'aria-label': 'Spent and reserved'}),
    count(budget.spent),
    count(budget.reserved),
    used < limit ? count(limit - used) : h('span.bad', {}, 'exhausted'),
    count(limit),
    [periodName(periodOf(budget)), h('div.soft', {}, time(budget.period_end_wall_millis))],
    [putButton(fleet, budget), change('Delete', warning, 'budgets/delete', {fleet, key, unit}, () => `${key} is deleted`)],
  ];
}

/** @param {{budgets: Budget[], next_page_token: string}} response @param {Query} query */
function view({budgets, next_page_token}, query) {
  return [
    heading(['Budgets'], putButton(query.fleet)),
    table(['budget', 'unit', 'usage', '#spent', '#reserved', '#remaining', '#limit', 'resets', ''],
      budgets.map(budget => row(query.fleet, budget)),
      'No budgets found. A budget limits what all agents together may spend, such as LLM tokens.'),
    pages('budgets', query, next_page_token),
  ];
}

export default {load, view};
