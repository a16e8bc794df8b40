// The dialog that previews and starts a fork.
import {call} from '../api.js';
import {dialogButton} from '../dialog.js';
import {address, facts, h} from '../dom.js';
import {field, input, payloadField, payloadText, select} from '../fields.js';
import {count, plural} from '../format.js';
import {refusal} from '../parts.js';
import {kindOf, readAllEntries} from './history.js';

/** @import {Entry, Run} from '../types.js' */

const KEYS_SHOWN = 20;

/** @param {Entry[]} entries */
function keyList(entries) {
  if (entries.length === 0) return 'none';
  const keys = entries.map(entry => entry.key);
  const rest = keys.slice(KEYS_SHOWN);
  return [
    keys.slice(0, KEYS_SHOWN).join(', '),
    rest.length > 0 ? h('details', {}, h('summary', {}, `${count(rest.length)} more`), rest.join(', ')) : null,
  ];
}

/** @param {Entry[]} entries */
function previewView(entries) {
  const repeated = entries.filter(entry => !entry.reused);
  const effects = repeated.filter(entry => kindOf(entry) === 'effect');
  const warning = `${plural(effects.length, 'external call')} may take effect a second time: `;
  return h('div', {},
    effects.length > 0 ? h('div.why.warning', {}, h('b', {}, warning), keyList(effects)) : null,
    facts([['Reused', keyList(entries.filter(entry => entry.reused))], ['Runs again', keyList(repeated)]]));
}

/** @param {Run} run of a task that has ended @param {string} fromKey the initial choice */
export function forkButton({fleet, task, entries}, fromKey) {
  /** @param {string} from_key @returns {Promise<{entries: Entry[], needs_payload: boolean}>} */
  const readPreview = from_key => readAllEntries('runs/preview-fork', {fleet, task_id: task?.id, from_key});
  return dialogButton('Fork', async () => {
    const initial = await readPreview(fromKey);
    const preview = h('div', {'aria-live': 'polite'}, previewView(initial.entries));
    const keys = entries.filter(entry => kindOf(entry) !== 'buffered signal').map(entry => [entry.key, entry.key]);
    const from = select('from', [['', 'The beginning'], ...keys], fromKey);
    from.addEventListener('change', async () => {
      const chosen = from.value;
      from.setCustomValidity('The preview has not loaded yet.');
      preview.replaceChildren('Loading the preview …');
      try {
        const response = await readPreview(chosen);
        if (from.value !== chosen) return;
        preview.replaceChildren(previewView(response.entries));
        from.setCustomValidity('');
      } catch (error) {
        if (from.value === chosen) preview.replaceChildren(refusal(error));
      }
    });
    return {
      content: [
        h('p', {}, `Start a new run that reuses earlier results of ${task?.id}. Its external calls get new idempotency keys.`),
        field('Run again from', from),
        preview,
        initial.needs_payload
          ? payloadField('Input (required, because the original input was not kept)', {required: true})
          : payloadField('Input (leave empty to keep the original)'),
        field('ID of the new task (optional)', input('task')),
      ],
      submit: async (values, key) => {
        const {task_id, created} = await call('runs/fork', {
          fleet,
          task_id: task?.id,
          from_key: values.from,
          new_task_id: values.task,
          payload_text: payloadText(values) || undefined,
        }, key);
        location.hash = address('task', {fleet, id: task_id});
        return created ? `Forked as ${task_id}` : `The fork ${task_id} already exists`;
      },
    };
  });
}
