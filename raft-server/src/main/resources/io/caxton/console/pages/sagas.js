import {call, HERE} from '../api.js';
import {h, link, table} from '../dom.js';
import {ago, state} from '../format.js';
import {filter, heading, pages} from '../parts.js';

const STATES = ['', 'RUNNING', 'COMPLETED', 'COMPENSATING', 'FAILED', 'CANCELLED'];

const load = ({fleet, state, prefix, held, token}) => call('sagas/list',
  {fleet, read: HERE, states: state ? [state] : [], id_prefix: prefix, held: held === 'yes', page: {size: 50, token}});

const word = step => step.state.replace('SAGA_STEP_STATE_', '').toLowerCase();

/** Its steps as a chain. @param {any} saga */
const chain = saga => h('span.chain', {}, saga.steps.map((step, i) =>
  h('i.' + word(step), {title: 'Step ' + (i + 1) + ': ' + word(step)}, i + 1)));

/** @param {any} saga */
export function why(saga) {
  const at = saga.steps.findIndex(step => /RUNNING|COMPENSATING|HELD/.test(step.state));
  const step = saga.steps[at];
  if (!step) return saga.cause;
  if (step.state.endsWith('HELD')) return h('span.bad', {}, 'Step ' + (at + 1) + ' could not be compensated and needs an operator');
  return step.state.endsWith('RUNNING') ? 'Step ' + (at + 1) + ' of ' + saga.steps.length + ' is running'
    : 'Step ' + (at + 1) + ' is being compensated: ' + saga.cause;
}

function view({sagas, next_page_token}, query) {
  const {fleet} = query;
  return [
    heading('Sagas'),
    filter('sagas', query, [['state', 'State', STATES], ['held', 'Held', ['', 'yes']], ['prefix', 'ID prefix']]),
    table(['saga', 'state', 'steps', 'details', '#age'], sagas.map(saga => [
      link('saga', {fleet, id: saga.id}, saga.id), state('SAGA_STATE', saga.state), chain(saga), why(saga), ago(saga.submitted_wall_millis)]),
    'No sagas found.'),
    pages('sagas', query, next_page_token),
  ];
}

export default {load, view};
