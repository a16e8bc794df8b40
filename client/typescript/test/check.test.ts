import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { App, KeyedAgent } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { until } from "./until.js";

const app = new App();
const payments = new Set<string>();
const pay = (key: string = randomUUID()) => payments.add(key).size;
const setup = () => payments.clear();

const keyless = app.task("keyless", (run) => run.effect("pay", () => pay()));
const payInStep = app.task("pay-in-step", async (run) => {
  await run.step("pay", () => pay());
  await run.step("think", () => 1);
});
const parent = app.task("parent", (run) => run.call("child", keyless));
const random = app.task("random", (run) => run.step(Math.random() < 0.5 ? "a" : "b", () => 1));
const echo = app.task("echo", (_, text: string) => text);
const randomInput = app.task("random-input", (run) => run.call("child", echo, randomUUID()));
const stuck = app.task("stuck", (run) => run.signal("never"));

const notes = new KeyedAgent(app, "notes", [] as string[]);
const add = notes.method("add", async (run, state) => state.value.push(await run.uuid("id")));
const addInStep = notes.method("add-in-step", (run, { value }, late: boolean) =>
  run.step("add", async () => value.push(late ? await Promise.resolve("a") : "a")),
);

test("a check names the interruption and the operation", async (t) => {
  const server = await testServer(t);
  const invariant = () => assert.equal(payments.size, 1);
  await assert.rejects(server.check(keyless), /'pay' was called twice.*idempotencyKey/);
  await assert.rejects(
    server.check(parent, undefined, { setup, invariant }),
    /lost response of effect 'pay' in 'keyless'.*invariant failed/,
  );
  await assert.rejects(
    server.check(payInStep, undefined, { setup, invariant }),
    /lost result of step 'pay'.*make it an effect/,
  );
  await server.check(payInStep, undefined, { setup, invariant, repeatSteps: false });
  await assert.rejects(server.check(random), /began step '.', where an earlier pass began step/);
  await assert.rejects(server.check(randomInput), /began child 'child' of echo with the input/);
  await assert.rejects(server.check(addInStep.forKey("a"), true), /'add'.*stored \["a"\]/);
  await assert.rejects(addInStep.call("b", false), /'add' changed the state/);
  await assert.rejects(server.check(stuck, undefined, { timeout: "1s" }), /did not finish/);
});

test("each parallel effect loses its response, in whatever order they end", async (t) => {
  const server = await testServer(t);
  let [first, calls] = [0, [] as number[]];
  const repeated = new Set<number>();
  const tool = async (n: number) => {
    if (n !== first) await until(() => calls.includes(first));
    if (calls.includes(n)) repeated.add(n);
    calls.push(n);
  };
  const own = new App();
  const child = own.task("child", (run, n: number) => run.effect("pay", () => tool(n)));
  const both = own.task("both", (run, kind: string) =>
    Promise.all(
      [0, 1].map((n) => {
        const key = `${kind === "fixed" ? "pay" : run.id}-${n}`;
        return kind === "children" ? run.call(key, child, n) : run.effect(key, () => tool(n));
      }),
    ),
  );
  for (const kind of ["fixed", "random", "children"]) {
    repeated.clear();
    const setup = () => ([first, calls] = [1 - first, []]);
    await server.check(both, kind, { setup, invariant: () => true });
    assert.equal(repeated.size, 2);
  }
});

let down = true;
const pausing = app.task("pausing", { pauseOnFailure: true }, async (run) => {
  await run.effect("pay", (call) => (down ? assert.fail("the bank is down") : call.idempotencyKey));
  await run.step("after", () => 1);
});

const resuming = {
  setup: () => (down = true),
  async drive(handle: { paused(): Promise<boolean>; resume(): Promise<unknown> }) {
    while (!(await handle.paused()));
    down = false;
    await handle.resume();
  },
};

test("a paused run fails its check unless drive resumes it", async (t) => {
  const server = await testServer(t);
  await assert.rejects(server.check(pausing), /'pausing' paused on a failure.*bank is down/);
  await server.check(pausing, undefined, resuming);
});

const looping = app.task("looping", async (run, round: number): Promise<unknown> => {
  await run.effect("pay", (call) => pay(round ? undefined : call.idempotencyKey));
  return round || run.continueAsNew(1);
});
const forgetful = app.task("forgetful", { backoff: 0 }, async (run) => {
  await run.step("handled", () => assert.fail(), { tries: 1 }).catch(() => undefined);
  await run.step(down ? "a" : "b", () => 1);
  if (!down) return;
  down = false;
  throw new Error("once");
});
const payOnce = app.task("pay-once", async (run) => {
  if (!(await run.step("paid", () => payments.size))) await run.effect("pay", () => pay());
});

