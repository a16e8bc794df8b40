import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { App, Client } from "caxton-sdk";
import { freeAddress } from "./listen.js";
import { until } from "./until.js";

const PROGRAM = `
  import { App } from "caxton-sdk";
  const app = new App();
  const answered = new Promise((resolve) => process.once("SIGUSR2", () => resolve("paid")));
  const pay = () => (console.error("call made"), answered);
  app.task("f", (run) => Promise.all([run.step("s", pay), run.effect("e", pay, { holdFor: "ops" })]));
  await app.serve({ lease: "3s", grace: "1s" });`;

test("a worker starts, keeps its results and stops during outages", async (t) => {
  const addresses = await freeAddress();
  const folder = mkdtempSync(`${tmpdir()}/caxton-outage-`);
  let server: ChildProcess | undefined;
  const start = () => {
    const options = ["dev", "--json", `--dir=${folder}`, `--port=${addresses.split(":")[1]}`];
    server = spawn(process.env.CAXTON_COMMAND!, options, { detached: true });
    return once(server.stdout!, "data");
  };
  const kill = async () => {
    if (!server || server.signalCode || server.exitCode !== null) return;
    process.kill(-server.pid!, "SIGKILL");
    await once(server, "exit");
  };
  const env = { ...process.env, CAXTON_ADDRESSES: addresses };
  const worker = spawn(process.execPath, ["--input-type=module", "-e", PROGRAM], { env });
  t.after(async () => {
    worker.kill("SIGKILL");
    await kill();
    rmSync(folder, { recursive: true, maxRetries: 5 });
  });
  let log = "";
  worker.stderr.on("data", (data) => (log += String(data)));
  const calls = () => log.match(/call made/g)?.length;

  await until(() => log.includes("waiting for the cluster"));
  await start();
  const handle = await new App(new Client({ addresses })).remote("f").submit(null);
  await until(() => calls() === 2);

  await kill();
  await until(() => log.includes("registering again"));
  worker.kill("SIGUSR2");
  await start();
  assert.deepEqual([await handle.result({ timeout: "1m" }), calls()], [["paid", "paid"], 2]);

  await kill();
  worker.kill("SIGTERM");
  assert.deepEqual(await once(worker, "exit", { signal: AbortSignal.timeout(10_000) }), [0, null]);
});
