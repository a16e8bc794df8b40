// Timeouts for a signal that a program builds from a promise of its own instead of a race.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import type { Run } from "caxton-sdk";
import pTimeout from "p-timeout";

import { cases, replay } from "./serving.js";

type Wrapper = (begin: () => Promise<unknown>, millis: number, run: Run) => Promise<unknown>;

function delay(millis: number) {
  const { promise, resolve } = Promise.withResolvers<void>();
  setTimeout(resolve, millis);
  return promise;
}

const deadlines: Record<string, (expire: () => void, millis: number, run: Run) => unknown> = {
  timer: (expire, millis) => setTimeout(expire, millis),
  delay: (expire, millis) => delay(millis).then(expire),
  "delay of Node.js": (expire, millis) => sleep(millis).then(expire),
  sleep: (expire, millis, run) => run.sleep(`deadline-${millis}`, millis).then(expire),
};

const wrappers: Record<string, Wrapper> = {
  "an executor that reads first": (begin, millis) =>
    new Promise((resolve, reject) => {
      begin().then((payload) => (clearTimeout(timer), resolve(payload)), reject);
      const timer = setTimeout(resolve, millis, "late");
    }),
  "an executor that sets its timer first": (begin, millis) =>
    new Promise((resolve, reject) => {
      const timer = setTimeout(resolve, millis, "late");
      begin()
        .finally(() => clearTimeout(timer))
        .then(resolve, reject);
    }),
};
wrappers["an executor with an optional timeout"] = (begin, millis) =>
  new Promise((resolve, reject) => {
    const timer = millis < 1000 ? setTimeout(resolve, millis, "late") : undefined;
    begin().then((payload) => (clearTimeout(timer), resolve(payload)), reject);
  });
const executors = Object.entries(wrappers);
wrappers["an executor after a delay"] = async (begin, millis, run) => {
  const wait = begin();
  await sleep(5);
  return executors[0]![1](() => wait, millis, run);
};
wrappers["p-timeout"] = (begin, milliseconds) =>
  pTimeout(begin(), { milliseconds, fallback: () => "late" });
