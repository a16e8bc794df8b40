import {call, HERE} from '../api.js';
import {h, link, table} from '../dom.js';
import {clock, count, duration, state, wall} from '../format.js';
import {heading, pages} from '../parts.js';
import {recovered} from './agent.js';

const SHOWN_MAX = 20;
const PHASES = ['discovery', 'election', 'reconciliation', 'redistribution', 'resumption'];
const TROUBLED = ['RECOVERING', 'QUARANTINED', 'LOST'];

async function load({fleet, token}) {
  const list = states => call('agents/list', {fleet, read: HERE, states, page: {size: SHOWN_MAX, token: states === TROUBLED ? '' : token}});
  const [troubled, others] = await Promise.all([list(TROUBLED), list(['RUNNING', 'DRAINING'])]);
  const explained = await Promise.all([...troubled.agents, ...others.agents].map(async agent =>
    ({agent, ...await call('recoveries/explain', {fleet, agent_id: agent.id, read: HERE})})));
  const rows = explained.filter(({agent, last}) => Number(last?.took_millis) > 0 || TROUBLED.includes(agent.state.slice(12)))
    .map(({agent, last, remarks}) => ({id: agent.id, state: agent.state, last, remark: last?.quarantine || remarks.at(-1)}));
  // A cluster in the middle of an upgrade has none.
  const {incidents} = await call('incidents/list', {read: HERE}).catch(() => ({incidents: []}));
  return {info: others.info, incidents: incidents.slice(0, SHOWN_MAX), rows, next: others.next_page_token};
}

function verdict(row) {
  return row.open ? 'in progress' : [(row.missed ? 'missed ' : 'within ') + duration(row.objective_millis), row.drill && 'drill', row.remark]
    .filter(Boolean).join('; ');
}

function view({info, incidents, rows, next}, query) {
  const {fleet} = query;
  return [
    heading('Recoveries'),
    table(['agent', 'state', 'details', 'last recovery', 'when', '#recovered'], rows.map(({id, state: is, last, remark}) => [
      link('agent', {fleet, id}, id), state('AGENT_STATE', is), remark,
      recovered(last, true) ?? h('span.soft', {}, 'never'), last && Number(last.committed_tick) > 0 ? clock(wall(info, last.committed_tick)) : '',
      count(last?.recovered_total)]), 'No agent recoveries found.'),
    pages('recoveries', query, next),
    h('h2', {}, 'Cluster incidents'),
    table(['when', 'incident', ...PHASES.map(phase => '#' + phase), 'objective'], incidents.map(row => [
      clock(row.began_wall_millis), row.kind.replace('INCIDENT_KIND_', '').replace('_', ' ').toLowerCase() + ' ' + row.subject,
      ...PHASES.map(phase => duration(row.phases?.[phase + '_millis'] ?? 0)), verdict(row)]), 'No incidents recorded.'),
  ];
}

export default {load, view};
