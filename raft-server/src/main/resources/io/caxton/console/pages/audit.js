import {call, HERE} from '../api.js';
import {h, table} from '../dom.js';
import {labels, time} from '../format.js';
import {identity} from '../identity.js';
import {filter, heading, pages} from '../parts.js';

/** @import {AuditEntry, Query} from '../types.js' */

/** An operator sees the whole cluster until a fleet is chosen. @param {Query} query */
const showsCluster = ({fleet, scope}) => (identity?.operator ?? true) && (scope === 'cluster' || !fleet);

/** A filter can leave a page empty although later pages have entries. @param {Query} query */
async function load(query) {
  const {fleet, action, target} = query;
  const request = {fleet, identity: query.identity, action, target, all_fleets: showsCluster(query), read: HERE};
  for (let token = query.token; ;) {
    const response = await call('access/list-audit-entries', {...request, page: {size: 50, token}});
    token = response.next_page_token;
    if (response.entries.length > 0 || !token) return response;
  }
}

/** @param {AuditEntry} entry */
const row = entry => [
  time(entry.wall_millis),
  entry.identity || h('span.soft', {}, 'anonymous'),
  [entry.action, ' ', entry.error === 'ERROR_REASON_UNSPECIFIED' ? null : h('span.state.bad', {}, entry.error)],
  entry.fleet,
  entry.target,
  labels(entry.details),
];

/** @param {{entries: AuditEntry[], next_page_token: string, recording: boolean}} response @param {Query} query */
function view({entries, next_page_token, recording}, query) {
  /** @type {Parameters<typeof filter>[2]} */
  const fields = [['identity', 'Identity'], ['action', 'Action'], ['target', 'Target']];
  if (identity?.operator && query.fleet) fields.push(['scope', 'Scope', ['', 'cluster'], 'this fleet']);
  return [
    heading([showsCluster(query) ? 'Audit log of the cluster' : 'Audit log']),
    recording ? null : h('p.soft', {}, 'Access control is off, so anonymous actions are not recorded.'),
    filter('audit', query, fields),
    table(['time', 'identity', 'action', 'fleet', 'target', 'details'], entries.map(row),
      'No entries found. Approvals and administrative or destructive actions appear here.'),
    pages('audit', query, next_page_token),
  ];
}

export default {load, view};
