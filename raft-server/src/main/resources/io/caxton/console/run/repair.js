// The buttons that pause, resume and redrive tasks.
import {change} from '../ask.js';
import {applyChange, bulkButton, previewChange} from '../bulk.js';
import {dialogButton, rejection} from '../dialog.js';
import {h} from '../dom.js';
import {field, input} from '../fields.js';
import {canRepair} from '../level.js';
import {refusal} from '../parts.js';

/** @import {Task} from '../types.js' */

/** @param {string} name @param {string} fleet @param {object} filter */
export const pauseButton = (name, fleet, filter) => bulkButton(name, 'paused', {fleet, filter, change: 'PAUSE'},
  'Calls in progress finish first. A paused run accepts signals and does not time out. Its children continue.');

/** @param {string} name @param {string} fleet @param {object} filter */
export function resumeButton(name, fleet, filter) {
  /** @param {string} keys */
  const request = keys => ({fleet, filter, change: 'RESUME', retry_keys: keys.split(/[\s,]+/).filter(Boolean)});
  return dialogButton(name, async () => {
    const preview = h('div', {'aria-live': 'polite'}, await previewChange(request(''), 'resumed'));
    const retry = /** @type {HTMLInputElement} */ (input('retry', {placeholder: 'pay, item-*'}));
    /** The keys of the preview on display. @type {string | null} */
    let previewed = '';
    const update = async () => {
      const keys = retry.value;
      retry.form?.querySelector('.status')?.replaceChildren();
      try {
        preview.replaceChildren(await previewChange(request(keys), 'resumed'));
        previewed = keys;
      } catch (error) {
        preview.replaceChildren(refusal(error));
        previewed = null;
      }
    };
    return {
      content: [
        h('p', {}, 'A resumed run keeps its ID and its idempotency keys. Its failed descendants are resumed with it.'),
        preview,
        field('Kept failures to retry anyway (optional, the same as --retry)', retry),
        h('button.link', {type: 'button', click: update}, 'Update preview'),
      ],
      submit: async values => {
        if (values.retry !== previewed) throw rejection('Click “Update preview” to check what runs again with these keys.');
        return applyChange(request(values.retry), 'resumed');
      },
    };
  });
}

export const redriveExplanation = () => canRepair()
  ? 'A durable run is resumed under its own ID. Any other task is submitted again with a new ID.'
  : 'A redriven task is submitted again with a new ID.';

/** Resumes a dead run, or redrives any other dead letter. @param {string} fleet @param {Task} task */
export function retryButton(fleet, {id, run_id, parent_run_id}) {
  if (canRepair() && (run_id || parent_run_id)) return resumeButton('Resume', fleet, {task_id: id});
  return change('Redrive', `Give ${id} a full set of attempts. ${redriveExplanation()}`, 'tasks/redrive',
    {fleet, selection: {task_ids: [id]}}, ({results: [result]}) => {
      if (result.refusal) throw rejection(result.refusal.message);
      return result.new_task_id === id ? `${id} is resumed` : `Submitted again as ${result.new_task_id}`;
    });
}
