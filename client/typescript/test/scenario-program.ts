// The scenarios with the TypeScript SDK. client/python/tests/scenarios/README.md describes the protocol.

import { appendFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";

import { App, SignalTimeout, StepFailed, type Run, type Schema } from "caxton-sdk";
import { z } from "zod";

// Unlike the built-in JSON functions, these preserve 64-bit integers.
import { readJson, writeJson } from "../dist/json.js";

interface Request {
  op: "submit" | "result" | "signal" | "cancel";
  function: string;
  id: string;
  input?: unknown;
  timeout?: number;
  attempt_timeout?: number;
  total_timeout?: number;
}

const ERRORS: Record<string, string> = {
  RunFailed: "failed",
  RunCancelled: "cancelled",
  TimeoutError: "timeout",
  PayloadError: "payload",
};

const Job = z.strictObject({ folder: z.string() });
const Sizes = z.strictObject({ step: z.int(), result: z.int() });
const Parcel = z.strictObject({
  text: z.string(),
  data: z.base64(),
  sent: z.coerce.date(),
  transit: z.iso.duration(),
  note: z.string().nullable(),
  weights: z.record(z.string(), z.number()),
  payments: z.array(
    z.discriminatedUnion("type", [
      z.object({ type: z.literal("Card"), number: z.string() }),
      z.object({ type: z.literal("Cash"), cents: z.int().or(z.bigint()) }),
    ]),
  ),
});

const [lease, ...served] = process.argv.slice(2);
const app = new App();

function define<In>(name: string, input: Schema<In>, handler: (run: Run, input: In) => unknown) {
  if (served.includes(name)) app.task(name, { input }, handler);
}

async function visit(job: z.infer<typeof Job>, point: string, detail = ""): Promise<number> {
  appendFileSync(join(job.folder, point), `${process.pid} ${detail}\n`);
  while (existsSync(join(job.folder, `${point}.hold`))) await setTimeout(50);
  return process.pid;
}

define("order", Job, async (run, job) => {
  try {
    await visit(job, "start");
    const load = await run.step("load", () => visit(job, "load"));
    await visit(job, "loaded");
    const pay = await run.effect("pay", (call) => visit(job, "pay", call.idempotencyKey));
    await visit(job, "paid");
    await run.sleep("settle", 100);
    const pack = await run.call("pack", app.remote("pack"), job);
    await visit(job, "end");
    return { load, pay, pack };
  } finally {
    await visit(job, "exit");
  }
});

define("pack", Job, (run, job) => run.step("pack", () => visit(job, "pack")));

define("block", z.int(), (_, seconds) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, seconds * 1000);
  return seconds;
});

define("expire", Job, async (run, job) => {
  const expired = [];
  try {
    await run.step("step", () => visit(job, "step"), { tries: 1, timeout: "1s" });
  } catch (error) {
    if (!(error instanceof StepFailed)) throw error;
    expired.push("step");
  }
  try {
    await run.signal("go", { timeout: "1s" });
  } catch (error) {
    if (!(error instanceof SignalTimeout)) throw error;
    expired.push("signal");
  }
  const answer = await run.ask("ask", "Continue?", { timeout: "1s", default: "no" });
  if (answer.expired) expired.push("question");
  return expired;
});

define("charge", Job, (run, job) =>
  run.effect("pay", (call) => visit(job, "pay", call.idempotencyKey), { timeout: "1s" }),
);

define("reserve", Job, async (run, job) => {
  await run.onCancel("undo", app.remote("pack"), job);
  await run.step("reserve", () => visit(job, "reserved"));
  return run.signal("go");
});

define("inflate", Sizes, async (run, sizes) => {
  await run.step("grow", () => "x".repeat(sizes.step));
  return "x".repeat(sizes.result);
});

define("relay", Parcel, async (run, parcel) => [
  await run.call("echo", app.remote("echo", { returns: Parcel }), parcel),
  await run.signal("go", { returns: Parcel }),
]);

define("echo", Parcel, (_, parcel) => parcel);

async function execute({ op, id, input, ...request }: Request): Promise<unknown> {
  const millis = (seconds?: number) => seconds && seconds * 1000;
  const remote = app.remote(request.function, {
    attemptTimeout: millis(request.attempt_timeout),
    totalTimeout: millis(request.total_timeout),
  });
  switch (op) {
    case "submit":
      return (await remote.submit(input, { id: id || undefined })).id;
    case "result":
      return remote.handle(id).result({ timeout: millis(request.timeout) });
    case "signal":
      return remote.handle(id).signal("go", input);
    case "cancel":
      return remote.handle(id).cancel();
  }
}

if (served.length > 0) await app.start({ lease: Number(lease) * 1000 });
console.log(JSON.stringify({ value: "ready" }));
for await (const line of createInterface({ input: process.stdin })) {
  const response = await execute(readJson(line) as Request).then(
    (value) => ({ value }),
    (error: Error) => ({ error: ERRORS[error.name] ?? "unexpected", message: error.message }),
  );
  console.log(writeJson(response, false));
}
process.exit();
