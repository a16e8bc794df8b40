// Usage: node restate.mjs PORT
import {createServer} from 'node:http2';
import {createEndpointHandler, service} from '@restatedev/restate-sdk';
import {runSteps, serve} from './steps.mjs';

/**
 * @param {import('@restatedev/restate-sdk').Context} context
 * @param {string} input
 */
function run(context, input) {
  return runSteps(input, (key, step) => context.run(key, step));
}

serve(createServer(createEndpointHandler({services: [service({name: 'chain', handlers: {run}})]})));
