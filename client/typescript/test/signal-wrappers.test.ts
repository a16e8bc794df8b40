// Timeouts for a signal that a program builds from a promise of its own instead of a race.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import type { Run } from "caxton-sdk";

import { cases, replay } from "./serving.js";

type Wrapper = (wait: Promise<unknown>, run: Run) => Promise<unknown>;

function delay(millis: number) {
  const { promise, resolve } = Promise.withResolvers<void>();
  setTimeout(resolve, millis);
  return promise;
}

const deadlines: Record<string, (expire: () => void, run: Run) => unknown> = {
  timer: (expire) => setTimeout(expire, 20),
  delay: (expire) => delay(20).then(expire),
  "delay of Node.js": (expire) => sleep(20).then(expire),
  sleep: (expire, run) => run.sleep("deadline", 20).then(expire),
};

const recognized = Object.entries(deadlines).flatMap(([name, deadline]): [string, Wrapper][] => [
  [
    `its resolver and a ${name}`,
    (wait, run) => {
      const { promise, resolve, reject } = Promise.withResolvers();
      wait.then(resolve, reject);
      deadline(() => reject(new Error("late")), run);
      return promise.catch(() => "late");
    },
  ],
  [
    `a callback and a ${name}`,
    (wait, run) => {
      const { promise, resolve, reject } = Promise.withResolvers();
      deadline(() => resolve("late"), run);
      wait.then((payload) => resolve({ payload }), reject);
      return promise;
    },
  ],
]);

/** Each of these reads its signal after a timer has settled another promise. */
const readers: Record<string, (run: Run, remind: () => Promise<unknown>) => Promise<unknown>> = {
  "an executor with a delay": (run, remind) =>
    new Promise((resolve, reject) => {
      run.signal("x").then(resolve, reject);
      delay(5).then(remind).catch(reject);
    }),
  "an executor with a delay of Node.js": (run, remind) =>
    new Promise((resolve, reject) => {
      run.signal("x").then(resolve, reject);
      sleep(5).then(remind).catch(reject);
    }),
  async "a listener beside the handler's own delay"(run, remind) {
    const wait = run.signal("x");
    const { promise, resolve } = Promise.withResolvers<void>();
    setTimeout(resolve, 5);
    const other = delay(5);
    const read = wait.then((payload) => payload);
    await Promise.all([promise, other]);
    await remind();
    return read;
  },
  async "a listener that is added after an await"(run, remind) {
    const wait = run.signal("x");
    await run.step("prepare", () => 0);
    const { promise, resolve } = Promise.withResolvers<void>();
    setTimeout(resolve, 5);
    const read = wait.then((payload) => payload);
    await promise;
    await remind();
    return read;
  },
  "a helper with a delay": (run, remind) =>
    ((wait) => {
      const { promise, resolve, reject } = Promise.withResolvers();
      delay(5).then(remind).catch(reject);
      wait.then((payload) => resolve(payload), reject);
      return promise;
    })(run.signal("x")),
  async "a second reader"(run, remind) {
    const wait = run.signal("x");
    const read = wait.then((payload) => payload);
    await recognized[0]![1](wait, run);
    await remind();
    return read;
  },
  async "a second reader beside an executor"(run, remind) {
    const wait = run.signal("x");
    const read = wait.then((payload) => payload);
    await new Promise((resolve) => {
      void wait.then(resolve);
      void sleep(5).then(resolve);
    });
    await remind();
    return read;
  },
  "a join in an executor": (run, remind) =>
    new Promise((resolve, reject) => {
      const last = remind().then(() => run.sleep("rest", 50));
      Promise.all([run.signal("x"), last]).then(([payload]) => resolve(payload), reject);
    }),
};

for (const cachedRuns of [0, 10])
  cases(cachedRuns, {
    async "a wait in a promise from withResolvers consumes no signal after its timeout"(fixture) {
      for (const [name, wrapper] of recognized) {
        const result = await fixture.call(async (run) => {
          const first = await wrapper(run.signal("x"), run);
          await run.step("send", () => fixture.signal(run, "x", 7));
          replay(run);
          return [first, await run.signal("again", { name: "x", timeout: "5s" })];
        });
        assert.deepEqual(result, ["late", 7], name);
      }
    },

    async "an executor that drops a signal after its timeout fails the run"({ call, signal }) {
      for (const name of ["delay", "delay of Node.js", "sleep"]) {
        const dropping = call(async (run) => {
          await new Promise((resolve, reject) => {
            run.signal("x").then(resolve, reject);
            deadlines[name]!(() => resolve("late"), run);
          });
          await run.step("send", () => signal(run, "x", 7));
          await run.sleep("rest", 20);
          await run.signal("again", { name: "x", timeout: "5s" });
        });
        await assert.rejects(dropping, /'x' received signal 'x' after .* lost a race/, name);
      }
    },

    async "a wait that is still read gets its signal"({ call, signal }) {
      for (const [name, reader] of Object.entries(readers)) {
        const result = await call(async (run) => {
          const first = await reader(run, () => run.step("remind", () => signal(run, "x", 1)));
          await run.step("send", () => signal(run, "x", 2));
          return [first, await run.signal("again", { name: "x" })];
        });
        assert.deepEqual(result, [1, 2], name);
      }
    },
  });
