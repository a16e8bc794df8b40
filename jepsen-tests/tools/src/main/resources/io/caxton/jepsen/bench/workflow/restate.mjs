// Usage: node restate.mjs PORT
import {createServer} from 'node:http2';
import {createEndpointHandler, RestatePromise, serde, service} from '@restatedev/restate-sdk';
import {askForSignal, runSteps, serve} from './steps.mjs';

/**
 * @param {import('@restatedev/restate-sdk').Context} context
 * @param {string} input
 */
function run(context, input) {
  /** @type {(parameter: string) => RestatePromise<string>} */
  const child = parameter => context.genericCall(
    {service: 'chain', method: 'echo', parameter, inputSerde: serde.json, outputSerde: serde.json});
  return runSteps(
    input,
    (key, step) => context.run(key, step),
    async (kind, _, text, port) => {
      if (kind === 'CHILD') return child(text);
      if (kind === 'SLEEP') return context.sleep(10).then(() => text);
      const {id, promise} = context.awakeable();
      askForSignal(port, id, text);
      return String(await promise);
    },
    texts => RestatePromise.all(texts.map(child)),
  );
}

/** @type {(context: import('@restatedev/restate-sdk').Context, text: string) => Promise<string>} */
const echo = async (_, text) => text;

serve(createServer({maxSessionMemory: 1000}, createEndpointHandler({services: [service({name: 'chain', handlers: {run, echo}})]})));
