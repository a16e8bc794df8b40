// A plain timer keeps its outcome although a shared limiter behaves differently in a replay.
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { type Run } from "caxton-sdk";
import PQueue from "p-queue";
import { cases, gate, replay } from "./serving.js";

/** Waits as if for another run, so that the handler has no timer of its own. */
const queued = AsyncResource.bind((millis: number) => sleep(millis));

/** Returns a limiter of which other runs hold some permits for a while. */
const busyLimiter = AsyncResource.bind((permits: number, taken: number) => {
  const queue = new PQueue({ concurrency: permits });
  for (let each = 0; each < taken; each++) void queue.add(() => sleep(100));
  return queue;
});

async function payOrFallBack(run: Run, paid: string[], turn: Promise<void>, millis: number) {
  const pay = (key: string) => run.effect(key, () => paid.push(key));
  if (!(await Promise.race([turn.then(() => pay("primary")), sleep(millis)])))
    await pay("fallback");
}

cases(0, {
  async "the same items time out with any number of free permits in either pass"({ call }) {
    const items = [0, 1, 2];
    const check = async (taken: number[], slow: number) => {
      const winners: string[] = [];
      await call(async (run) => {
        const limiter = busyLimiter(items.length, taken[run.attempt - 1]!);
        const late = gate();
        const quotes: Promise<unknown>[] = [];
        const races = items.map((item) => {
          const quote = () => (item === slow ? late.opened : Promise.resolve()).then(() => "quote");
          quotes.push(limiter.add(() => run.step(`quote-${item}`, quote)));
          return Promise.race([quotes[item], sleep(2000, "late")]);
        });
        void races[slow]!.then(late.open);
        winners.push((await Promise.all(races)).join());
        await Promise.all(quotes);
        replay(run);
      });
      assert.deepEqual(winners, [winners[0], winners[0]], `taken ${taken.join()}, slow ${slow}`);
    };
    const counts = [0, 1, 2, 3];
    for (const slow of items)
      await Promise.all(counts.flatMap((a) => counts.map((b) => check([a, b], slow))));
  },

  async "only the same branch times out if the limiter admits the other one first"({ call }) {
    const check = async (limits: Record<string, number>) => {
      const paid: string[] = [];
      await call(async (run) => {
        const late = gate();
        const ask = async (name: string) => {
          if (name === (run.attempt === 1 ? "b" : "a")) await sleep(837);
          const quote = run.step(`quote-${name}`, () => late.opened.then(() => "quote"));
          if (await Promise.race([quote, sleep(limits[name])])) return;
          late.open();
          await run.effect(`fallback-${name}`, () => paid.push(name));
          await quote;
        };
        await Promise.all(["a", "b"].map(ask));
        replay(run);
      });
      assert.deepEqual(paid, ["a"], JSON.stringify(limits));
    };
    await Promise.all([
      check({ a: 1000, b: 9000 }),
      check({ a: 1550, b: 1550 }),
      check({ a: 2000, b: 2000 }),
    ]);
  },

  async "a stack formatter that throws does not end the worker"({ call }) {
    const format = Reflect.get(Error, "prepareStackTrace");
    const result = await call((run) =>
      run.step("pause", () => {
        Error.prepareStackTrace = () => {
          throw new Error("unexpected");
        };
        const pause = sleep(1, "done");
        Error.prepareStackTrace = format;
        return pause;
      }),
    );
    assert.equal(result, "done");
  },

  async "a random pause is not held as the deadline of a call that no longer queues"({ call }) {
    const seen: string[] = [];
    await call(async (run) => {
      const isReplay = run.attempt > 1;
      const paid = gate();
      const search = () => run.step("search", () => 1).then(() => seen.push("search"));
      const pay = () => {
        seen.push("pay");
        return run.effect("pay", () => paid.open());
      };
      await Promise.all([
        run.step("other", () => paid.opened),
        isReplay ? search() : paid.opened.then(() => queued(100)).then(search),
        sleep(isReplay ? 700 : 1).then(pay),
      ]);
      replay(run);
    });
    assert.deepEqual(seen, ["pay", "search", "pay", "search"]);
  },

  async "a limiter's earlier pause is not mistaken for the deadline"({ call }) {
    const paid: string[] = [];
    await call(async (run) => {
      await payOrFallBack(run, paid, run.attempt > 1 ? queued(2500) : sleep(37), 2050);
      replay(run);
    });
    assert.deepEqual(paid, ["primary"]);
  },

  async "a held deadline does not expire in the moment in which its call begins"({ call }) {
    const paid: string[] = [];
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    await call(async (run) => {
      // The loop is blocked until the limiter is free and the deadline is due for the second time.
      if (run.attempt > 1) void queued(3850).then(block);
      await payOrFallBack(run, paid, run.attempt > 1 ? queued(3900) : Promise.resolve(), 2000);
      replay(run);
    });
    assert.deepEqual(paid, ["primary"]);
  },

  async "a step's deadline waits for its first operation in the next try"({ call }) {
    const paid: string[] = [];
    let tries = 0;
    await call((run) => {
      const tool = async () => {
        await payOrFallBack(run, paid, tries++ ? queued(2500) : Promise.resolve(), 2000);
        if (tries === 1) throw new Error("once more");
      };
      return run.step("tool", tool, { backoff: 0, timeout: 2300 });
    });
    assert.deepEqual(paid, ["primary"]);
  },

  async "long: a step's deadline waits while another run makes the same call"({ call }) {
    const paid: string[] = [];
    const retried = gate();
    const other = retried.opened.then(() =>
      call((run) => run.step("tool", () => run.effect("primary", () => sleep(11_000)))),
    );
    let tries = 0;
    await call((run) => {
      const tool = async () => {
        if (tries++) retried.open();
        await payOrFallBack(run, paid, tries > 1 ? other.then(() => {}) : Promise.resolve(), 2000);
        if (tries === 1) throw new Error("once more");
      };
      return run.step("tool", tool, { backoff: 0 });
    });
    await other;
    assert.deepEqual(paid, ["primary"]);
  },

  async "long: a sibling's call holds it too, and the next one is held again"({ call }) {
    const paid: string[] = [];
    await call(async (run) => {
      const slow = run.step("tool-bob", () => run.effect("primary", () => sleep(14_000)));
      let tries = 0;
      const tool = async () => {
        await payOrFallBack(run, paid, tries++ ? queued(11_000) : Promise.resolve(), 2000);
        const turn = tries > 1 ? queued(3000) : Promise.resolve();
        const next = turn.then(() => run.effect("next", () => paid.push("next")));
        if (!(await Promise.race([next, sleep(2000)]))) paid.push("late");
        if (tries === 1) throw new Error("once more");
      };
      await Promise.all([slow, run.step("tool-ann", tool, { backoff: 0, timeout: 5000 })]);
    });
    assert.deepEqual(paid, ["primary", "next"]);
  },

  async "long: a hold does not use up a later deadline"({ call }) {
    const done = gate();
    const busy = call((run) => run.effect("pay", () => done.opened));
    const race = (where: string) =>
      call((run) => {
        let tries = 0;
        const tool = async () => {
          await Promise.race([tries++ ? done.opened : Promise.resolve(), sleep(2000)]);
          await run.effect("pay", () => 1);
          if (tries === 1) throw new Error("once more");
          return "tool";
        };
        const limited = (work: () => Promise<string>) =>
          Promise.race([where === "durable" ? run.sleep("limit", 25_000) : sleep(25_000), work()]);
        const step = <T>(body: () => Promise<T>) => run.step("tool", body, { backoff: 0 });
        return where === "inside"
          ? step(() => limited(tool))
          : limited(() => run.step("load", () => 1).then(() => step(tool)));
      });
    const winners = await Promise.all(["around", "inside", "durable"].map(race)).finally(done.open);
    await busy;
    assert.deepEqual(winners, ["tool", "tool", "tool"]);
  },
});
