// A job queue starts its jobs outside the code that added them.
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import Bottleneck from "bottleneck";
import { type Run } from "caxton-sdk";
import PQueue from "p-queue";
import { cases, gate, replay } from "./serving.js";

type Limit = (job: () => Promise<unknown>) => Promise<unknown>;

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

  async "a wait that a queue's timeout has ended consumes no signal"({ submit }) {
    const timedOut = gate();
    const handle = await submit(async (run) => {
      const queue = new PQueue({ timeout: 100 });
      const first = await queue.add(() => run.signal("reply")).catch(() => "late");
      await run.step("remind", () => timedOut.open());
      const second = await run.scope("again").signal("reply");
      replay(run);
      return [first, second];
    });
    await timedOut.opened;
    await handle.signal("reply", "yes");
    assert.deepEqual(await handle.result(), ["late", "yes"]);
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
});
