// A call is repeated only after a fault of its own, and only as its policy allows.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import {
  App,
  isTransient,
  type OperationFailed,
  RetryAfter,
  type RunFailed,
  TimeoutError,
} from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { z } from "zod";
import { Tries } from "../dist/engine/tries.js";
import { cases, gate, untilSuspended } from "./serving.js";
import { until } from "./until.js";

const rejection = (status: number, headers = {}) =>
  Object.assign(new Error("rejected"), { status, headers });
const statusOf = (error: OperationFailed) => error.status;

/** Throws these errors in turn, and then succeeds. */
function failing(...errors: Error[]) {
  const body = () => {
    const error = errors[body.calls++];
    if (error) throw error;
    return "ok";
  };
  body.calls = 0;
  return body;
}

cases(0, {
  async "nested waits and a sibling's timeout do not repeat an effect"({ call }) {
    const [transfer, other] = [failing(), failing(new TimeoutError())];
    await call((run) => {
      const pay = async () => {
        transfer();
        await run.sleep("submitted", 250);
        await run.sleep("polled", 20);
        return "paid";
      };
      return Promise.all([run.effect("pay", pay, { holdFor: "ops" }), run.effect("other", other)]);
    });
    assert.deepEqual([transfer.calls, other.calls], [1, 2]);
  },

  async "an effect inside a step that lost a race is finished"({ submit }) {
    const paying = gate();
    const handle = await submit(async (run) => {
      const pay = () => (paying.open(), run.sleep("poll", 100));
      const loser = await run.startStep("s", () => run.effect("pay", pay));
      await run.any("race", [loser, await run.startStep("fast", () => paying.opened)]);
    });
    await handle.result();
    assert.equal((await handle.history()).find(({ key }) => key === "s/pay")?.state, "done");
  },

  async "a loser that has returned is recorded although the handler fails"({ call }) {
    const [decided, returned] = [gate(), gate()];
    let calls = 0;
    await call(async (run) => {
      const loser = await run.startStep("loser", async () => {
        calls++;
        await decided.opened;
        await run.startSleep("later", "1h");
        setImmediate(returned.open);
      });
      await run.any("race", [loser, await run.startSleep("limit", 50)]);
      decided.open();
      if (run.attempt > 1) return loser.result();
      await returned.opened;
      throw new Error("flaky");
    });
    assert.equal(calls, 1);
  },

  async "a loser whose try returns after its timeout is still stopped"({ call }) {
    const returned = gate();
    const search = async ({ signal }: { signal: AbortSignal }) => {
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      setImmediate(returned.open);
    };
    await call(async (run) => {
      const loser = await run.startStep("loser", search, { timeout: 300, backoff: "1h" });
      await run.any("race", [loser, await run.startStep("winner", () => returned.opened)]);
    });
  },

  async "one attempt allows no repeat beside a sibling"({ call }) {
    const pay = failing(new TimeoutError());
    const once = call(
      (run) => Promise.all([run.effect("pay", pay), run.step("s", () => run.sleep("nap", "1d"))]),
      1,
    );
    await assert.rejects(once, /unknown/);
    assert.equal(pay.calls, 1);
  },

  async "a rejected repetition does not settle a doubt"({ call }) {
    const pay = failing(new TimeoutError(), rejection(409));
    assert.equal(await call((run) => run.effect("pay", pay)), "ok");
  },

  async "Retry-After is awaited durably"({ server, submit }) {
    for (const kind of ["step", "effect"] as const) {
      const model = failing(...Array<Error>(9).fill(rejection(429, { "retry-after": "3600" })));
      const handle = await submit((run) => run[kind]("model", model).catch(statusOf));
      await untilSuspended(server, handle);
      await server.advance("55m");
      assert.equal(model.calls, 1);
      await server.advance("5h");
      assert.deepEqual([await handle.result(), model.calls], [429, 5]);
    }
  },

  async "a predicate ends the tries for every pass"({ call }) {
    for (const kind of ["step", "effect"] as const) {
      const model = failing(rejection(503), rejection(400));
      const status = await call(async (run) => {
        const status = await run[kind]("model", model, { backoff: 0, retryIf: isTransient }).catch(
          statusOf,
        );
        await run.sleep("replay", 20);
        return status;
      });
      assert.deepEqual([status, model.calls], [400, 2]);
    }
  },

  async "an unencodable result is not paid for again"({ server, submit }) {
    const send = failing();
    const handle = await submit((run) => run.effect("mail", () => new Response(send())));
    for (const settle of [false, true]) {
      const { id, message } = (await handle.result().catch((error: unknown) => error)) as RunFailed;
      assert.match(message, /the call was made/);
      if (settle) await handle.settle("mail", "sent");
      await server.http("tasks/redrive", { selection: { task_ids: [id] } });
    }
    assert.deepEqual([await handle.result(), send.calls], ["sent", 1]);
  },

  async "a look-up that returns false has found nothing"({ call }) {
    const send = failing(new TimeoutError());
    assert.equal(
      await call((run) => run.effect<unknown>("mail", send, { lookUp: () => false })),
      "ok",
    );
  },

  async "a look-up waits for the try that timed out"({ call }) {
    const [looked, pay] = [gate(), failing()];
    const lookUp = () => (pay.calls ? "paid" : void looked.open());
    const result = await call((run) =>
      run.effect("pay", () => looked.opened.then(pay), { timeout: 10, tries: 2, lookUp }),
    );
    assert.deepEqual([result, pay.calls], ["paid", 1]);
  },

  async "a postponed call spends nothing"({ server, call }) {
    await server.http("budgets/put", { limit: { key: "acme", unit: "tokens", amount: 10_000 } });
    const model = failing(...Array<Error>(3).fill(new RetryAfter(0, "busy", { charged: false })));
    await call((run) =>
      run.effect("model", model, { charges: [{ budget: "acme", unit: "tokens", amount: 1000 }] }),
    );
    assert.match(JSON.stringify(await server.http("budgets/list")), /"spent":"1000"/);
  },

  async "a character may be split between two texts"({ submit }) {
    const handle = await submit((run) =>
      run.step("model", () => ["a\ud83d", "", "\ude00b\ud83d"].forEach((part) => run.say(part))),
    );
    let text = "";
    for await (const output of handle.follow()) text += output.text;
    assert.equal(text, "a\u{1f600}b\ufffd");
  },

  async "cancellation reaches an effect that waits in a suspended run"({ server, submit }) {
    const aborted = gate();
    const handle = await submit((run) =>
      run.effect("poll", ({ signal }) => {
        signal.onabort = aborted.open;
        return run.signal("never");
      }),
    );
    await untilSuspended(server, handle);
    await handle.cancel();
    await aborted.opened;
  },

  async "long: a write inside an effect waits for the quota"({ server, submit }) {
    await server.http("quotas/set", { stored_bytes: 500_000 });
    const send = failing();
    const handle = await submit((run) =>
      run.effect("wire", () => run.client.documents.put("out", send().repeat(300_000)), {
        holdFor: "finance",
      }),
    );
    await untilSuspended(server, handle, "quota");
    await server.http("quotas/set", { stored_bytes: 10_000_000 });
    await handle.result();
    assert.equal(send.calls, 1);
  },

  async "an effect in a suspended run gets the grace period"({ server, worker, submit }) {
    const handle = await submit((run) => run.effect("pay", () => run.signal("paid")));
    await untilSuspended(server, handle);
    await Promise.all([worker.stop(), handle.signal("paid", 7)]);
    assert.equal(await handle.result({ timeout: 0 }), 7);
  },
});

