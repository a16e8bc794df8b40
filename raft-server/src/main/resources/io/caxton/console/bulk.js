// Previews and applies a change to the tasks that match a filter.
import {call} from './api.js';
import {dialogButton} from './dialog.js';
import {h, link, table} from './dom.js';
import {count, plural} from './format.js';
import {refusal} from './parts.js';

/** @import {Repair, Task, TaskChange} from './types.js' */

const PREVIEW_PAGE_SIZE = 10;
const CHANGE_PAGE_SIZE = 1000;
const REJECTIONS_SHOWN = 100;

/** @param {string} id @param {Repair} repair */
function repairView(id, {entries, truncated, rejection}) {
  if (rejection) return h('div.bad', {}, `Will be rejected. ${rejection}`);
  if (entries.length === 0) return null;
  return [
    table(['entry', 'outcome', 'reason'], entries.map(entry => [
      [entry.key, ' ', h('small.soft', {}, entry.kind + (entry.task_id === id ? '' : ` of ${entry.task_id}`))],
      entry.runs_again ? h('span.state.wait', {}, 'runs again') : h('span.state.soft', {}, 'kept'),
      entry.reason,
    ]), ''),
    truncated ? h('p.soft', {}, `Only the first ${count(entries.length)} entries are shown.`) : null,
  ];
}

/** @param {TaskChange} request @param {string} done such as 'paused' */
export async function previewChange(request, done) {
  const list = h('ul.preview', {});
  const footer = h('div', {});
  /** @param {string} token */
  async function append(token) {
    footer.replaceChildren('Loading …');
    /** @type {{matching: string, tasks: Task[], next_page_token: string}} */
    const page = await call('tasks/change', {...request, preview: true, page: {size: PREVIEW_PAGE_SIZE, token}});
    list.append(...page.tasks.map(({id, repair}) => h('li', {}, h('b', {}, id), repair && repairView(id, repair))));
    const click = () => append(page.next_page_token).catch(error => footer.replaceChildren(refusal(error)));
    footer.replaceChildren(...page.next_page_token
      ? [`The first ${count(list.childElementCount)} are shown. `, h('button.link', {type: 'button', click}, 'Show more')] : []);
    return page.matching;
  }
  const matching = await append('');
  return h('div', {}, h('p', {}, `${plural(matching, 'task is', 'tasks are')} selected to be ${done}.`), list, footer);
}

/** Returns a notice, or a report if any task was rejected. @param {TaskChange} request @param {string} done */
export async function applyChange(request, done) {
  /** @type {{task_id: string, refusal: {message: string}}[]} */
  const rejected = [];
  let changed = 0;
  let token = '';
  do {
    const page = await call('tasks/change', {...request, page: {size: CHANGE_PAGE_SIZE, token}});
    changed += page.changed;
    rejected.push(...page.refused);
    token = page.next_page_token;
  } while (token);
  const summary = `${plural(changed, 'task')} ${done}`;
  if (rejected.length === 0) return summary;
  return h('div', {},
    h('div.why.refusal', {role: 'alert'}, `${summary}, ${count(rejected.length)} rejected`),
    h('ul.preview', {}, rejected.slice(0, REJECTIONS_SHOWN).map(task =>
      h('li', {}, link('task', {fleet: request.fleet, id: task.task_id}, task.task_id), h('div', {}, task.refusal.message)))),
    rejected.length > REJECTIONS_SHOWN ? h('p.soft', {}, `Only the first ${REJECTIONS_SHOWN} are shown.`) : null);
}

/** @param {string} name @param {string} done @param {TaskChange} request @param {string} [explanation] */
export const bulkButton = (name, done, request, explanation) => dialogButton(name, async () => ({
  content: [explanation ? h('p', {}, explanation) : null, await previewChange(request, done)],
  submit: () => applyChange(request, done),
}));
