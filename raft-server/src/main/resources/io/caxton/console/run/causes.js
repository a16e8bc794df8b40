// Groups failed tasks by their queue and last failure.
import {call, HERE} from '../api.js';
import {h, link} from '../dom.js';
import {canSearch} from '../level.js';

/** @import {Task, TaskPage} from '../types.js' */

const TASKS_COUNTED = 200;
const CAUSES_SHOWN = 10;

/** @param {string} fleet @param {object} filter selects only dead tasks @returns {Promise<TaskPage> | null} */
export const readFailures = (fleet, filter) => canSearch()
  ? call('tasks/list', {fleet, read: HERE, filter, newest_first: true, page: {size: TASKS_COUNTED}}) : null;

/** @param {Task} task */
function causeOf({failures}) {
  const last = failures.at(-1);
  return last?.message.split('\n')[0] || last?.cause.replaceAll('_', ' ') || 'no recorded failure';
}

/** @param {string} fleet @param {TaskPage | null} page */
export function failureCauses(fleet, page) {
  if (!page?.tasks.length) return null;
  /** @type {Map<string, Task[]>} */
  const groups = new Map();
  for (const task of page.tasks) {
    // Words with digits are usually IDs. Three digits alone may be an HTTP status.
    const key = task.queue + ' ' + causeOf(task).replace(/[\w-]+/g, word => /\d/.test(word) && !/^[45]\d\d$/.test(word) ? '#' : word);
    groups.set(key, [...groups.get(key) ?? [], task]);
  }
  const largest = [...groups.values()].sort((a, b) => b.length - a.length).slice(0, CAUSES_SHOWN);
  return h('section.causes', {}, h('h2', {}, 'Failures by cause'),
    h('ul.preview', {}, largest.map(({length, 0: newest}) => h('li', {},
      h('b', {}, `${length} in ${newest.queue}`), length > 1 ? ', such as ' : ': ', link('task', {fleet, id: newest.id}, causeOf(newest))))),
    page.next_page_token ? h('p.soft', {}, `Only the newest ${page.tasks.length} failed tasks are counted.`) : null,
    groups.size > CAUSES_SHOWN ? h('p.soft', {}, `The ${CAUSES_SHOWN} most frequent of ${groups.size} causes are shown.`) : null);
}
