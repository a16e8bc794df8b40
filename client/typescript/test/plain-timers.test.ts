// Handlers use plain timers as deadlines for their operations.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { type Run } from "caxton-sdk";
import pTimeout from "p-timeout";
import { Journal } from "../dist/engine/journal.js";
import { cases, gate, replay } from "./serving.js";

cases(0, {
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

  async "an effect's own timeout leaves its outcome unknown"({ call }) {
    const outcome = (limit: () => Promise<unknown>) => {
      const keys: string[] = [];
      const pay = ({ idempotencyKey }: { idempotencyKey: string }) =>
        keys.push(idempotencyKey) > 1 ? "paid" : Promise.race([gate().opened, limit()]);
      return call((run) => run.effect("pay", pay).catch(() => "fallback"));
    };
    const reject = (message: string) =>
      new Promise((_, no) => setTimeout(() => no(new Error(message)), 5));
    const results = await Promise.all([
      outcome(() => reject("Request to connect.example.com timed out")),
      outcome(() => reject("Error:\nConnection timed out.\nUnable to connect?")),
      outcome(() => reject("Timeout after 5 ms").finally(() => setImmediate())),
      outcome(() => reject("timeout exceeded when trying to connect")),
      outcome(() => reject("declined")),
      outcome(() => sleep(5).then(() => Promise.reject(new Error("invalid timeout")))),
    ]);
    assert.deepEqual(results, ["paid", "paid", "paid", "fallback", "fallback", "fallback"]);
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

  async "an effect in a step waits until the timer that led to the step is recorded"({ call }) {
    const events: string[] = [];
    const send = Reflect.get(Journal.prototype, "sendInOrder");
    const slow = mock.method(
      Journal.prototype,
      "sendInOrder",
      async function (this: Journal, items: Parameters<typeof send>[0]) {
        if (items.some(({ key }) => key === "caxton-timer-1")) {
          await sleep(500);
          events.push("timer");
        }
        return send.call(this, items);
      },
    );
    const paid = gate();
    const pay = (run: Run) => run.effect("pay", () => events.push("pay")).then(paid.open);
    await call((run) =>
      Promise.all([
        run.step("sibling", () => paid.opened),
        sleep(20).then(() => run.step("tool", () => pay(run))),
      ]),
    ).finally(() => slow.mock.restore());
    assert.deepEqual(events, ["timer", "pay"]);
  },

  async "a step ends beside thousands of timers"({ call }) {
    const ticked = gate();
    const result = await call((run) => {
      void Promise.all(Array.from({ length: 2500 }, () => sleep(200))).then(ticked.open);
      return run.step("s", () => ticked.opened.then(() => 7));
    });
    assert.equal(result, 7);
  },
});
