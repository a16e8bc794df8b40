import {call, HERE} from '../api.js';
import {action, change} from '../ask.js';
import {h, link, table} from '../dom.js';
import {ago, count, duration, labels, plural} from '../format.js';
import {filter, heading, pages} from '../parts.js';

async function load({fleet, queue, prefix, token}) {
  const [{info, tasks, next_page_token}, mail] = await Promise.all([
    call('tasks/list', {fleet, read: HERE, page: {size: 50, token}, filter: {queue, dead_letters_only: true, id_prefix: prefix}}),
    call('dead-messages/list', {fleet, read: HERE, page: {size: 50}}),
  ]);
  return {info, tasks, next_page_token, messages: mail.messages};
}

/** Does it to all dead letters of the filter, page by page. */
function everyOne(name, done, kind, {fleet, queue, prefix}) {
  const request = {fleet, change: kind, filter: {queue, states: ['DEAD'], dead_letters_only: true, id_prefix: prefix}};
  const preview = async () => {
    const {matching} = await call('tasks/change', {...request, preview: true, page: {size: 1}});
    return plural(matching, 'dead task') + ' will be ' + done + '.';
  };
  return action(name, preview, async () => {
    let changed = 0;
    let token = '';
    do {
      const answer = await call('tasks/change', {...request, page: {size: 1000, token}});
      changed += answer.changed;
      token = answer.next_page_token;
    } while (token);
    return plural(changed, 'task') + ' ' + done;
  });
}

function taskActions({id}, fleet) {
  const selection = {fleet, selection: {task_ids: [id]}};
  const outcome = (results, done) => results[0].refusal?.message ?? done;
  return [
    change('Redrive', 'Submit ' + id + ' again as a new task with a full set of attempts.', 'tasks/redrive', selection,
      ({results}) => outcome(results, 'Submitted again as ' + results[0].new_task_id)),
    change('Purge', 'Permanently delete ' + id + '.', 'tasks/purge-dead-tasks', selection, ({results}) => outcome(results, id + ' is deleted')),
  ];
}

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

function view({info, tasks, next_page_token, messages}, query) {
  const {fleet} = query;
  return [
    heading('Dead letters', everyOne('Redrive all', 'submitted again', 'REDRIVE', query), everyOne('Purge all', 'deleted permanently', 'PURGE', query)),
    filter('dead', query, [['queue', 'Queue'], ['prefix', 'ID prefix']]),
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
