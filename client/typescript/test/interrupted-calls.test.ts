// Calls can be aborted, lose a race, or outlast their step or worker.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { EffectUnknown } from "caxton-sdk";
import { cases, gate, replay, untilSuspended } from "./serving.js";

cases(0, {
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

  async "the handler's abort is recognized when a client replaces its reason"({ call }) {
    let calls = 0;
    const result = await call(async (run) => {
      const hedge = new AbortController();
      const begun = gate();
      const ask = async () =>
        await run.effect("slow", () => {
          calls++;
          begun.open();
          return sleep(60_000, "slow", { signal: hedge.signal }).catch(() => {
            throw new DOMException("The request was aborted", "AbortError");
          });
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

  async "effects that share an aborted signal get a new one in the next attempt"({ call }) {
    const result = await call((run) => {
      const signal = run.attempt === 1 ? AbortSignal.abort() : undefined;
      return Promise.all([0, 1].map((i) => run.effect(`m${i}`, () => sleep(1, i, { signal }))));
    });
    assert.deepEqual(result, [0, 1]);
  },

  async "a hung step that lost a race does not hold up the result"({ call }) {
    const result = await call((run) =>
      Promise.race([run.step("hung", () => gate().opened), run.step("quick", () => 1)]),
    );
    assert.equal(result, 1);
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
