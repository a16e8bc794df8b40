// Usage: node dbos.mjs PORT POSTGRES_PORT, in a directory that has the database's password file.
import {readFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {createInterface} from 'node:readline';
import {DBOS} from '@dbos-inc/dbos-sdk';
import {runSteps, serve} from './steps.mjs';

const chain = DBOS.registerWorkflow(
  (/** @type {string} */ input) => runSteps(input, (name, step) => DBOS.runStep(step, {name})),
  {name: 'chain'},
);

const password = readFileSync('password', 'utf8');
DBOS.setConfig({
  name: 'bench',
  systemDatabaseUrl: `postgresql://bench:${password}@127.0.0.1:${process.argv[3]}/postgres?sslmode=disable`,
  enableOTLP: false,
  runAdminServer: false,
  logLevel: 'warn',
});
await DBOS.launch();

serve(createServer({noDelay: true}, socket => {
  createInterface(socket).on('line', async input => {
    const result = await chain(input).catch(error => JSON.stringify(String(error)));
    socket.write(`${result}\n`);
  });
}));
