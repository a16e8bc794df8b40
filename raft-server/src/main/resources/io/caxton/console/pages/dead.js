import {call, HERE} from '../api.js';
import {change} from '../ask.js';
import {bulkButton} from '../bulk.js';
import {h, link, table} from '../dom.js';
import {ago, count, duration, labels} from '../format.js';
import {filter, heading, pages} from '../parts.js';
import {failureCauses, readFailures} from '../run/causes.js';
import {redriveExplanation, retryButton} from '../run/repair.js';

async function load({fleet, queue, prefix, token}) {
  const selection = {queue, dead_letters_only: true, id_prefix: prefix};
  const [{info, tasks, next_page_token}, mail, failures] = await Promise.all([
    call('tasks/list', {fleet, read: HERE, page: {size: 50, token}, filter: selection}),
    call('dead-messages/list', {fleet, read: HERE, page: {size: 50}}),
    token ? null : readFailures(fleet, selection),
  ]);
  return {info, tasks, next_page_token, failures, messages: mail.messages};
}

function bulkActions({fleet, queue, prefix}) {
  const request = {fleet, filter: {queue, states: ['DEAD'], dead_letters_only: true, id_prefix: prefix}};
  return [
    bulkButton('Redrive all', 'redriven', {...request, change: 'REDRIVE'}, redriveExplanation()),
    bulkButton('Purge all', 'deleted permanently', {...request, change: 'PURGE'}),
  ];
}

const taskActions = (task, fleet) => [
  retryButton(fleet, task),
  change('Purge', 'Permanently delete ' + task.id + '.', 'tasks/purge-dead-tasks', {fleet, selection: {task_ids: [task.id]}},
    ({results}) => results[0].refusal?.message ?? task.id + ' is deleted'),
];

function messageActions({conversation_id, seq}, fleet) {
  const name = conversation_id + '#' + seq;
  const settle = action => ({fleet, messages: [{conversation_id, seq}], action});
  return [
    change('Redeliver', 'Return message ' + name + ' to its original place in the inbox of its recipient.', 'dead-messages/settle', settle('REDELIVER'),
      ({results}) => results[0].refusal?.message ?? name + ' is queued for redelivery'),
    change('Drop', 'Stop trying to deliver message ' + name + '. It stays in the conversation history.', 'dead-messages/settle', settle('DROP'),
      ({results}) => results[0].refusal?.message ?? name + ' is dropped'),
  ];
}

function view({info, tasks, next_page_token, failures, messages}, query) {
  const {fleet} = query;
  return [
    heading('Dead letters', bulkActions(query)),
    filter('dead', query, [['queue', 'Queue'], ['prefix', 'ID prefix']]),
    failureCauses(fleet, failures),
    table(['task', 'queue', 'last failure', '#attempts', 'labels', '#age', ''], tasks.map(task => {
      const last = task.failures.at(-1);
      return [link('task', {fleet, id: task.id}, task.id), link('queue', {fleet, id: task.queue}, task.queue),
        last ? [last.cause.replaceAll('_', ' '), last.message ? ': ' + last.message : ''] : '', task.attempt, labels(task.labels),
        ago(task.submitted_wall_millis), taskActions(task, fleet)];
    }), 'No dead-lettered tasks found.'),
    pages('dead', query, next_page_token),
    h('h2', {}, 'Dead-lettered messages'),
    table(['message', 'to', 'last failure', '#failures', '#age', ''], messages.map(message => [
      link('conversation', {fleet, id: message.conversation_id}, message.conversation_id + '#' + message.seq),
      link('agent', {fleet, id: message.to_agent}, message.to_agent), message.failure, count(message.failures),
      duration(Number(info.tick_millis) - Number(message.dead_tick)), messageActions(message, fleet)]), 'No dead-lettered messages found.'),
  ];
}

export default {load, view};
