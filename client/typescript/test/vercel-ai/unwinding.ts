import assert from "node:assert/strict";
import { RetryAfter } from "caxton-sdk";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, gate } from "../serving.js";
import { until } from "../until.js";
import { generate } from "./fixtures.js";

interface Internals {
  live: { scheduler: { fail(error: Error): void } };
}

const started = gate();

cases(0, {
  async "tools that outlive their attempt record their own changes, and only those"({ call }) {
    const result = await call(async (run) => {
      const state = { busy: false, seen: 0, turns: 0 };
      const quick = action(async () => {
        await started.opened;
        (run as unknown as Internals).live.scheduler.fail(new RetryAfter(0));
        await new Promise(setImmediate);
        return Object.assign(state, { seen: 1 }).seen;
      });
      const slow = action(async () => {
        Object.assign(state, { busy: true });
        started.open();
        await until(() => state.seen);
        return (state.busy = false);
      });
      try {
        await generate({ ...loop, model: scripted(["quick", "slow"]), tools: { quick, slow } });
      } finally {
        state.turns++;
      }
      return [run.attempt, state];
    });
    assert.deepEqual(result, [2, { busy: false, seen: 1, turns: 1 }]);
  },
});