wrappers["an executor and then p-timeout"] = async (begin, millis, run) => {
  const wait = begin();
  await run.step("prepare", () => 0);
  await executors[0]![1](() => wait, millis, run);
  return wrappers["p-timeout"]!(() => wait, millis, run);
};
wrappers["a peek and then p-timeout"] = async (begin, millis, run) => {
  const wait = begin();
  await Promise.race([wait, Promise.resolve()]);
  return wrappers["p-timeout"]!(() => wait, millis, run);
};
wrappers["p-timeout beside a race"] = async (begin, millis, run) => {
  const wait = begin();
  const limited = wrappers["p-timeout"]!(() => wait, millis, run);
  await Promise.race([wait, Promise.resolve()]);
  return limited;
};
wrappers["a race"] = (begin, millis) => Promise.race([begin(), sleep(millis, "late")]);
for (const [name, deadline] of Object.entries(deadlines))
  wrappers[`withResolvers and a ${name}`] = (begin, millis, run) => {
    const { promise, resolve, reject } = Promise.withResolvers();
    deadline(() => reject(new Error("late")), millis, run);
    begin().then(resolve).catch(reject);
    return promise.catch(() => "late");
  };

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
  "an executor with a reminder": (run, remind) =>
    new Promise((resolve, reject) => {
      setTimeout(() => void remind().catch(reject), 5);
      run.signal("x").then(resolve, reject);
    }),
  async "a listener beside a delay"(run, remind) {
    const read = run.signal("x").then((payload) => payload);
    await delay(5);
    await remind();
    return read;
  },
  async "the promise that follows a settled resolver"(run, remind) {
    const { promise, resolve } = Promise.withResolvers();
    const wait = run.signal("x");
    const passed = wait.then(resolve);
    setTimeout(resolve, 5);
    await promise;
    await remind();
    await passed;
    return wait;
  },
  async "a callback that follows a settled resolver"(run, remind) {
    const { promise, resolve } = Promise.withResolvers();
    const wait = run.signal("x");
    const acknowledged = wait
      .then(resolve)
      .catch(String)
      .then(() => wait);
    setTimeout(resolve, 5);
    await promise;
    await remind();
    return acknowledged;
  },
  async "a longer timeout"(run, remind) {
    const either = Promise.race([run.signal("x"), run.signal("y")]);
    const patient = pTimeout(either, { milliseconds: 5000 });
    await wrappers["p-timeout"]!(() => either, 5, run);
    await remind();
    return patient;
  },
  async "an open race beside a timeout"(run, remind) {
    const wait = run.signal("x");
    const patient = Promise.race([wait, run.sleep("deadline", "5s")]);
    await wrappers["p-timeout"]!(() => wait, 5, run);
    await remind();
    return patient;
  },
  async "a second race of the same waits"(run, remind) {
    const waits = [run.signal("x"), run.signal("y")];
    await wrappers["p-timeout"]!(() => Promise.race(waits), 5, run);
    await remind();
    return Promise.race(waits);
  },
  async "a polled race with other work"(run, remind) {
    const work = run.signal("finished").then(() => "work");
    const done = Promise.race([run.signal("x"), work]);
    await wrappers["p-timeout"]!(() => done, 5, run);
    await remind();
    await run.sleep("rest", 20);
    return Promise.race([done, Promise.resolve("unread")]);
  },
  async "a second race of the same wait and other work"(run, remind) {
    const members = [run.signal("x"), run.signal("stop").then(() => "stop")];
    await wrappers["p-timeout"]!(() => Promise.race(members), 5, run);
    await remind();
    await run.sleep("rest", 20);
    return Promise.race(members);
  },
  async "a second race that is open when the signal arrives"(run, remind) {
    const members = [run.signal("x"), run.signal("stop").then(() => "stop")];
    await wrappers["a race"]!(() => Promise.race(members), 5, run);
    return (await Promise.all([Promise.race(members), remind()]))[0];
  },
  async "a peek at a race"(run, remind) {
    const either = Promise.race([run.signal("x"), run.signal("y")]);
    await Promise.race([either, Promise.resolve()]);
    await remind();
    await run.sleep("rest", 50);
    return Promise.race([either, Promise.resolve("unread")]);
  },
  async "a second race of a branch that returns the signal"(run, remind) {
    const members = [run.signal("x").then((payload) => payload), run.signal("stop")];
    await wrappers["p-timeout"]!(() => Promise.race(members), 5, run);
    await remind();
    return Promise.race(members);
  },
  async "an earlier race of the same wait"(run, remind) {
    const members = [run.signal("x"), run.signal("stop").then(() => "stop")];
    const patient = Promise.race(members);
    await wrappers["p-timeout"]!(() => Promise.race(members), 5, run);
    await remind();
    return patient;
  },
  "a rejecting resolver in an executor": (run, remind) =>
    new Promise((resolve, reject) => {
      const stop = Promise.withResolvers();
      void run.signal("x").then(stop.reject);
      stop.promise.catch(resolve);
      remind().catch(reject);
    }),
  async "a second reader"(run, remind) {
    const wait = run.signal("x");
    const read = wait.then((payload) => payload);
    await wrappers["withResolvers and a timer"]!(() => wait, 5, run);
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
    async "a wrapped wait consumes no signal after its timeout"(fixture) {
      for (const [name, wrapper] of Object.entries(wrappers)) {
        const result = await fixture.call(async (run) => {
          const first = await wrapper(() => run.signal("x"), 20, run);
          await run.step("send", () => fixture.signal(run, "x", 7));
          replay(run);
          return [first, await run.signal("again", { name: "x", timeout: "5s" })];
        });
        assert.deepEqual(result, ["late", 7], name);
      }
    },

    async "a race of signals consumes none between its timeout and its next reader"({
      call,
      signal,
    }) {
      for (const [name, wrapper] of Object.entries(wrappers)) {
        const result = await call(async (run) => {
          let either!: Promise<unknown>;
          const stop = run.signal("y");
          void stop.then(String);
          const begin = () => (either = Promise.race([run.signal("x"), stop]));
          const first = await wrapper(begin, 20, run);
          await run.step("send", () => signal(run, "x", 7));
          const second = await run.signal("again", { name: "x", timeout: "5s" });
          await run.step("send-more", () => signal(run, "y", 8));
          const third = await either;
          replay(run);
          return [first, second, third];
        });
        assert.deepEqual(result, ["late", 7, 8], name);
      }
    },

    async "a race with other work that drops a signal after its timeout fails the run"({
      call,
      signal,
    }) {
      for (const [name, wrapper] of Object.entries(wrappers))
        for (const polls of [1, 2]) {
          const dropping = call(async (run) => {
            const stop = run.signal("stop").then(() => "stop");
            const wait = run.signal("x");
            await Promise.race([wait, run.sleep("first", 1)]);
            for (let poll = 0; poll < polls; poll++)
              await wrapper(() => Promise.race([wait, stop]), 20, run.scope(`poll-${poll}`));
            await run.step("send", () => signal(run, "x", 7));
            await run.sleep("rest", 50);
            await run.signal("again", { name: "x", timeout: "5s" });
          });
          await assert.rejects(dropping, /'x' received signal 'x' after .* lost a race/, name);
        }
    },

    async "a losing helper that returns data of its signal fails the run"({ call, signal }) {
      const helpers: [(reply: { text: string }) => unknown, boolean][] = [
        [({ text }) => text, true],
        [({ text }) => `The customer said "${text}".`, false],
        [({ text }) => ({ kind: "reply", lines: [text] }), false],
        [() => "yesterday", false],
        [() => true, false],
        [({ text }) => `reply=${text}`, false],
      ];
      const warned = mock.method(console, "warn").mock;
      for (const [index, [convert, fails]] of helpers.entries()) {
        const result = call(async (run) => {
          const read = async () =>
            convert(await run.signal<{ text: string }>(`x${index}`, { name: "x" }));
          await Promise.race([read(), run.sleep("deadline", 20)]);
          await run.step("remind", () => signal(run, "x", { text: "yes", urgent: true }));
          await run.sleep("rest", 20);
          await run.step("send", () => signal(run, "x", 2));
          return run.signal("again", { name: "x" });
        });
        if (fails) await assert.rejects(result, /'x0' received signal 'x' after .* lost a race/);
        else assert.equal(await result, 2);
      }
      // Each replay warns again.
      const keys = warned.calls.flatMap(
        (each) => /^'(\w+)' .* never be read/.exec(String(each.arguments[1]))?.[1] ?? [],
      );
      warned.restore();
      assert.deepEqual([...new Set(keys)], ["x1", "x2", "x5"]);
    },

    async "a wait that timed out inside a finished step consumes no signal"({ call, signal }) {
      const result = await call(async (run) => {
        await run.step("poll", () => wrappers["p-timeout"]!(() => run.signal("x"), 300, run));
        // As after a crash, no further write shows this pass that the signal has arrived.
        if (run.attempt === 1) await signal(run, "x", 7);
        replay(run);
        return run.signal("again", { name: "x", timeout: "5s" });
      });
      assert.equal(result, 7);
    },

    async "a timeout leaves the other waits of its helper alone"({ call, signal }) {
      for (const [name, wrapper] of executors)
        for (const order of [
          ["x", "y"],
          ["y", "x"],
        ])
          for (const prepared of [false, true]) {
            const result = await call(async (run) => {
              const waits = new Map(prepared ? order.map((key) => [key, run.signal(key)]) : []);
              const limited = order.map((key) =>
                wrapper(() => waits.get(key) ?? run.signal(key), key === "x" ? 5000 : 20, run),
              );
              const late = await limited[order.indexOf("y")];
              await run.step("send", () => Promise.all([signal(run, "y", 1), signal(run, "x", 2)]));
              const seen = [late, await limited[order.indexOf("x")]];
              replay(run);
              return [...seen, await run.signal("again", { name: "y", timeout: "5s" })];
            });
            assert.deepEqual(result, ["late", 2, 1], `${name}: ${order.join()} ${prepared}`);
          }
    },

    async "an executor that drops a signal after its timeout fails the run"({ call, signal }) {
      for (const name of ["delay", "delay of Node.js", "sleep"]) {
        const dropping = call(async (run) => {
          await new Promise((resolve, reject) => {
            run.signal("x").then(resolve, reject);
            deadlines[name]!(() => resolve("late"), 20, run);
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
          replay(run);
          return [first, await run.signal("again", { name: "x" })];
        });
        assert.deepEqual(result, [1, 2], name);
      }
    },
  });
