// The process-wide hooks order a handler's plain timers, and leave other code alone.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { RetryAfter, type Run, StepFailed } from "caxton-sdk";
import { cases, gate } from "./serving.js";

const plainEmit = process.emit.bind(process);

/** Returns a handler whose result has what two passes observed. */
function twice(observe: (run: Run) => Promise<unknown>) {
  const seen: unknown[] = [];
  return async (run: Run) => {
    const value = await observe(run);
    await run.now("end");
    if (seen.push(value) < 2) throw new RetryAfter(0);
    return seen;
  };
}

cases(0, {
  async "a chain of timers keeps its place before an outcome"({ call }) {
    const ann = gate();
    const handler = twice(async (run) => {
      const found: string[] = [];
      void run.signal("unused");
      const bob = run.step("bob", () => ann.opened).then(() => found.push("bob"));
      await run.step("ann", () => 0);
      await sleep(10);
      found.push(await sleep(10, "ann"));
      ann.open();
      await bob;
      return found.join();
    });
    assert.deepEqual(await call(handler), ["ann,bob", "ann,bob"]);
  },

  async "timers that began at different times keep their order"({ call }) {
    const handler = twice(async (run) => {
      const found: string[] = [];
      const one = async (name: string, work: number, pause: number) => {
        await run.step(name, () => sleep(work));
        found.push(await sleep(pause, name));
      };
      await Promise.all([one("ann", 0, 200), one("bob", 100, 150)]);
      return found.join();
    });
    const [first, second] = (await call(handler)) as string[];
    assert.equal(second, first);
  },

  async "a replayed timer has its context and arguments, and can be refreshed"({ call }) {
    const storage = new AsyncLocalStorage<string>();
    const handler = twice(async (run) => {
      const seen: unknown[] = [];
      const done = gate();
      const ring = (text: string) => {
        if (seen.push(text, storage.getStore()) > 2) done.open();
        else timer.refresh();
      };
      const timer = storage.run("b", () => setTimeout(ring, 5, "a"));
      await Promise.all([run.step("s", () => done.opened), done.opened]);
      return seen.join("");
    });
    assert.deepEqual(await call(handler), ["abab", "abab"]);
  },

  async "a timeout that ended unused does not win a replay"({ call }) {
    const handler = twice(async (run) => {
      const limit = sleep(200, "late");
      const lock = new Promise((resolve) => setImmediate(() => setImmediate(resolve, "locked")));
      const winner = await Promise.race([lock, limit]);
      await run.step("s", () => limit);
      return winner;
    });
    const [first, second] = (await call(handler)) as string[];
    assert.equal(second, first);
  },

  async "a library that restores process.emit does not expose an unwinding"({ call }) {
    await call(async (run) => {
      process.emit = plainEmit;
      const later = run.sleep("a", 50).then(() => 1);
      await run.sleep("b", 50);
      return later;
    });
  },

  "a rejection outside a handler reaches the process"() {
    const listeners = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection");
    const heard = process.emit("unhandledRejection", new StepFailed("k", "no"), Promise.resolve());
    for (const listener of listeners) process.on("unhandledRejection", listener);
    assert.equal(heard, false);
    return Promise.resolve();
  },
});
