// Chooses the actions for a run and its entries, and implements signalling and settling.
import {call} from '../api.js';
import {dialogButton, rejection} from '../dialog.js';
import {h} from '../dom.js';
import {author, authorField, field, input, payloadField, payloadText, radio} from '../fields.js';
import {canRepair} from '../level.js';
import {answerButton} from '../question.js';
import {forkButton} from './fork.js';
import {hasEnded, kindOf, statusOf} from './history.js';

/** @import {Entry, Run} from '../types.js' */

/** @param {Entry} entry @param {string} kind */
const waitsFor = (entry, kind) => kindOf(entry) === kind && statusOf(entry) === 'waiting';

/** @param {Run} run of a task */
export function runAction(run) {
  if (run.task?.redriven_to) return null;
  return hasEnded(run) ? forkButton(run, '') : signalButton(run, run.entries.find(entry => waitsFor(entry, 'signal'))?.name ?? '');
}

/** @param {Run} run @param {Entry} entry */
export function entryActions(run, entry) {
  if (run.task?.redriven_to) return [];
  const canContinue = !hasEnded(run) || run.task?.state === 'TASK_STATE_DEAD';
  return [
    statusOf(entry) === 'unknown' && canContinue ? settleButton(run, entry) : null,
    waitsFor(entry, 'question') ? answerButton(run.fleet, entry.child_id) : null,
    waitsFor(entry, 'signal') && !hasEnded(run) ? signalButton(run, entry.name) : null,
    run.task && hasEnded(run) && kindOf(entry) !== 'buffered signal' ? forkButton(run, entry.key) : null,
  ];
}

/** @param {Run} run @param {string} name */
function signalButton({fleet, task}, name) {
  return dialogButton('Signal', () => ({
    content: [
      h('p', {}, `Send a signal to ${task?.id}. The signal is buffered until the run waits for its name.`),
      field('Name', input('signal', {value: name, required: true})),
      payloadField('Payload'),
      field('Deduplication ID (optional)', input('deduplication')),
    ],
    submit: async (values, key) => {
      const signal = {task_id: task?.id, name: values.signal, id: values.deduplication, payload_text: payloadText(values)};
      const {results: [result]} = await call('runs/signal-tasks', {fleet, signals: [signal]}, key);
      if (result.refusal) throw rejection(result.refusal.message);
      return result.duplicate ? `${task?.id} had already received this signal` : `Sent ${signal.name} to ${task?.id}`;
    },
  }), 'submitter');
}

/** @param {Run} run @param {Entry} entry */
function settleButton(run, entry) {
  return dialogButton('Settle', () => ({
    content: [
      h('p', {}, `Caxton does not know whether the call “${entry.key}” took effect. Check the external system first.`),
      h('p', {}, 'Its idempotency key is ', h('code', {}, `${run.run_id}/${entry.key}`), '.'),
      radio('outcome', 'retry', 'It did not take effect. Make the call again.'),
      radio('outcome', 'done', 'It took effect. Continue with this result:'),
      payloadField('Result'),
      authorField(),
    ],
    submit: async (values, key) => {
      const retry = values.outcome === 'retry';
      if (retry && values.payload) throw rejection('A call that did not take effect has no result. Clear the result.');
      if (!retry && !values.payload && !values.plain) throw rejection('Enter the result, or null if the call returns nothing.');
      const outcome = retry ? {retry} : {result_text: payloadText(values)};
      const subject = run.task?.id ?? entry.subject;
      await call('runs/settle-effect', {fleet: run.fleet, subject, key: entry.key, by: author(values), ...outcome}, key);
      return `${entry.key} is settled` + (hasEnded(run) || run.task?.pause ? `. ${canRepair() ? 'Resume' : 'Redrive'} the task to continue.` : '');
    },
  }));
}
