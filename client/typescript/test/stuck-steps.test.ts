// Code that has failed does not wait forever for a step that waits for it.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { FinalFailure, type Run } from "caxton-sdk";
import { patience } from "../dist/engine/stuck-steps.js";
import { cases, gate } from "./serving.js";

patience.millis = 500;

async function failBeside(run: Run, consumer: Promise<unknown>) {
  const producer = run
    .step("produce", () => 1)
    .then(() => Promise.reject(new FinalFailure("broke")));
  await Promise.all([consumer, producer]);
}

cases(0, {
  async "a failure is reported although a consumer waits"({ call }) {
    const never = () => gate().opened;
    const pipeline = (run: Run) => failBeside(run, run.step("consume", never));
    const handlers: ((run: Run) => unknown)[] = [
      pipeline,
      (run) => run.step("outer", () => pipeline(run)),
      (run) => run.effect("outer", () => pipeline(run)),
      (run) =>
        failBeside(
          run,
          run.step("consume", () => run.step("inner", never)),
        ),
      (run) => run.startStep("consume", never).then(() => failBeside(run, Promise.resolve())),
    ];
    await Promise.all(handlers.map((handler) => assert.rejects(call(handler), /broke/)));
  },

  async "a slow step that is not stuck finishes"({ call }) {
    let finished = 0;
    const work = () => sleep(2500).then(() => ++finished);
    const consumers = [
      (run: Run) => run.step("consume", work, { timeout: "1m" }),
      (run: Run) =>
        run.step("consume", () => run.effect("pay", () => sleep(2500)).then(() => ++finished)),
    ];
    await Promise.all(
      consumers.map((consumer) =>
        assert.rejects(
          call((run) => failBeside(run, consumer(run))),
          /broke/,
        ),
      ),
    );
    assert.equal(finished, 2);
  },
});
