import assert from "node:assert/strict";
import * as fc from "fast-check";
import PQueue from "p-queue";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, gate, replay } from "../serving.js";
import { generate, io } from "./fixtures.js";

type Job = { wait: () => Promise<void>; ask: () => Promise<void> };

const inTurn = async ({ wait, ask }: Job) => {
  await wait();
  await ask();
};
const SHAPES = {
  all: (jobs: Job[]) => Promise.all(jobs.map(inTurn)),
  async unawaited(jobs: Job[]) {
    for (const each of jobs.map(inTurn)) await each;
  },
  chained: (jobs: Job[]) => Promise.all(jobs.map(({ wait, ask }) => wait().then(ask))),
  limited(jobs: Job[]) {
    const queue = new PQueue({ concurrency: 1 });
    return Promise.all(jobs.map(({ wait, ask }) => inTurn({ wait, ask: () => queue.add(ask) })));
  },
  locked(jobs: Job[]) {
    let last = Promise.resolve();
    return Promise.all(
      jobs.map(async ({ wait, ask }) => {
        await wait();
        const [previous, own] = [last, gate()];
        last = own.opened;
        await previous;
        await ask().finally(own.open);
      }),
    );
  },
  async collected(jobs: Job[]) {
    const ready: Job[] = [];
    await Promise.all(jobs.map((job) => job.wait().then(() => ready.push(job))));
    for (const { ask } of ready) await ask();
  },
};
const reads = fc.shuffledSubarray([0, 1, 4, 8], { minLength: 3, maxLength: 3 });
const programs = fc.record({
  shape: fc.constantFrom(...(Object.keys(SHAPES) as (keyof typeof SHAPES)[])),
  prompts: fc.constantFrom("equal", "changed", "distinct"),
  passes: fc.tuple(reads, reads),
  afterStep: fc.boolean(),
  withTool: fc.boolean(),
});

// In these programs, only a tool's closure or a stable prompt shows that the order has changed.
const observable = programs.filter(
  ({ shape, prompts, passes, withTool }) =>
    withTool ||
    prompts === "distinct" ||
    !(shape === "collected" || (shape === "limited" && passes.flat().includes(0))),
);

cases(0, {
  async "long: conversations that I/O reorders keep their answers or are rejected"({ submit }) {
    const seed = Number(process.env.CAXTON_SEED ?? Date.now() % 2 ** 31);
    console.log(`CAXTON_SEED=${seed}`);
    const faults: string[] = [];
    const sample = await fc.sample(observable, { seed, numRuns: 150 });
    // The limiter's first job is the same in both passes.
    sample.push({
      shape: "limited",
      prompts: "changed",
      passes: [
        [8, 4, 1],
        [4, 8, 1],
      ],
      afterStep: true,
      withTool: false,
    });
    const checks = sample.map(async (program) => {
      const { shape, prompts, passes, afterStep, withTool } = program;
      const fault = (what: string) => faults.push(`${what}: ${JSON.stringify(program)}`);
      const paid = new Set<string>();
      const answers = new Map<string, string>();
      const handle = await submit(async (run) => {
        if (afterStep) await run.step("first", () => 1);
        const jobs = ["ann", "bob", "cy"].map((customer, n) => ({
          async wait() {
            for (let left = passes[Number(run.attempt > 1)]![n]!; left--;) await io();
          },
          async ask() {
            const { response } = await generate({
              ...loop,
              prompt: { equal: "go", changed: customer + run.attempt, distinct: customer }[prompts],
              model: scripted(withTool ? ["pay"] : []),
              tools: withTool
                ? {
                    pay: action(() =>
                      paid.has(customer) ? fault("paid twice") : void paid.add(customer),
                    ),
                  }
                : undefined,
            });
            if ((answers.get(customer) ?? response.id) !== response.id) fault("swapped");
            answers.set(customer, response.id);
          },
        }));
        await SHAPES[shape](jobs);
        replay(run);
      });
      // A replay waits for up to a minute while other runs seem to pass a limiter.
      await handle.result({ timeout: "150s" }).catch((error: Error) => {
        if (prompts === "distinct" || !/equal requests|cannot tell/.test(error.message))
          fault(error.message);
      });
    });
    await Promise.all(checks);
    assert.deepEqual(faults, []);
  },
});
