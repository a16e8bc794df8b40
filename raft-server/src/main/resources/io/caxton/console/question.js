// Displays and answers questions, which include approvals.
import {call, HERE} from './api.js';
import {dialogButton} from './dialog.js';
import {facts, h, link} from './dom.js';
import {author, authorField, field, input, radio, select, textarea} from './fields.js';
import {labels, time} from './format.js';
import {identity, mayAnswer} from './identity.js';
import {textBlock} from './payload.js';

/** @import {FormField, Question} from './types.js' */

/** Keeps the names of a question's own fields apart from the dialog's. */
const FIELD_PREFIX = 'form:';

/** @param {Question} question */
export const isOpen = question => question.state === 'QUESTION_STATE_OPEN';

/** @param {Question} question */
export const addressee = question => question.debtor || question.asked.approvers.join(', ') || 'anyone';

/** Links to the timeline of the run that asked, if there is one. @param {string} fleet @param {Question} question */
export function askerLink(fleet, {subject, run_id}) {
  if (!subject) return null;
  const isMessage = subject.includes('#');
  return isMessage ? link('run', {fleet, id: run_id}, subject) : link('task', {fleet, id: subject}, subject);
}

/** @param {Question} question */
export function answerSummary({state, answer, answered_by, authenticated}) {
  if (state === 'QUESTION_STATE_EXPIRED') return answer ? `Expired with the default answer “${answer}”` : 'Expired';
  if (state === 'QUESTION_STATE_WITHDRAWN') return 'Withdrawn';
  return 'Answered' + (answer && ` “${answer}”`) + (answered_by && ` by ${answered_by}` + (identity && !authenticated ? ' (not verified)' : ''));
}

/** @param {Question} question */
export function questionDetails(question) {
  const {text, permits, within_millis} = question.asked;
  const deadline = Number(within_millis) && Number(question.asked_wall_millis) + Number(within_millis);
  return h('div', {},
    h('p.question', {}, text),
    permits ? [h('h3', {}, 'The call that an approval permits'), textBlock(permits)] : null,
    facts([
      ['Addressed to', addressee(question)],
      ['Approvers', question.asked.approvers.join(', ')],
      ['Asked by', question.asked_by],
      ['Deadline', time(deadline)],
      ['Outcome', !isOpen(question) && answerSummary(question)],
      ['Name given (not verified)', question.claimed_by],
      ['Values', question.values.length > 0 && labels(question.values)],
      ['Note', question.note],
    ]));
}

/** @param {FormField} formField */
function formControl({name, type, may_be_missing}) {
  const control = type === 'FORM_TYPE_BOOLEAN'
    ? select(FIELD_PREFIX + name, [['', ''], ['true', 'Yes'], ['false', 'No']])
    : input(FIELD_PREFIX + name, type === 'FORM_TYPE_NUMBER' ? {type: 'number', step: 'any'} : {});
  control.toggleAttribute('required', !may_be_missing);
  return field(may_be_missing ? `${name} (optional)` : name, control);
}

/** @param {string} fleet @param {string} id */
export function answerButton(fleet, id) {
  return dialogButton(mayAnswer(fleet) ? 'Answer' : 'Details', async () => {
    /** @type {{question: Question}} */
    const {question} = await call('questions/get', {fleet, question_id: id, read: HERE});
    if (!isOpen(question) || !mayAnswer(fleet)) return {content: [questionDetails(question)]};
    const {choices, form} = question.asked;
    return {
      content: [
        questionDetails(question),
        choices.length > 0
          ? h('fieldset', {}, h('legend', {}, 'Your answer is final'), choices.map(choice => radio('answer', choice, choice)))
          : field('Your answer is final', textarea('answer', {required: form.length === 0})),
        ...form.map(formControl),
        field('Note (optional)', input('note')),
        authorField(),
      ],
      submit: async (values, key) => {
        await call('questions/answer', {
          fleet,
          question_id: id,
          answer: values.answer,
          values: form.map(({name}) => ({key: name, value: values[FIELD_PREFIX + name]})).filter(({value}) => value),
          note: values.note,
          by: author(values),
          permits_sha256: question.permits_sha256,
        }, key);
        return `${id} is answered`;
      },
    };
  }, 'viewer');
}