test("a check covers continuations and retries, and warns of what it missed", async (t) => {
  const server = await testServer(t);
  await assert.rejects(server.check(looping, 0), /'pay' was called twice/);
  await assert.rejects(
    server.check(forgetful, undefined, { setup: resuming.setup }),
    /began step 'b'/,
  );
  const warned = t.mock.method(console, "warn", () => undefined);
  setup();
  await server.check(payOnce);
  // The worker may report the failure of the previous check first.
  const warnings = warned.mock.calls.map((each) => each.arguments).join("\n");
  assert.match(warnings, /could not interrupt.*'pay'/);
});

const wrapping = app.task("wrapping", { pauseOnFailure: true, attempts: 1 }, async (run) => {
  try {
    await run.effect("pay", (call) => (down ? assert.fail("down") : call.idempotencyKey));
  } catch (cause) {
    await run.step("alert", () => 1);
    throw new Error("cannot pay", { cause });
  }
  await run.step("after", () => 1);
});

test("a run that has used up its attempts may take another path after a resume", async (t) => {
  await (await testServer(t)).check(wrapping, undefined, resuming);
});

let failures = 0;
const order = app.task("order", { attempts: 1 }, async (run) => {
  await run.step("flaky", () => assert(failures++), { backoff: "4s" });
  await run.sleep("cool-off", "3d");
  const approved = await run.approve("ok", "Pay?", { timeout: "1h" });
  const receipt = await run.effect("pay", () => String(pay()).repeat(20_000), { holdFor: "ops" });
  return [approved, receipt.length, await run.call("note", add.forKey("k"))];
});

test("a check skips time, answers for a lost response and restores keyed state", async (t) => {
  const server = await testServer(t);
  await server.serve(app);
  await add.call("k");
  await server.check(order, undefined, {
    setup: () => [setup(), (failures = 0)],
    drive: async (handle) => handle.answer(await handle.question("ok"), true),
    invariant: (result) => assert.deepEqual([...result, payments.size], [true, 20_000, 2, 1]),
  });
});

test("drive does not get the question that a check settles", async (t) => {
  const own = new App();
  const held = own.task("held", async (run) => {
    await run.effect("pay", () => "paid", { holdFor: "ops" });
    return run.approve("ok", "Allow?");
  });
  const server = await testServer(t);
  await server.serve(own);
  // Several readers leave the question no time to pass unseen.
  const readers = [0, 5, 10, 15, 20];
  await server.check(held, undefined, {
    async drive(handle) {
      const seen = await Promise.all(
        readers.map((wait) => sleep(wait).then(() => handle.question())),
      );
      assert.deepEqual(new Set(seen.map(({ key }) => key)), new Set(["ok"]));
      await handle.answer("ok", true);
    },
  });
});

const agent = app.task("agent", async (run) => {
  for (let i = 0; i < 10; i++) {
    await run.scope(i).step("model", () => Math.random());
    await run.scope(i).effect("tool", (call) => pay(call.idempotencyKey));
  }
});

test(
  "a correct agent with 20 operations passes",
  { skip: !process.env.CAXTON_LONG_TESTS },
  async (t) => {
    let runs = 0;
    await (
      await testServer(t)
    ).check(agent, undefined, { setup, invariant: () => ++runs && payments.size === 10 });
    assert.equal(runs, 33);
  },
);

test("a plain timeout ends the wait for a step that hangs beside another", async (t) => {
  const app = new App();
  const ask = app.task("ask", async (run, goesOn: boolean) => {
    const use = (key: string, millis: number) =>
      Promise.race([
        run.step(key, ({ signal }) => sleep(millis, "ok", { signal })),
        sleep(1500, "late"),
      ]);
    const answers = await Promise.all([use("fast", 0), use("slow", 3_600_000)]);
    if (goesOn) await run.step("next", () => 1);
    return answers.join();
  });
  const server = await testServer(t);
  for (const goesOn of process.env.CAXTON_LONG_TESTS ? [true, false] : [true])
    await server.check(ask, goesOn, { timeout: "16s", invariant: (text) => text === "ok,late" });
});
