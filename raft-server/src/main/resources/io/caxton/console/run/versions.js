// Shows the versions of a queue's workers, and moves runs between them.
import {call, HERE} from '../api.js';
import {applyChange, previewChange} from '../bulk.js';
import {dialogButton} from '../dialog.js';
import {h, link, table} from '../dom.js';
import {field, select} from '../fields.js';
import {count, plural} from '../format.js';

/** @import {Int64} from '../types.js' */
/** @typedef {{name: string, workers: number, current: boolean, unfinished_runs: Int64, dead_runs: Int64}} Version */

/** @param {Version} version */
export const isStranded = version => version.workers === 0 && Number(version.unfinished_runs) > 0;

/** @param {Version} version */
const hasRuns = version => Number(version.unfinished_runs) + Number(version.dead_runs) > 0;

/** @param {string} name @param {string} fleet @param {{queue: string, version: string, task_id?: string}} filter */
export function moveButton(name, fleet, filter) {
  /** @param {string} version */
  const request = version => ({fleet, filter, change: 'MOVE', version});
  return dialogButton(name, async () => {
    /** @type {{queue: {versions: Version[]}}} */
    const {queue} = await call('queues/get', {fleet, name: filter.queue, read: HERE});
    const targets = queue.versions.filter(version => version.name && version.name !== filter.version).reverse();
    if (targets.length === 0) return {content: ['This queue has no other version. Start a worker with another version first.']};
    const initial = (targets.find(version => version.workers > 0) ?? targets[0]).name;
    return {
      content: [
        h('p', {}, 'A run uses the other version the next time a worker takes it. That code must be able to replay its history.'),
        field(`Move from ${filter.version} to`,
          select('version', targets.map(version => [version.name, `${version.name} (${plural(version.workers, 'worker')})`]), initial)),
        await previewChange(request(initial), 'moved'),
      ],
      submit: ({version}) => applyChange(request(version), `moved to ${version}`),
    };
  });
}

/** @param {Version} version */
function status(version) {
  if (version.workers === 0) return h(isStranded(version) ? 'span.state.bad' : 'span.state.soft', {}, 'no workers');
  if (version.current) return h('span.state.good', {}, 'takes new runs');
  if (!version.name) return '';
  return hasRuns(version) ? h('span.state.wait', {}, 'still has runs') : h('span.state.soft', {}, 'no runs left');
}

/** @param {string} fleet @param {{name: string, versions?: Version[]}} queue */
export function versionsSection(fleet, {name: queue, versions = []}) {
  if (!versions.some(version => version.name)) return null;
  return h('section.versions', {}, h('h2', {}, 'Versions'),
    table(['version', 'state', '#workers', '#unfinished runs', '#dead runs', ''], versions.toReversed().map(version => {
      const filter = {queue, version: version.name};
      return [
        version.name || h('span.soft', {}, 'no version'),
        status(version),
        count(version.workers),
        version.name && link('tasks', {fleet, ...filter}, count(version.unfinished_runs)),
        version.name && link('tasks', {fleet, ...filter, state: 'DEAD'}, count(version.dead_runs)),
        version.name && hasRuns(version) ? moveButton('Move runs', fleet, filter) : null,
      ];
    }), ''));
}
