// Usage: node caxton.mjs ADDRESS... It reads the same lines as CaxtonWorkerProcess.java.
import {createInterface} from 'node:readline';
import {App, Client} from 'caxton-sdk';
import {askForSignal, runSteps} from './steps.mjs';

/** @type {(() => Promise<void>)[]} */
const stops = [];
console.log('worker ready');
for await (const line of createInterface(process.stdin)) {
  await Promise.all(stops.splice(0).map(stop => stop()));
  const [queue, api, connections, concurrency] = line.split(' ');
  for (let i = 0; i < Number(connections); i++) {
    const app = new App(new Client({addresses: process.argv.slice(2)}));
    const echo = app.task(`${queue}-echo`, async (_, /** @type {string} */ text) => text);
    app.task(queue, (run, /** @type {string} */ input) => runSteps(
      input,
      (key, step) => api === 'STEP' ? run.step(key, step) : run.effect(key, step),
      async (kind, key, text, port) => {
        if (kind === 'CHILD') return run.call(key, echo, text);
        if (kind === 'SLEEP') return run.sleep(key, 10).then(() => text);
        askForSignal(port, run.id, text);
        return String(await run.signal(key, {name: 'reply'}));
      },
      texts => Promise.all(texts.map(text => run.call(`child-${text}`, echo, text))),
    ));
    const worker = await app.start({concurrency: Number(concurrency)});
    stops.push(() => worker.stop().then(() => app.client.close()));
  }
  console.log(`ready ${line}`);
}
process.exit();
