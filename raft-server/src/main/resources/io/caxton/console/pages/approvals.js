import {call, HERE} from '../api.js';
import {dialogButton} from '../dialog.js';
import {h, table} from '../dom.js';
import {ago} from '../format.js';
import {filter, heading, pages} from '../parts.js';
import {addressee, answerButton, answerSummary, askerLink, isOpen, questionDetails} from '../question.js';

/** @import {Query, Question} from '../types.js' */

/** @param {Query} query */
const load = ({fleet, to, show, token}) =>
  call('questions/list', {fleet, to, all: show === 'all', read: HERE, page: {size: 50, token}});

/** @param {string} fleet @param {Question} question */
function row(fleet, question) {
  const open = isOpen(question);
  return [
    askerLink(fleet, question) ?? question.id,
    [h('div.clamped', {}, question.asked.text), h('code.clamped.soft', {}, question.asked.permits)],
    addressee(question),
    open ? h('span.state.wait', {}, 'open') : h('div.clamped', {}, answerSummary(question)),
    ago(question.asked_wall_millis),
    open ? answerButton(fleet, question.id) : dialogButton('Details', () => ({content: [questionDetails(question)]}), 'viewer'),
  ];
}

/** @param {{questions: Question[], next_page_token: string}} response @param {Query} query */
function view({questions, next_page_token}, query) {
  return [
    heading(['Approvals and questions']),
    filter('approvals', query, [['to', 'Addressed to'], ['show', 'Show', ['', 'all'], 'open']]),
    table(['run or ID', 'question', 'addressed to', 'state', '#age', ''], questions.map(question => row(query.fleet, question)),
      'No questions found. A question appears here when an agent asks a person for approval or information.'),
    pages('approvals', query, next_page_token),
  ];
}

export default {load, view, pausePerLoad: 10};
