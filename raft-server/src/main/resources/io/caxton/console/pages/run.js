// The timeline of a run that handles a message. A task's timeline is on the task's page.
import {heading} from '../parts.js';
import {readRun} from '../run/history.js';
import {runSummary} from '../run/summary.js';
import {timeline} from '../run/timeline.js';

/** @import {Query, Run} from '../types.js' */

/** @param {Query} query */
const load = ({fleet, id}) => readRun(fleet, {run_id: id});

/** @param {Run} run @param {Query} query */
const view = (run, query) => [heading([`Run ${query.id}`]), runSummary(run), timeline(run, query)];

export default {load, view, pausePerLoad: 10};
