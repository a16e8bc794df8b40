import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { test } from "node:test";
import { App } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { until } from "./until.js";

test("agent and task leases outlast a blocked event loop", async (t) => {
  const app = new App();
  let calls = 0;
  const f = app.task("f", { attempts: 1 }, () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4500);
    return ++calls;
  });
  const server = await testServer(t);
  await server.http("tasks/put-queue", { queue: { name: "f", lease_millis: 1500 } });
  await server.serve(app, { lease: 2000 });
  assert.equal(await f.call(), 1);
});

test("a timeout aborts a hanging handler and frees its slot", async (t) => {
  const app = new App();
  let signal: AbortSignal | undefined;
  const f = app.task("f", { concurrency: 1, attempts: 1 }, (run, hang: boolean) => {
    signal ??= run.abortSignal;
    return hang ? new Promise<string>(() => {}) : "done";
  });
  await (await testServer(t)).serve(app);
  await assert.rejects(f.options({ attemptTimeout: 500 }).call(true), { name: "RunFailed" });
  await until(() => signal?.aborted);
  assert.equal(await f.call(false), "done");
});

test("stopping hands an unfinished run to the next worker without using an attempt", async (t) => {
  const app = new App();
  let calls = 0;
  const f = app.task("f", { attempts: 1 }, async (run) => {
    if (!calls++) await once(run.abortSignal, "abort");
    return calls;
  });
  const server = await testServer(t);
  const worker = await server.serve(app, { grace: 0 });
  const handle = await f.submit();
  await until(() => calls);
  await worker.stop();
  await assert.rejects(handle.result({ timeout: 0 }), { name: "TimeoutError" });
  await server.serve(app);
  assert.equal(await handle.result(), 2);
});

test("SIGTERM lets a running handler finish, and the process exits", async (t) => {
  const program = `
    import { App } from "caxton-sdk";
    const app = new App();
    app.task("f", async (run) => {
      await new Promise((resolve) => process.once("SIGTERM", resolve).kill(process.pid));
      return run.step("last", () => "drained");
    });
    await app.serve();`;
  const server = await testServer(t);
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], {
    env: { ...process.env, ...server.env },
    stdio: ["ignore", "ignore", "inherit"],
  });
  t.after(() => child.kill("SIGKILL"));
  const result = new App(server.client()).remote("f").call(null);
  assert.deepEqual(await Promise.all([result, once(child, "exit")]), ["drained", [0, null]]);
});

test("a worker without its package's files names the remedy", async (t) => {
  const folder = mkdtempSync(resolve("build/bundle-"));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync("dist", folder, { recursive: true, filter: (path) => !/lease-thread|\.ts$/.test(path) });
  const bundled = (await import(`${folder}/index.js`)) as typeof import("caxton-sdk");
  const app = new bundled.App(new bundled.Client({ addresses: (await testServer(t)).address }));
  app.task("f", () => {});
  await assert.rejects(app.start(), /Mark caxton-sdk as external/);
});

test("tenants take turns, and the worker keeps their limit", async (t) => {
  const app = new App();
  const served: string[] = [];
  const f = app.task("f", { concurrency: 1 }, (run) => served.push(run.fairnessKey));
  const server = await testServer(t);
  await server.http("tasks/put-queue", { queue: { name: "f", running_max_per_key: 2 } });
  const remote = new App(server.client()).remote(f.name);
  for (const fairnessKey of "aaab") await remote.options({ fairnessKey }).submit(null);
  await server.serve(app);
  await until(() => served.length === 4);
  assert.equal(served.join(""), "abaa");
  const queue = await server.http("tasks/get-queue", { name: "f" });
  assert.match(JSON.stringify(queue), /"running_max_per_key":2/);
});

test("runs behind a lock do not keep its holder from a slot", async (t) => {
  const app = new App();
  let lock: Promise<unknown> = Promise.resolve();
  const f = app.task("f", { concurrency: 2 }, (run, n: number) => {
    const held = lock.then(() => run.sleep("pause", 50));
    lock = held.catch(() => undefined);
    return held.then(() => n);
  });
  await (await testServer(t)).serve(app);
  const inputs = [0, 1, 2, 3, 4, 5];
  assert.deepEqual(await Promise.all(inputs.map((n) => f.call(n, { timeout: "30s" }))), inputs);
});
