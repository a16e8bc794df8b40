// Added operations keep a run's order, and do not hide an old run from a version marker.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { type Pending, RetryAfter, type Run } from "caxton-sdk";
import * as fc from "fast-check";
import { patience } from "../dist/engine/stuck-steps.js";
import { cases, gate, replay } from "./serving.js";

patience.insertionMillis = 300;

const RUNS = { seed: 1, numRuns: process.env.CAXTON_LONG_TESTS ? 200 : 20 };

/** A key starts with "s" for a step, or with "e" for an effect. */
function generate(below: (limit: number) => number) {
  const key = (name: string) => "se"[below(2)]! + name;
  const old = ["a", "b", "c"]
    .slice(below(3))
    .map((name) => Array.from({ length: 2 + below(3) }, (_, n) => key(`${name}${n}`)));
  const changed = old.map((keys) => [...keys]);
  const first = changed[0]!;
  if (old.length === 1 && below(2)) first.splice(below(first.length), 1);
  for (const name of ["x", "y"].slice(below(2))) {
    const keys = changed[below(changed.length)]!;
    keys.splice(below(keys.length), 0, key(name));
  }
  const opened = below(first.length + 1);
  first.splice(opened, 0, "open");
  first.splice(opened + 1 + below(first.length - opened), 0, "join");
  return { old, changed, isAwaited: below(2) === 1 };
}

const PROGRAMS = fc
  .noBias(fc.array(fc.nat(), { minLength: 40, maxLength: 40 }))
  .map((numbers) => generate((limit) => numbers.pop()! % limit));

const ADDITIONS = ["step", "slow step", "slow steps", "sleep", "all", "any", "moved wait"];

async function add(run: Run, kind: string, other: Pending<unknown>) {
  if (kind === "step") return run.step("added", () => 1);
  if (kind === "slow step") return run.step("added", () => setTimeout(1000));
  if (kind === "sleep") return run.sleep("added", "100ms");
  if (kind === "moved wait") return other.result();
  const first = await run.startStep("added-1", () => setTimeout(1000));
  const second = await run.startStep("added-2", () => setTimeout(2000));
  if (kind === "all") await run.all("join", [first, second]);
  if (kind === "any") await run.any("join", [first, second]);
  await first.result();
  return second.result();
}

cases(0, {
  async "a marker after a moved step recognises an old run"({ call }) {
    const paid: string[] = [];
    await call(async (run) => {
      const isNew = paid.length > 0;
      if (isNew) await run.step("moved", () => 1);
      const way = isNew && (await run.version("way", 1)) ? "new" : "old";
      await run.effect(way, () => paid.push(way));
      if (!isNew) await run.step("moved", () => 1);
      replay(run);
    });
    assert.deepEqual(paid, ["old"]);
  },

  async "long: a marker after a change recognises an old run"({ submit }) {
    const check = async (kind: string, inBranch: boolean) => {
      const paid: string[] = [];
      const handle = await submit(async (run) => {
        const isNew = paid.length > 0;
        const { open, opened } = gate();
        const other = await run.startStep("other", () => opened);
        const buy = async () => {
          if (isNew) await add(run, kind, other);
          const way = isNew && (await run.version("way", 1)) ? "new" : "old";
          await run.effect(way, () => paid.push(way));
          open();
        };
        await (inBranch ? Promise.all([buy(), other.result()]) : buy());
        await other.result();
        if (run.attempt < 3) throw new RetryAfter(0);
        return run.version("later", 1);
      });
      const later = await handle.result({ timeout: "170s" });
      return `${kind}: ${paid.join()}, then version ${String(later)}`;
    };
    const results = ADDITIONS.flatMap((kind) => [check(kind, false), check(kind, true)]);
    assert.deepEqual(
      await Promise.all(results),
      ADDITIONS.flatMap((kind) => Array<string>(2).fill(`${kind}: old, then version 1`)),
    );
  },

  async "long: a waiting step does not keep a replay behind a removed one"({ call }) {
    const ids = new Set<string>();
    await call(async (run) => {
      const { open, opened } = gate();
      const job = await run.startStep(run.attempt > 1 ? "new" : "old", () => opened);
      await run.step("a", () => 1);
      open();
      await job.result();
      ids.add(await run.uuid("id"));
      if (run.attempt < 3) throw new RetryAfter(0);
    });
    assert.equal(ids.size, 1);
  },

  async "a step can wait for a handler that has changed"({ call }) {
    const check = async ({ old, changed, isAwaited }: ReturnType<typeof generate>) => {
      const passes: string[][] = [];
      const calls: string[] = [];
      await call(async (run) => {
        const seen: string[] = [];
        const { open, opened } = gate();
        const step = passes.length && isAwaited ? run.step("beside", () => opened) : undefined;
        const job = passes.length && !step ? await run.startStep("beside", () => opened) : null;
        const branch = async (keys: string[]) => {
          for (const key of keys) {
            if (key === "open") open();
            else if (key === "join") await (step ?? job?.result());
            else if (key.startsWith("s")) await run.step(key, () => calls.push(key));
            else await run.effect(key, () => calls.push(key));
            seen.push(key);
          }
        };
        await Promise.all((passes.length ? changed : old).map(branch));
        if (passes.push(seen) < 3) throw new RetryAfter(0);
      });
      const [first, second, third] = passes as [string[], string[], string[]];
      assert.deepEqual(
        first.filter((key) => second.includes(key)),
        second.filter((key) => first.includes(key)),
      );
      assert.deepEqual(third, second);
      const keys = new Set([...first, ...second]).difference(new Set(["open", "join"]));
      assert.deepEqual(calls.sort(), [...keys].sort());
    };
    await Promise.all(
      (await fc.sample(PROGRAMS, RUNS)).map((program) =>
        check(program).catch((cause: unknown) => {
          throw new Error(`seed ${RUNS.seed}: ${JSON.stringify(program)}`, { cause });
        }),
      ),
    );
  },
});
