// The tree of runs that a task belongs to.
import {call, HERE} from '../api.js';
import {h, link} from '../dom.js';
import {taskState} from '../format.js';
import {canSearch} from '../level.js';

/** @import {Task, TaskPage} from '../types.js' */
/** @typedef {{rootId: string, tasks: Map<string, Task>, truncated: boolean}} Tree */

const DESCENDANTS_SHOWN = 100;

/** Returns null for a task without relatives. @param {string} fleet @param {Task} task @returns {Promise<Tree | null>} */
export async function readTree(fleet, task) {
  if (!canSearch() || !(task.run_id || task.lineage)) return null;
  /** @param {object} filter @returns {Promise<TaskPage>} */
  const list = filter => call('tasks/list', {fleet, read: HERE, filter, page: {size: DESCENDANTS_SHOWN}});
  const rootId = task.lineage?.root_task_id ?? task.id;
  // A child from below feature level 12 has no lineage, and the server rejects it as a root.
  const below = list({root_task_id: rootId}).catch(error => error.reason === 'INVALID_ARGUMENT' ? null : Promise.reject(error));
  const [root, descendants] = await Promise.all([task.lineage && list({task_id: rootId}), below]);
  if (!descendants?.tasks.length) return null;
  const tasks = new Map([...root?.tasks ?? [], ...descendants.tasks, task].map(member => [member.id, member]));
  return {rootId, tasks, truncated: descendants.next_page_token !== ''};
}

/** @param {string} fleet @param {string} currentId @param {Tree} tree */
export function runTree(fleet, currentId, {rootId, tasks, truncated}) {
  const descendants = [...tasks.values()].filter(task => task.id !== rootId);
  /** @param {Task} task */
  const parentOf = task => task.lineage?.parent_task_id ?? rootId;
  /** A parent that has expired or is beyond the limit begins a branch of its own. */
  const tops = new Set([rootId, ...descendants.map(parentOf).filter(id => !tasks.has(id))]);
  /** @param {string} id @returns {HTMLElement} */
  function branch(id) {
    const task = tasks.get(id);
    const children = descendants.filter(child => parentOf(child) === id);
    return h('li', {}, id === currentId ? h('b', {'aria-current': 'true'}, id) : link('task', {fleet, id}, id), ' ',
      task && [taskState(task), ' '], h('span.soft', {}, task?.queue ?? (truncated ? 'not loaded' : 'no longer stored')),
      children.length > 0 ? h('ul', {}, children.map(child => branch(child.id))) : null);
  }
  return h('section.tree', {}, h('h2', {}, 'Run tree'), h('ul', {}, [...tops].map(branch)),
    h('p.soft', {}, truncated ? `Only the first ${DESCENDANTS_SHOWN} descendants are shown. ` : null,
      link('tasks', {fleet, root: rootId, state: 'ALL'}, 'List all descendants')));
}
