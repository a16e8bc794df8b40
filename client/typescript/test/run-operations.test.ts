import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import {
  App,
  ChildFailed,
  EffectUnknown,
  FinalFailure,
  InvalidSignal,
  RetryAfter,
  RunCancelled,
  SignalTimeout,
  StepFailed,
  WaitCancelled,
} from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { z } from "zod";
import { until } from "./until.js";

test("a replay sees the recorded steps, values, failures and output", async (t) => {
  const app = new App();
  const seen: unknown[] = [];
  let tries = 0;
  const f = app.task("f", async (run) => {
    const flaky = () => {
      run.say(`é${++tries}`);
      if (tries < 2) throw new Error("flaky");
      return run.step("inner", () => "x".repeat(100_000));
    };
    await assert.rejects(
      run.step("bad", () => Promise.reject(new FinalFailure("no"))),
      StepFailed,
    );
    seen.push([
      await run.step("outer", flaky, { backoff: 0 }),
      await run.now("now"),
      await run.uuid("id"),
      (await run.random("r"))(),
      await run.version("v", 2),
      await run.step("void", () => {}),
    ]);
    await run.sleep("pause", "1d");
    run.say("done");
  });
  const server = await testServer(t);
  await server.serve(app, { cachedRuns: 0 });
  const handle = await f.submit();
  await until(async () => (await handle.history()).some(({ kind }) => kind === "sleep"));
  await server.advance("2d");
  let text = "";
  for await (const part of handle.follow()) text = (part.replaces ? "" : text) + part.text;
  await handle.result();
  assert.deepEqual([text, tries, seen[0]], ["é2done", 2, seen[1]]);
  assert((await handle.previewFork("pause")).some(({ reused }) => reused));
  assert(await (await handle.fork("pause")).cancel());
});

test("signals, approvals, children and races", async (t) => {
  const app = new App();
  const double = app.task("double", { input: z.number().positive() }, (_, n) => 2 * n);
  const f = app.task("f", async (run) => {
    const caught = (error: unknown) => error;
    assert((await run.call("bad", double, -1).catch(caught)) instanceof ChildFailed);
    assert((await run.signal("none", { timeout: 0 }).catch(caught)) instanceof SignalTimeout);
    assert(
      (await run.signal("text", { returns: z.string() }).catch(caught)) instanceof InvalidSignal,
    );
    const later = (async () => run.approve("ok", "Pay?", { permits: { cents: 5 } }))();
    const values = await Promise.all([run.signal<number>("n"), run.call("two", double, 1)]);
    const slow = await run.startStep("slow", ({ signal }) => once(signal, "abort"));
    const winner = await run.any("race", [slow, await run.startSleep("timer", 1)]);
    await slow.cancel();
    await assert.rejects(slow.result(), WaitCancelled);
    const both: [number, string] = await run.all("both", [
      await run.start("four", double, 2),
      await run.startEffect("e", () => "e"),
    ]);
    return [...values, await later, winner.key, ...both];
  });
  await (await testServer(t)).serve(app);
  const handle = await f.submit();
  await handle.signal("text", 1);
  await handle.answer(await handle.question(), true);
  assert(await handle.signal("n", 7, { id: "once" }));
  assert.deepEqual(await handle.result(), [7, 2, true, "timer", 4, "e"]);
});

test("an unknown effect is repeated, looked up or held for a person", async (t) => {
  const app = new App();
  const keys: string[] = [];
  const lost = (): string => {
    throw new EffectUnknown("lost");
  };
  const f = app.task("f", async (run) => [
    await run.effect("repeat", (call) => (keys.push(call.idempotencyKey) < 2 ? lost() : "again"), {
      tries: 2,
    }),
    await run.effect("find", () => new Promise<string>(() => {}), {
      timeout: 5,
      lookUp: () => "found",
    }),
    await run.effect("ask", lost, { holdFor: "ops" }),
    await run.effect("settle", lost, { holdFor: "ops" }),
  ]);
  await (await testServer(t)).serve(app);
  const handle = await f.submit();
  await handle.answer(await handle.question(), "done", { note: "plain text" });
  await handle.question();
  await handle.settle("settle", "settled");
  assert.deepEqual(await handle.result(), ["again", "found", "plain text", "settled"]);
  assert.deepEqual(keys, [keys[0], keys[0]]);
});

