// A replay can run other code, or see other values, than the first pass.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { FinalFailure, RetryAfter, type Run } from "caxton-sdk";
import { cases, gate, replay, untilSuspended } from "./serving.js";

type Preparation = (run: Run, key: string) => Promise<unknown>;
const PREPARATIONS: Record<string, Preparation> = {
  nothing: () => Promise.resolve(),
  step: (run, key) => run.step(key, () => 1),
  effect: (run, key) => run.effect(key, () => 1),
  sleep: (run, key) => run.sleep(key, "50ms"),
  started: async (run, key) => void (await run.startSleep(key, "1h")),
  failure: (run, key) => run.step(key, () => Promise.reject(new FinalFailure("no"))).catch(() => 0),
};

cases(0, {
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

  async "a marker in a held effect does not take its question for old code"({ server, submit }) {
    const handle = await submit((run) =>
      run.effect(
        "pay",
        (call) => {
          if (call.number === 1) throw new DOMException("lost", "TimeoutError");
          return run.version("v", 1);
        },
        { holdFor: "ops" },
      ),
    );
    await untilSuspended(server, handle);
    await handle.answer(await handle.question(), "repeat");
    assert.equal(await handle.result({ timeout: "30s" }), 1);
  },

  async "a marker in an effect keeps a call of old code on its path"({ call }) {
    const kinds = Object.values(PREPARATIONS);
    const check = async (old: Preparation, added: Preparation) => {
      const banks: string[] = [];
      const later = await call(async (run) => {
        await run.effect("pay", async () => {
          await old(run, "old");
          if (banks.length) await added(run, "added");
          banks.push(banks.length && (await run.version("v", 1)) ? "new" : "old");
          if (banks.length === 1) throw new DOMException("lost", "TimeoutError");
        });
        return run.version("later", 1);
      });
      assert.deepEqual([later, banks], [1, ["old", "old"]], `${old.name}, ${added.name}`);
    };
    await Promise.all(kinds.flatMap((old) => kinds.map((added) => check(old, added))));
  },

  async "long: a marker is new if the earlier try cannot have reached it"(fixture) {
    const { server, app, worker, submit } = fixture;
    const check = async (stop: string) => {
      let tries = 0;
      const flaky = () => {
        if (tries === 1) throw new DOMException("lost", "TimeoutError");
      };
      const handle = await submit((run) =>
        run.effect(
          "pay",
          async () => {
            tries++;
            await run.step("prepare", () => 1);
            if (stop === "question") await run.ask("approve", "Pay?");
            else if (stop === "unknown") await run.effect("inner", flaky);
            else flaky();
            return run.version("v", 1);
          },
          stop === "lookUp" ? { lookUp: () => undefined } : {},
        ),
      );
      if (stop === "question") {
        await untilSuspended(server, handle);
        await worker.stop();
        await handle.answer(await handle.question(), "yes");
        fixture.worker = await server.serve(app, { cachedRuns: 0 });
      } else if (stop === "unknown") {
        await assert.rejects(handle.result({ timeout: "30s" }), /is unknown/);
        await handle.resume();
      }
      assert.deepEqual([await handle.result({ timeout: "30s" }), tries], [1, 2], stop);
    };
    for (const stop of ["question", "unknown", "lookUp"]) await check(stop);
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
});