test("a racing step finishes when a held effect releases the run", async (t) => {
  const server = await testServer(t);
  const [app, begun, stopping] = [new App(), gate(), gate()];
  let [passes, calls] = [0, 0];
  const f = app.task("f", async (run) => {
    const unwound = gate();
    passes++;
    const step = await run.startStep("search", async () => {
      calls++;
      begun.open();
      await unwound.opened;
      await setTimeout(200);
    });
    try {
      await Promise.all([
        run.any("first", [step, await run.startSleep("limit", "1h")]),
        stopping.opened.then(() => run.effect("pay", () => 1, { holdFor: "ops" })),
        stopping.opened.then(() => passes > 1 && unwound.open()),
      ]);
    } finally {
      unwound.open();
    }
  });
  const worker = await server.serve(app);
  const handle = await f.submit();
  await begun.opened;
  const stopped = worker.stop();
  await until(async () => JSON.stringify(await server.http("agents/list", {})).includes("DRAIN"));
  stopping.open();
  await stopped;
  await server.serve(app);
  await handle.result({ timeout: "30s" });
  assert.deepEqual([passes, calls], [2, 1]);
});

test("generated defaults are the same in every pass", async (t) => {
  const app = new App();
  const returns = z.object({ id: z.string().default(() => randomUUID()) });
  const empty = app.task("empty", () => ({}));
  const f = app.task("f", { input: returns }, async (run, input) => [
    input,
    await run.signal("next", { returns }),
    await run.call("child", app.remote(empty.name, { returns })),
    await run.step<object>("step", () => ({}), { returns }),
  ]);
  await (await testServer(t)).check(f, {}, { drive: (handle) => handle.signal("next", {}) });
});

test("no call begins if the lease ends after its intent", async (t) => {
  const server = await testServer(t);
  const paid: number[] = [];
  const app = new App();
  const pay = app.task("pay", { backoff: 0 }, (run) =>
    run.effect("pay", (call) => paid.push(call.number)),
  );
  const once = t.mock.method(
    Tries.prototype,
    "once",
    function (this: Tries, ...args: Parameters<Tries["once"]>) {
      once.mock.restore();
      Object.defineProperty(args[0].agent, "expired", { value: true, configurable: true });
      const result = this.once(...args);
      Reflect.deleteProperty(args[0].agent, "expired");
      return result;
    },
  );
  await server.serve(app);
  await pay.call();
  assert.deepEqual(paid, [2]);
});
