// Replays can deadlock when each holds some permits of a shared limiter.
import assert from "node:assert/strict";
import { type Run } from "caxton-sdk";
import { cases, gate, replay } from "./serving.js";

cases(0, {
  async "long: replays take turns at a limiter"({ submit }) {
    const waiting: (() => void)[] = [];
    const allTaken = gate();
    const firstSeen = new Set<number>();
    let free = 4;
    const pair = async (run: Run) => {
      const ended: number[] = [];
      const first = gate();
      const replays = run.attempt > 1;
      await Promise.all(
        [0, 1].map(async (n) => {
          if (replays && n) await allTaken.opened;
          if (replays && free-- <= 0) await new Promise<void>((go) => waiting.push(go));
          if (free <= 0) allTaken.open();
          try {
            await run.step(`call-${n}`, () => (n ? undefined : first.opened));
          } finally {
            if (replays && free++ < 0) waiting.shift()!();
          }
          if (ended.push(n) === 1) firstSeen.add(n);
          first.open();
        }),
      );
      replay(run);
    };
    await Promise.all(Array.from({ length: 20 }, async () => (await submit(pair)).result()));
    assert.deepEqual([...firstSeen], [1]);
  },
});
