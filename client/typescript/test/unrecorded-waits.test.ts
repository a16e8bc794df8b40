// Handlers also wait for native work and limiters, which Caxton does not start.
import assert from "node:assert/strict";
import { pbkdf2, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { type Run } from "caxton-sdk";
import { cases, gate, replay } from "./serving.js";

cases(0, {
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

  async "long: a replay notices a late branch that only the second outcome overtakes"({ call }) {
    let passes = 0;
    const result = await call(async (run) => {
      passes++;
      const seen: number[] = [];
      const gates = [gate(), gate(), gate()];
      await Promise.all(
        ["first", "late", "last"].map(async (key, i) => {
          if (key === "late" && passes === 2) await gates[2]!.opened;
          await run.step(key, () => gates[i - 1]?.opened);
          seen.push(i);
          gates[i]!.open();
        }),
      );
      replay(run);
      return seen;
    });
    assert.deepEqual(result, [0, 1, 2]);
  },

  async "long: a replay notices a late branch that a later operation passes"({ call }) {
    let passes = 0;
    const result = await call(async (run) => {
      passes++;
      const seen: number[] = [];
      const gates = [gate(), gate(), gate()];
      await Promise.all(
        ["first", "late", "last"].map(async (key, i) => {
          if (key === "late" && passes === 2) await gates[2]!.opened;
          if (key === "last") await gates[passes === 2 ? 0 : 1]!.opened;
          await run.step(key, () => gates[i - 1]?.opened);
          seen.push(i);
          gates[i]!.open();
        }),
      );
      replay(run);
      return seen;
    });
    assert.deepEqual(result, [0, 1, 2]);
  },

  async "long: replays give up their order only if a shared limit is lower"({ submit }) {
    for (const limit of [4, 2]) {
      const waiting: (() => void)[] = [];
      let [free, passes, paid] = [limit, 0, 0];
      const fanOut = async (run: Run) => {
        passes++;
        const ended: number[] = [];
        const turns = [gate(), gate(), gate(), gate()];
        await sleep(10);
        await Promise.all(
          turns.map(async (turn, n) => {
            if (run.attempt > 1 && free-- <= 0) await new Promise<void>((go) => waiting.push(go));
            try {
              await run.step(`limited-${n}`, () => turns[n + 1]?.opened);
              await run.effect(`pay-${n}`, () => paid++);
            } finally {
              if (run.attempt > 1 && free++ < 0) waiting.shift()!();
            }
            ended.push(n);
            turn.open();
          }),
        );
        replay(run);
        return ended.join();
      };
      const orders = await Promise.all(
        Array.from({ length: 20 }, async () => (await submit(fanOut)).result()),
      );
      assert.equal(paid, 80);
      if (limit < 4) assert.ok(passes < 60, `${passes} passes`);
      else assert.deepEqual(new Set(orders), new Set(["3,2,1,0"]));
    }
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
});
