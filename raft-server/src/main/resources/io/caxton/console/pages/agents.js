import {call, HERE} from '../api.js';
import {h, link, table} from '../dom.js';
import {ago, labels, state} from '../format.js';
import {filter, heading, pages} from '../parts.js';

const STATES = ['', 'RUNNING', 'RECOVERING', 'DRAINING', 'STOPPED', 'LOST', 'QUARANTINED'];
const WHY = {
  RUNNING: 'Renewing its lease',
  LOST: 'Lease expired: the agent crashed or cannot reach the cluster',
  QUARANTINED: 'Crashed repeatedly while replaying the same event',
  RECOVERING: 'Rebuilding its state',
  DRAINING: 'Finishing its current work before it stops',
  STOPPED: 'Shut down cleanly',
};

const load = ({fleet, state, capability, token}) => call('agents/list',
  {fleet, read: HERE, states: state ? [state] : [], capability, page: {size: 100, token}});

function view({agents, next_page_token}, query) {
  const {fleet} = query;
  return [
    heading('Agents'),
    filter('agents', query, [['state', 'State', STATES], ['capability', 'Capability']]),
    table(['agent', 'state', 'details', 'capabilities', 'labels', 'process', '#age'], agents.map(agent => [
      link('agent', {fleet, id: agent.id}, agent.id), state('AGENT_STATE', agent.state), WHY[agent.state.slice(12)] ?? '',
      agent.capabilities.map(c => h('span.label', {}, c.name + (c.version && ':' + c.version))), labels(agent.labels), agent.instance,
      ago(Number(agent.ended_wall_millis) || agent.registered_wall_millis)]), 'No agents found.'),
    pages('agents', query, next_page_token),
  ];
}

export default {load, view};
