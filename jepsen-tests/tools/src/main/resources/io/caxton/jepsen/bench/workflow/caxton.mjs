// Usage: node caxton.mjs ADDRESS... It reads the same lines as CaxtonWorkerProcess.java.
import {createInterface} from 'node:readline';
import {App, Client} from 'caxton-sdk';
import {runSteps} from './steps.mjs';

/** @type {(() => Promise<void>)[]} */
const stops = [];
console.log('worker ready');
for await (const line of createInterface(process.stdin)) {
  await Promise.all(stops.splice(0).map(stop => stop()));
  const [queue, api, connections, concurrency] = line.split(' ');
  for (let i = 0; i < Number(connections); i++) {
    const app = new App(new Client({addresses: process.argv.slice(2)}));
    app.task(queue, (run, /** @type {string} */ input) =>
      runSteps(input, (key, step) => api === 'STEP' ? run.step(key, step) : run.effect(key, step)));
    const worker = await app.start({concurrency: Number(concurrency)});
    stops.push(() => worker.stop().then(() => app.client.close()));
  }
  console.log(`ready ${line}`);
}
process.exit();
