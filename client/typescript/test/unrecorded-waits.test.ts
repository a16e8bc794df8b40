// Handlers also wait for job queues, native work and timers, which Caxton does not start.
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { pbkdf2, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import Bottleneck from "bottleneck";
import { EffectUnknown, RetryAfter, type Run } from "caxton-sdk";
import PQueue from "p-queue";
import pTimeout from "p-timeout";
import { cases, gate, untilSuspended } from "./serving.js";

type Limit = (job: () => Promise<unknown>) => Promise<unknown>;

function replay(run: Run) {
  if (run.attempt === 1) throw new RetryAfter(0);
}

/** Starts each job in the context of the one before it. */
function leakyQueue(): Limit {
  const jobs: (() => void)[] = [];
  const next = () => jobs.shift() && jobs[0]?.();
  return (job) =>
    new Promise((resolve, reject) => {
      if (jobs.push(() => void job().then(resolve, reject).finally(next)) === 1) jobs[0]!();
    });
}

/** Uses one queue both inside a step and around an effect. */
function mixing(limit: Limit, keys: string[], modelCalls: number) {
  return async (run: Run) => {
    await Promise.all([
      run.step("model", async () => {
        for (let i = 0; i < modelCalls; i++) await limit(() => sleep(5));
      }),
      limit(() => run.effect("pay", (call) => keys.push(call.idempotencyKey))),
    ]);
    replay(run);
  };
}

cases(0, {
  async "a library's job belongs to the scope that added it"({ call }) {
    const queue = new PQueue({ concurrency: 1 });
    const bottleneck = new Bottleneck({ maxConcurrent: 1 });
    const limits: Limit[] = [(job) => queue.add(job), (job) => bottleneck.schedule(job)];
    for (const limit of limits) {
      const keys: string[] = [];
      await call(mixing(limit, keys, 2));
      assert.match(keys.join(), /^[^/]+\/pay$/);
    }
  },

  async "a queue that loses the context is rejected with a remedy that works"({ call }) {
    for (const modelCalls of [1, 2]) {
      const keys: string[] = [];
      const limit = leakyQueue();
      await assert.rejects(call(mixing(limit, keys, modelCalls)), /AsyncResource.bind/);
      assert(keys.splice(0).length <= 1);
      await call(mixing((job) => limit(AsyncResource.bind(job)), keys, modelCalls));
      assert.equal(keys.length, 1);
    }
  },

  async "the handler and its steps can use the same key"({ call }) {
    let calls = 0;
    await call(async (run) => {
      const pay = () => run.effect("pay", () => ++calls);
      await run.step("a", pay);
      replay(run);
      await pay();
      await run.sleep("pause", 20);
      await run.step("b", pay);
    });
    assert.equal(calls, 3);
  },

  async "no outcome overtakes native work or a jittered timer in a replay"({ call }) {
    const detours: ((run: Run) => Promise<unknown>)[] = [
      () => promisify(gzip)(randomBytes(200_000)),
      () => promisify(pbkdf2)("a", "b", 20_000, 8, "sha256"),
      () => readFile(new URL(import.meta.url)),
      () => setImmediate(),
      (run) => sleep(20 * run.attempt),
    ];
    for (const detour of detours) {
      const first = gate();
      const result = await call(async (run) => {
        const found: string[] = [];
        const ann = async () => {
          await run.step("ann", () => 1);
          await detour(run);
          found.push("ann");
          first.open();
        };
        await Promise.all([
          ann(),
          run.step("bob", () => first.opened).then(() => found.push("bob")),
        ]);
        replay(run);
        return found.join();
      });
      assert.equal(result, "ann,bob", String(detour));
    }
  },

  async "native jobs end in the order in which they began"({ call }) {
    const result = await call(async () => {
      const order: number[] = [];
      const jobs = [
        promisify(gzip)(randomBytes(2_000_000)),
        promisify(gzip)(""),
        promisify(pbkdf2)("a", "b", 1, 8, "sha256"),
        promisify(gunzip)("corrupt").catch(String),
      ];
      await Promise.all(jobs.map((job, i) => job.then(() => order.push(i))));
      return order;
    });
    assert.deepEqual(result, [0, 1, 2, 3]);
  },

  async "long: no deadline overtakes a recorded effect that queues in a replay"({ call }) {
    const race = async (deadline: (run: Run) => Promise<void>) => {
      const paid: string[] = [];
      const queued = gate();
      // The other run holds the limiter for longer than a replay waits for changed code.
      const limiter = call((run) =>
        run.effect("primary", () => queued.opened.then(() => sleep(6000))),
      );
      await call(async (run) => {
        if (run.attempt > 1) queued.open();
        const pay = (key: string) => run.effect(key, () => paid.push(key));
        const turn = Promise.resolve(run.attempt > 1 && limiter);
        if (!(await Promise.race([turn.then(() => pay("primary")), deadline(run)])))
          await pay("fallback");
        replay(run);
      });
      assert.deepEqual(paid, ["primary"]);
    };
    await Promise.all([race(() => sleep(4000)), race((run) => run.sleep("limit", 4000))]);
  },

  async "long: an inserted step keeps its place in later replays"({ call }) {
    const passes: string[] = [];
    await call(async (run) => {
      const seen: string[] = [];
      const branches = ["a b", "a xb", "a b x"][run.attempt - 1]!.split(" ");
      await Promise.all(
        branches.map(async (keys) => {
          for (const key of keys) seen.push(await run.step(key, () => key));
        }),
      );
      if (passes.push(seen.join("")) < 3) throw new RetryAfter(0);
    });
    assert.deepEqual(passes, ["ab", "xab", "xab"]);
  },

  async "long: an effect that replaces one behind a limiter is rejected"({ submit }) {
    const paid: string[] = [];
    const handle = await submit(async (run) => {
      const key = run.attempt > 1 ? "primary" : await sleep(200, "fallback");
      await run.effect(key, () => paid.push(key));
      replay(run);
    });
    await assert.rejects(handle.result(), /'primary' in place of the recorded 'fallback'/);
    assert.deepEqual(paid, ["fallback"]);
  },

  async "a timeout keeps its outcome in a step, and after an added version marker"({ call }) {
    const check = async (nested: boolean) => {
      const seen: unknown[] = [];
      const late = gate();
      await call(async (run) => {
        const choose = async () => {
          const quote = run.effect("quote", () => late.opened);
          const winner = await Promise.race([quote, sleep(300, "late")]);
          late.open();
          await quote;
          seen.push(winner);
          await run.sleep("pause", 20);
          if (seen.length === 1) throw new Error("once more");
        };
        if (run.attempt > 1) await run.version("v", 1);
        await (nested ? run.step("tool", choose, { backoff: 0 }) : choose());
      });
      assert.deepEqual(seen, ["late", "late"]);
    };
    await Promise.all([check(true), check(false)]);
  },

  async "a timeout leaves a signal to its other reader"({ call, signal }) {
    const result = await call(async (run) => {
      const wait = run.signal("x");
      const done = wait.then(String);
      await new Promise((resolve) => {
        void wait.then(resolve);
        setTimeout(resolve, 50);
      });
      await run.step("remind", () => signal(run, "x", 1));
      return done;
    });
    assert.equal(result, "1");
  },

  async "a wait that p-timeout gave up consumes no signal"({ call, signal }) {
    const result = await call(async (run) => {
      await new Promise((resolve) => {
        void run.signal("wrapped", { name: "x" }).then(resolve);
        setTimeout(resolve, 50);
      });
      await pTimeout(run.signal("fallback", { name: "x" }), {
        milliseconds: 50,
        fallback: () => 0,
      });
      await pTimeout(run.signal("x"), { milliseconds: 50 }).catch(String);
      await run.step("send", () => signal(run, "x", 7));
      return run.signal("again", { name: "x" });
    });
    assert.equal(result, 7);
  },

  async "a step ends beside thousands of timers"({ call }) {
    const ticked = gate();
    const result = await call((run) => {
      void Promise.all(Array.from({ length: 2500 }, () => sleep(200))).then(ticked.open);
      return run.step("s", () => ticked.opened.then(() => 7));
    });
    assert.equal(result, 7);
  },

  async "the late result of a held effect continues the run"({ server, submit }) {
    const answer = gate();
    const handle = await submit((run) =>
      run.step(
        "tool",
        () => run.effect("pay", () => answer.opened.then(() => 7), { holdFor: "ops" }),
        { timeout: 1000, backoff: 0 },
      ),
    );
    await untilSuspended(server, handle);
    answer.open();
    assert.equal(await handle.result(), 7);
  },

  async "the aborted loser of a hedged request stays unknown and is not called again"({ call }) {
    let calls = 0;
    const result = await call(async (run) => {
      const hedge = new AbortController();
      const begun = gate();
      const ask = async () =>
        await run.effect("slow", () => {
          calls++;
          begun.open();
          return sleep(60_000, "slow", { signal: hedge.signal });
        });
      const slow = ask();
      await Promise.any([slow, run.effect("quick", () => begun.opened)]);
      hedge.abort();
      const unknown = await slow.catch((error) => error instanceof EffectUnknown);
      replay(run);
      return unknown;
    }, 2);
    assert.deepEqual([result, calls], [true, 1]);
  },

  async "an effect that a failing handler aborts is repeated in the next attempt"({ call }) {
    const result = await call(async (run) => {
      const stop = new AbortController();
      const begun = gate();
      const slow = run.effect("slow", ({ number }) => {
        begun.open();
        return number > 1 ? 1 : sleep(60_000, 0, stop);
      });
      try {
        await run.step("other", () => begun.opened);
        replay(run);
        return await slow;
      } finally {
        stop.abort();
      }
    });
    assert.equal(result, 1);
  },

  async "an effect that lost a race is repeated after its own timeout"({ call }) {
    const result = await call(async (run) => {
      const both = [
        run.effect("slow", ({ number }) =>
          number > 1 ? 1 : sleep(60_000, 0, { signal: AbortSignal.timeout(300) }),
        ),
        run.effect("quick", () => 2),
      ];
      const all = Promise.all(both);
      await Promise.race(both);
      return all;
    });
    assert.deepEqual(result, [1, 2]);
  },

  async "the timeout of a queue's job keeps its outcome"({ call }) {
    const limits: Limit[] = [
      (job) => new PQueue({ timeout: 200 }).add(job),
      (job) => new Bottleneck().schedule({ expiration: 200 }, job),
    ];
    for (const limit of limits) {
      const late = gate();
      const result = await call(async (run) => {
        let slow;
        const seen = await limit(() => (slow = run.step("slow", () => late.opened))).catch(
          () => "late",
        );
        late.open();
        await Promise.resolve(slow);
        replay(run);
        return seen;
      });
      assert.equal(result, "late");
    }
  },

  async "long: a race keeps its winner when the step before it is removed"({ call }) {
    const limits = [(run: Run) => run.sleep("limit", 200), () => sleep(200)];
    for (const limit of limits) {
      const paid: unknown[] = [];
      const late = gate();
      await call(async (run) => {
        if (run.attempt === 1) await run.step("old", () => 1);
        const slow = await run.startStep("slow", () => late.opened);
        const winner = await Promise.race([
          slow.result().then(() => "slow"),
          limit(run).then(() => "late"),
        ]);
        await run.effect(`pay-${winner}`, () => paid.push(winner));
        late.open();
        replay(run);
      });
      assert.deepEqual(paid, ["late"]);
    }
  },

  async "long: a new version marker does not change a winner"({ call }) {
    const paid: string[] = [];
    await call(async (run) => {
      const order: string[] = [];
      const seen = gate();
      await Promise.all(
        ["a", "b"].map(async (key) => {
          await run.step(key, () => (key === "b" ? seen.opened : undefined));
          if (key === "a" && run.attempt > 1) await run.version("v", 1);
          order.push(key);
          seen.open();
        }),
      );
      await run.effect(`pay-${order[0]}`, () => paid.push(order[0]!));
      replay(run);
    });
    assert.deepEqual(paid, ["a"]);
  },

  async "a child that moves to another key is not repeated"({ call, double }) {
    const payAll = (...orders: number[][]) =>
      call(async (run) => {
        for (const [i, amount] of orders[run.attempt - 1]!.entries()) {
          await run.scope(i).start("pay", double, amount);
          replay(run);
        }
      });
    await assert.rejects(payAll([1, 2], [2, 1]), /child '1.pay' would repeat the call .* '0.pay'/);
    await payAll([1, 2], [3, 4]);
  },

  async "a marker recognizes an old run inside an unfinished step"({ call }) {
    const versions = await call(async (run) => {
      const before = run.attempt > 1 && (await run.version("v", 1));
      await run.step("tool", () =>
        run.effect(`pay${run.attempt}`, () => 1).then(() => replay(run)),
      );
      return [before, await run.version("later", 1)];
    });
    assert.deepEqual(versions, [0, 1]);
  },

  async "a recorded failure has the same stack in a replay"({ call }) {
    const stacks = new Set();
    await call(async (run) => {
      await run
        .effect("pay", () => assert.fail("declined"))
        .catch((error: Error) => stacks.add(error.stack));
      replay(run);
    });
    assert.equal(stacks.size, 1);
  },

  async "a removed step does not keep later waits behind later steps"({ call }) {
    const result = await call(async (run) => {
      if (run.attempt === 1) await run.step("old", () => 1);
      replay(run);
      const slept = gate();
      await Promise.all([
        run.step("new", () => slept.opened),
        run.sleep("z", 500).then(slept.open),
      ]);
      return run.attempt;
    });
    assert.equal(result, 2);
  },

  async "effects that share an aborted signal get a new one in the next attempt"({ call }) {
    const result = await call((run) => {
      const signal = run.attempt === 1 ? AbortSignal.abort() : undefined;
      return Promise.all([0, 1].map((i) => run.effect(`m${i}`, () => sleep(1, i, { signal }))));
    });
    assert.deepEqual(result, [0, 1]);
  },

  async "a loop of immediates sees the outcome that it polls for"({ call }) {
    const result = await call(async (run) => {
      const seen: number[] = [];
      void run.step("s", () => 7).then((n) => seen.push(n));
      while (!seen.length) await setImmediate();
      replay(run);
      return seen;
    });
    assert.deepEqual(result, [7]);
  },

  async "a hung step that lost a race does not hold up the result"({ call }) {
    const result = await call((run) =>
      Promise.race([run.step("hung", () => gate().opened), run.step("quick", () => 1)]),
    );
    assert.equal(result, 1);
  },

  async "a shared listener speaks for the running step"({ submit }) {
    const listen = AsyncResource.bind((listener: () => void) => listener());
    const handle = await submit(async (run) => {
      await run.step("draft", () => sleep(20).then(() => listen(() => run.say("Draft."))));
      replay(run);
      run.say(" Sent.");
    });
    let whole = "";
    for await (const { text, replaces } of handle.follow()) whole = replaces ? text : whole + text;
    assert.equal(whole, "Draft. Sent.");
  },

  async "a stopping worker leaves a held effect to the next one"({ server, app, worker, submit }) {
    const [begun, stopping] = [gate(), gate()];
    let calls = 0;
    const handle = await submit(async (run) => {
      await run.step("first", () => (begun.open(), stopping.opened));
      return run.effect("pay", () => ++calls, { holdFor: "ops" });
    }, 1);
    await begun.opened;
    const stopped = worker.stop();
    stopping.open();
    await stopped;
    assert.equal(calls, 0);
    await server.serve(app);
    assert.equal(await handle.result(), 1);
  },
});
