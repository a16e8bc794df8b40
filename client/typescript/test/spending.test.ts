// A try spends its reservation unless its cost is known.
import assert from "node:assert/strict";
import { type EffectCall, RetryAfter } from "caxton-sdk";
import { cases } from "./serving.js";

const rejection = (status: number) => Object.assign(new Error("rejected"), { status });
const limit = { key: "acme", unit: "cents", amount: 10_000 };
const charges = [{ budget: "acme", unit: "cents", amount: 10 }];

cases(0, {
  async "only tries that were turned away are free"({ server, call }) {
    await server.http("budgets/put", { limit });
    const free = [
      rejection(503),
      new Error("wrapped", { cause: rejection(529) }),
      new AggregateError([rejection(503), rejection(429)]),
    ];
    const billed = [
      new Error(),
      rejection(500),
      new AggregateError([rejection(503), new Error()]),
      rejection(504),
    ];
    // After the 504, each try repeats a call that is in doubt.
    const tries = [free, billed, free, billed]
      .flat()
      .flatMap((error) => ["text", ""].map((text) => ({ error, text })));
    await call((run) => {
      const model = ({ number }: EffectCall) => {
        const next = tries[number - 1];
        if (!next) return;
        run.say(next.text);
        throw next.error;
      };
      return run.effect("model", model, { charges, tries: 30, backoff: 0 });
    });
    const spent = 10 * (tries.length - 2 * free.length + 1);
    assert.match(
      JSON.stringify(await server.http("budgets/list")),
      new RegExp(`"spent":"${spent}"`),
    );
  },

  async "a free retry needs no reason"({ call }) {
    let passes = 0;
    const attempt = await call((run) => {
      if (!passes++) throw new RetryAfter(0, { charged: false });
      return Promise.resolve(run.attempt);
    });
    assert.equal(attempt, 1);
  },

  async "an unusable result costs what was reported"({ server, call }) {
    await server.http("budgets/put", { limit: { ...limit, key: "large" } });
    const charges = [{ budget: "large", unit: "cents", amount: 10 }];
    const model = ({ spent }: EffectCall) => {
      spent("large", "cents", 7);
      return "x".repeat(2_000_000);
    };
    await assert.rejects(
      call((run) => run.effect("model", model, { charges })),
      /unusable/,
    );
    assert.match(JSON.stringify(await server.http("budgets/list")), /"spent":"7"/);
  },
});
