import assert from "node:assert/strict";
import { test } from "node:test";
import { z } from "zod";

import { EffectUnknown, FinalFailure, StepFailed, TimeoutError } from "../dist/errors.js";
import { classify, isTransient, Kind, read, record } from "../dist/failure/index.js";

test("the most doubtful cause decides", () => {
  const cause = new TimeoutError();
  const refused = Object.assign(new Error(), { code: "ECONNREFUSED" });
  for (const [error, kind] of [
    [new Error("timeout"), Kind.FAILED],
    [Object.assign(new Error(), { syscall: "open" }), Kind.SUSPECT],
    [new EffectUnknown("", { cause: refused }), Kind.UNKNOWN],
    [new FinalFailure("", { cause }), Kind.FINAL],
    [Object.assign(new StepFailed("k", "f"), { cause }), Kind.FAILED],
    [new AggregateError([new FinalFailure(), refused, new Error("", { cause })]), Kind.UNKNOWN],
  ] as const) {
    assert.equal(classify(error).kind, kind);
    assert.equal(isTransient(error), kind === Kind.UNKNOWN);
  }
});

test("the cause keeps plain properties but no credentials", () => {
  class Declined extends RangeError {}
  const kept = { amount: 1n, details: { at: [new Date(5)] } };
  const error = new Declined("no", { cause: new TimeoutError("late") });
  Object.assign(error, kept, { apiKey: "hunter2", url: "db://u:hunter2@h/p?k=hunter2" });

  const { type, cause, traceback } = read(record(error), "");

  assert.deepEqual([type, cause.constructor.name], ["Declined", "Declined"]);
  assert.ok(cause instanceof RangeError && cause.cause instanceof TimeoutError);
  assert.deepEqual({ ...cause }, { ...kept, url: "db://h/p" });
  assert.ok(cause instanceof Declined && !(new RangeError() instanceof Declined));
  assert.match(traceback, /failures\.test/);
});

test("any thrown value is recorded within the limit", () => {
  const huge = new Error("\0".repeat(100_000));
  huge.cause = huge;
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  for (const error of [huge, proxy, undefined, null, "text", Symbol(), 1n, { status: 429 }]) {
    assert.ok(record(error).length <= 32 * 1024);
    assert.equal(read(record(error), "").type, "Error");
  }
});

test("an entry without a record is read from its text", () => {
  for (const data of ["", "null", '{"type":1}']) {
    for (const [text, ...expected] of [
      ["failed, says the handler: KeyError: 'price'", "KeyError", "'price'"],
      ["java.io.IOException: a: b", "IOException", "a: b"],
      ["failed, says ann", "", "failed, says ann"],
    ] as const) {
      const { type, message } = read(Buffer.from(data), text);
      assert.deepEqual([type, message], expected);
    }
  }
  assert.ok(read(undefined, "TypeError: x").cause instanceof TypeError);
});

test("a recorded ZodError keeps its class and its issues", () => {
  const { error } = z.object({ count: z.number() }).safeParse({ count: "many" });
  const { cause } = read(record(error), "");
  assert.ok(cause instanceof z.ZodError);
  assert.deepEqual(cause.issues, error!.issues);
});