test("cancellation aborts the step and starts the cleanup", async (t) => {
  const app = new App();
  const events: string[] = [];
  const undo = app.task("undo", () => events.push("undone"));
  const f = app.task("f", async (run) => {
    await run.onCancel("undo", undo);
    await run.step("work", async ({ signal }) => {
      events.push("started");
      await once(signal, "abort");
      events.push("aborted");
    });
    events.push("continued");
  });
  await (await testServer(t)).serve(app);
  const handle = await f.submit();
  await until(() => events.length);
  assert.deepEqual([await handle.cancel(), await handle.done()], [true, true]);
  await assert.rejects(handle.result(), RunCancelled);
  await until(() => events.length >= 3);
  assert.deepEqual(events.sort(), ["aborted", "started", "undone"]);
});

test("a handler that swallows errors cannot change the outcome", async (t) => {
  const app = new App();
  let calls = 0;
  const stubborn = app.task("stubborn", { attempts: 1 }, async (run) => {
    if (!calls++) throw new RetryAfter(1, "busy", { charged: false });
    for (;;)
      if (
        await run.sleep("pause", 50).then(
          () => true,
          () => false,
        )
      )
        return "woke";
  });
  const twice = app.task("twice", (run) => Promise.allSettled([run.uuid("a"), run.uuid("a")]));
  await (await testServer(t)).serve(app, { cachedRuns: 0 });
  assert.equal(await stubborn.call(), "woke");
  await assert.rejects(twice.call(), /key 'a' is used twice/);
});

test("payloads arrive exactly or fail with their cause", async (t) => {
  const app = new App();
  const echo = app.task("echo", { attempts: 1 }, (run, value: unknown) =>
    run.step("s", () => value),
  );
  app.task("typed", { input: z.object({ items: z.array(z.number()) }) }, () => {});
  const server = await testServer(t);
  await server.serve(app);
  const value = {
    long: 2n ** 63n - 1n,
    large: 1e18,
    text: '{"a":12345678901234567890,"a":',
    none: null,
    escapes: "\n".repeat(450_000),
  };
  assert.deepEqual(await Promise.all([1, 2, 3].map(() => echo.call(value))), [value, value, value]);
  await echo.submit({ a: 1, b: 2 }, { id: "same" });
  await echo.submit({ b: 2, a: 1 }, { id: "same" });
  await assert.rejects(echo.submit(1, { id: "same" }), {
    name: "AlreadyExists",
    mayHaveTakenEffect: false,
  });
  await assert.rejects(echo.call({ tags: new Set() }), /'tags' has the type Set/);
  await assert.rejects(echo.call("x".repeat(1 << 20)), { name: "PayloadError" });
  await assert.rejects(app.remote("typed").call({ items: ["9"] }), /\$\.items\[0\]/);
  const raw = async (id: string, payload: string) => {
    await server.http("tasks/submit", {
      tasks: [{ id, queue: "echo", payload: btoa(payload), retry: { attempts_max: 1 } }],
    });
    return echo.handle(id).result();
  };
  await assert.rejects(raw("duplicate", '{"a":1,"a":2}'), /duplicate key 'a'/);
  await assert.rejects(
    raw("reference", `caxton-ref:${"a".repeat(64)}:9:text/plain`),
    /UnreadableReference: the input of 'echo'.*object store/,
  );
});

test("an approval that is not awaited fails the run before the effect", async (t) => {
  const app = new App();
  let paid = 0;
  const f = app.task("f", async (run) => {
    const approved: unknown = run.approve("check", "Pay?");
    if (approved) await run.effect("pay", () => ++paid);
  });
  await (await testServer(t)).serve(app);
  await assert.rejects(f.call(), /approval 'check' was not awaited/);
  assert.equal(paid, 0);
});
