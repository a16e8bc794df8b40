import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { App, Client } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { EMPTY, method } from "../dist/protocol/index.js";
import { Channel } from "../dist/transport/channel.js";
import { errorFor } from "../dist/transport/status.js";
import { listen } from "./listen.js";

test("64 callers run each step once although connections break before responses", async (t) => {
  const server = await testServer(t);
  const { hostname, port } = new URL(`http://${server.address}`);
  let steps = 0;
  let cuts = 0;
  const proxy = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: hostname, port: Number(port), noDelay: true });
    const cut = () => [near.destroy(), far.destroy()];
    for (const socket of [near, far]) socket.on("error", cut).on("close", cut);
    near.pipe(far).on("data", (data: Buffer) => {
      if (steps <= cuts * 100) near.write(data);
      else {
        cuts++;
        cut();
      }
    });
  });
  const app = new App(new Client({ addresses: await listen(proxy), fleet: server.fleet }));
  const f = app.task("f", async (run, n: number) => {
    for (const key of "abc") await run.step(key, () => steps++);
    return n;
  });
  const worker = await app.start();
  t.after(async () => {
    await worker.stop();
    await app.client.close();
    proxy.close();
  });
  await Promise.all(
    Array.from({ length: 64 }, async (_, n) => {
      for (let i = 0; i < 4; i++) assert.equal(await f.call(n), n);
    }),
  );
  assert.equal(steps, 64 * 4 * 3);
  assert(cuts > 3);
});

test("a client reconnects by name while handlers fill the thread pool", async (t) => {
  const server = await testServer(t);
  const address = server.address.replace("127.0.0.1", "localhost");
  const call = async () => {
    const channel = new Channel(address);
    try {
      await channel.unary(method("GetNode").path, EMPTY, 10_000, false);
    } finally {
      channel.close("done");
    }
  };
  await call();
  // Opening a named pipe blocks a thread of the pool until the pipe has a writer.
  const folder = mkdtempSync(join(tmpdir(), "caxton-"));
  const pipe = join(folder, "pipe");
  execFileSync("mkfifo", [pipe]);
  const threads = Number(process.env.UV_THREADPOOL_SIZE ?? 4);
  const jobs = Array.from({ length: threads }, () => open(pipe));
  try {
    await assert.doesNotReject(call);
  } finally {
    const writer = openSync(pipe, "r+");
    for (const job of jobs) await (await job).close();
    closeSync(writer);
    rmSync(folder, { recursive: true });
  }
});

test("only a conclusive error settles a lost response", async (t) => {
  const f = new App((await testServer(t)).client()).remote("f");
  const unary = Reflect.get(Channel.prototype, "unary");
  let failures: string[] = [];
  t.mock.method(
    Channel.prototype,
    "unary",
    function (this: Channel, ...args: Parameters<typeof unary>) {
      return args[0].endsWith("SubmitTasks")
        ? Promise.reject(errorFor(failures.shift() ?? "UNEXPECTED", "injected"))
        : unary.apply(this, args);
    },
  );
  for (const reason of ["INVALID_ARGUMENT", "LIMIT_REACHED", "QUEUE_DRAINING"]) {
    failures = ["", "NOT_LEADER", "OVERLOADED", reason];
    await assert.rejects(f.submit(null), {
      reason,
      mayHaveTakenEffect: reason !== "QUEUE_DRAINING",
    });
  }
});

test("a malformed item fails only its own caller", async (t) => {
  const f = new App((await testServer(t)).client()).remote("f");
  const ids = ["a", "not valid", 7 as unknown as string, "b"];
  const outcomes = ids.map((id) =>
    f.submit(null, { id }).then(
      (handle) => handle.id,
      (error: Error) => error.name,
    ),
  );
  assert.deepEqual(await Promise.all(outcomes), ["a", "InvalidArgument", "InvalidArgument", "b"]);
  assert.throws(() => f.options({ retries: 1 } as object), /unknown option 'retries'/);
});

test("without a server, the error says how to start one", async (t) => {
  const other = createServer((socket) => socket.destroy());
  t.after(() => other.close());
  const f = new App(new Client({ addresses: await listen(other) })).remote("f");
  await assert.rejects(f.call(null), {
    name: "Unavailable",
    message: /caxton dev/,
    mayHaveTakenEffect: false,
  });
});

test("token mistakes are rejected without quoting the token", async () => {
  const token = `caxton_${"s".repeat(43)}`;
  for (const options of [
    { token: "" },
    { token: `Bearer ${token}` },
    { tokenFile: token },
    { token, tokenFile: "file" },
  ])
    assert.throws(
      () => new Client(options),
      ({ message }: Error) => message.includes("token") && !message.includes(token),
    );
  // Closing checks the settings and opens no connection.
  assert.throws(() => new Client({ addresses: "127.0.0.1.invalid", token }).close(), /without TLS/);
  await new Client({ addresses: "localhost,[::1]", token }).close();
  await new Client({ addresses: "node.invalid", token, tls: {} }).close();
});
