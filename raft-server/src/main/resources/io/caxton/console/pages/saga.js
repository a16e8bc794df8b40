import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {h, link, table} from '../dom.js';
import {count, labels, state, text} from '../format.js';
import {heading, why as reasons} from '../parts.js';
import {why} from './sagas.js';
import {resolutions} from './task.js';

const load = ({fleet, id}) => call('sagas/get', {fleet, saga_id: id, read: HERE});

function view({saga}, {fleet}) {
  const {id, steps} = saga;
  const task = name => name && link('task', {fleet, id: name}, name);
  return [
    heading([id, ' ', state('SAGA_STATE', saga.state)], saga.state.endsWith('RUNNING')
      ? change('Cancel', 'Cancel the running step and compensate the completed steps in reverse order.', 'sagas/cancel', {fleet, saga_id: id},
        answer => id + ' is ' + answer.state.replace('SAGA_STATE_', '').toLowerCase() + ' as of position ' + count(answer.applied.position), 'submitter') : []),
    reasons([why(saga) || 'All steps have completed.']),
    saga.labels.length > 0 ? h('p', {}, labels(saga.labels)) : null,
    h('h2', {}, 'Steps'),
    table(['#step', 'state', 'queue', 'task', 'compensation', 'payload', ''], steps.map((step, i) => [
      i + 1, state('SAGA_STEP_STATE', step.state), link('queue', {fleet, id: step.task.queue || 'default'}, step.task.queue || 'default'),
      task(step.task_id) || h('span.soft', {}, 'not submitted'), task(step.compensation_task_id) || (step.compensation ? 'not started' : 'none defined'),
      text(step.task.payload).slice(0, 200), step.state.endsWith('HELD') ? resolutions(fleet, {saga_id: id, step: i + 1}, 'Step ' + (i + 1)) : '']), ''),
  ];
}

export default {load, view};
