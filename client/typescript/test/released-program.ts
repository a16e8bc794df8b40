// A released user's durable functions. Never change a handler; client/python/tests/released/README.md explains why.

import { appendFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import {
  App,
  ChildFailed,
  type EffectCall,
  EffectFailed,
  EffectUnknown,
  FinalFailure,
  KeyedAgent,
  type Run,
  SignalTimeout,
  StepFailed,
} from "caxton-sdk";
import { z } from "zod";

const DECADES = 90 * 365 * 86_400_000;
const Card = z.strictObject({ number: z.string() });
const Parcel = z.strictObject({
  text: z.string(),
  sent: z.coerce.date(),
  note: z.string().nullable(),
  weights: z.record(z.string(), z.number()),
  cents: z.bigint(),
  cards: z.array(Card),
});
const PARCEL: z.infer<typeof Parcel> = {
  text: "Grüße 🙂",
  sent: new Date("2001-02-03T04:05:06.007Z"),
  note: null,
  weights: { net: 0.1, gross: 2 },
  cents: 2n ** 53n + 1n,
  cards: [{ number: "4242" }],
};

const app = new App();

async function visit(run: Run, point: string, key = ""): Promise<string> {
  appendFileSync(process.env.CALLS!, `${run.queue} ${point} ${key}\n`);
  if (point === "hang" && process.env.PHASE === "start") await new Promise(() => {});
  if (point === "reject") throw new FinalFailure(point);
  if (point === "time-out") throw new EffectUnknown(point);
  if (point === "try-1") throw new Error(point);
  return `${point} in ${process.env.PHASE}`;
}

const send = (run: Run, point: string) => (call: EffectCall) =>
  visit(run, point, call.idempotencyKey);
const effect = (run: Run, point: string) => run.effect(point, send(run, point));
const parcel = (run: Run, key = "") => visit(run, "parcel", key).then(() => PARCEL);
const isParcel = (value: unknown) => isDeepStrictEqual(value, PARCEL);

async function fails(expected: new (...args: never[]) => Error, operation: Promise<unknown>) {
  try {
    await operation;
    return false;
  } catch (error) {
    if (error instanceof expected) return true;
    throw error;
  }
}

app.task("steps", async (run) => [
  isParcel(await run.step("typed", () => parcel(run), { returns: Parcel })),
  await fails(
    StepFailed,
    run.step("failed", () => visit(run, "reject")),
  ),
  await run.scope(1).step("load", () => visit(run, "load")),
  typeof (await run.step("nothing", async () => void (await visit(run, "nothing")))),
  await run.now("now"),
  await run.uuid("uuid"),
  (await run.random("random"))(),
  await run.version("version", 2),
  await run.step("outer", async () => [
    await effect(run, "inner"),
    await visit(run, "hang"),
    await effect(run, "late"),
  ]),
]);

app.task("effects", async (run) => [
  isParcel(
    await run.effect("typed", (call) => parcel(run, call.idempotencyKey), { returns: Parcel }),
  ),
  await fails(EffectFailed, run.effect("failed", send(run, "reject"), { tries: 3 })),
  await run.effect("flaky", (call) => send(run, `try-${call.number}`)(call), { tries: 2 }),
  await effect(run.scope("item"), "hang"),
  await effect(run, "late"),
]);

app.task("held", (run) => run.effect("pay", send(run, "time-out"), { holdFor: "finance" }));
app.task("unknown", (run) => run.effect("pay", send(run, "hang"), { holdFor: "finance" }));
app.task("lookup", (run) => run.effect("pay", send(run, "hang"), { lookUp: send(run, "look-up") }));

app.task("sleeps", async (run) => {
  await run.sleep("short", 1);
  await run.sleep("long", "1d");
  return effect(run, "late");
});

app.task("signals", async (run) => [
  await run.signal("first", { name: "early", returns: Card }),
  await fails(SignalTimeout, run.signal("missed", { name: "go", timeout: 1 })),
  await run.signal("go"),
  await run.signal("buffered", { name: "early" }),
]);

const echo = app.task("echo", { input: Parcel, returns: Parcel }, (_, value) => value);
const broken = app.task("broken", (run) => visit(run, "reject"));
const slow = app.task("slow", { input: Parcel }, async (run, value) => [
  isParcel(value),
  await effect(run, "hang"),
]);

app.task("children", async (run) => [
  isParcel(await run.call("done", echo, PARCEL)),
  await fails(ChildFailed, run.call("failed", broken)),
  await run.call("running", slow, PARCEL),
]);

const undo = app.task("undo", { input: Parcel }, (run, value) =>
  visit(run, "undo", String(isParcel(value))),
);

app.task("cancelled", async (run) => {
  await run.onCancel("undo", undo, PARCEL);
  await run.signal("never");
});

app.task("parallel", async (run) => {
  const decided = await run.any("decided", [
    await run.startSleep("limit", DECADES),
    await run.startStep("load", () => visit(run, "load")),
  ]);
  const [paid, go, answer] = await run.all("all", [
    await run.startEffect("pay", send(run, "pay")),
    await run.startSignal("go"),
    await run.startQuestion("question", "Continue?"),
    await run.startSleep("nap", "1d"),
  ]);
  return [await decided.result(), paid, go, answer.expired];
});

app.task("race", async (run) => {
  const limit = await run.startSleep("limit", DECADES);
  const winner = await run.any("any", [limit, await run.startSignal("go")]);
  await limit.cancel();
  return winner.result();
});

app.task("gathered", (run) => {
  const branch = async (name: string, wait: () => Promise<unknown>) => [
    await effect(run, name),
    (await wait()) ?? null,
    await effect(run, `late-${name}`),
  ];
  return Promise.all([
    branch("a", () => run.signal("go")),
    branch("b", () => run.sleep("nap", "1d")),
    branch("c", () => run.approve("question", "Continue?")),
  ]);
});

app.task("questions", async (run) => [
  await run.approve("answered", "Ship early?", { permits: PARCEL }),
  (await run.ask("expired", "Ignore this?", { timeout: "1d", default: "no" })).expired,
]);

app.task(
  "approval",
  async (run) => await run.approve("open", "Ship?", { to: "support", permits: PARCEL }),
);

const wallet = new KeyedAgent(app, "wallet", { number: "" });
const append = wallet.method("append", { input: z.string() }, async (run, state, digit) => {
  state.value.number += digit;
  await run.step("load", () => visit(run, `load-${digit}`));
  if (digit === "2") await effect(run, "hang");
  return state.value.number;
});

app.task("keyed", async (run) => {
  const method = append.forKey("Grüße/1");
  const calls = [];
  for (const digit of "123") calls.push(await run.start(digit, method, digit));
  return [await run.all("all", calls), await run.call("4", method, "4")];
});

await app.start({ lease: "120s" });
