// The newer built-in types of JavaScript, as a handler's values and errors.
import assert from "node:assert/strict";
import { test } from "node:test";

import { App, type EffectFailed, KeyedAgent } from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { z } from "zod";

import { cases, replay } from "./serving.js";

cases(0, {
  async "a failure keeps the error that a disposal has suppressed"({ call }) {
    const result = await call(async (run) => {
      const pay = () => {
        using cleanups = new DisposableStack();
        cleanups.defer(() => assert.fail("cannot close"));
        throw new RangeError("declined");
      };
      const { cause, traceback } = await run.effect("pay", pay).catch((e: EffectFailed) => e);
      replay(run);
      assert(cause instanceof SuppressedError);
      return [(cause.error as Error).message, String(cause.suppressed), /declined/.test(traceback)];
    });
    assert.deepEqual(result, ["cannot close", "RangeError: declined", true]);
  },

  async "a sleep can end at a Temporal instant"({ call }) {
    await call((run) => run.sleepUntil("past", Temporal.Instant.fromEpochMilliseconds(1)));
    await assert.rejects(
      call((run) => run.sleepUntil("day", Temporal.PlainDate.from("2027-01-01") as never)),
      /the end time/,
    );
  },
});

test("an input keeps the digits of raw JSON", async (t) => {
  const app = new App();
  const echo = app.task("echo", (_, input: { id: unknown }) => String(input.id));
  await (await testServer(t)).serve(app);
  const { rawJSON } = JSON as JSON & { rawJSON: (text: string) => unknown };
  assert.equal(await echo.call({ id: rawJSON("12345678901234567891") }), "12345678901234567891");
  assert.equal(await echo.call({ id: rawJSON('"a"') }), "a");
});

test("a generated default keeps its Temporal value, and one with private fields is rejected", async (t) => {
  const app = new App();
  const keys: string[] = [];
  let count = 0;
  const day = () => Temporal.PlainDate.from("2027-01-01").add({ days: count++ });
  const input = z.object({ day: z.custom<Temporal.PlainDate>().default(day) });
  const pay = app.task("pay", { input, backoff: 0 }, async (run, { day }) => {
    await run.effect(`pay-${day.day}`, ({ idempotencyKey }) => void keys.push(idempotencyKey));
    replay(run);
  });
  class Id {
    readonly #number = count++;
    toJSON() {
      return this.#number;
    }
  }
  const withId = z.object({ id: z.custom<Id>().default(() => new Id()) });
  const find = app.task("find", { input: withId }, () => 0);
  await (await testServer(t)).serve(app);
  await pay.call({});
  assert.equal(keys.length, 1);
  await assert.rejects(find.call({}), /\$\.id: the schema generates a class instance/);
});

test("an effect sees buffers and Temporal values in keyed state, but cannot change them", async (t) => {
  const app = new App();
  const due = z.string().transform((text) => Temporal.PlainDate.from(text));
  const initial = { due: due.parse("2027-01-01"), note: Buffer.from("hi") };
  const schema = z.object({ due, note: z.custom<typeof initial.note>() });
  const plan = new KeyedAgent(app, "plan", initial, { schema });
  const read = plan.method("read", (run, state) =>
    run.effect("mail", () => `${state.value.note.toString()} ${state.value.due.day}`),
  );
  const change = plan.method("change", (run, state) =>
    run.step("move", () => void (state.value.due = due.parse("2027-02-02"))),
  );
  await (await testServer(t)).serve(app);
  assert.equal(await read.call("a"), "hi 1");
  await assert.rejects(change.call("a"), /cannot be changed inside a step/);
});

test("a document key with half of a character is rejected", async (t) => {
  const { documents } = (await testServer(t)).client();
  const key = "a😀".slice(0, 2);
  for (const use of [
    () => documents.put(key, 1),
    () => documents.get(key),
    () => documents.delete(key),
    () => documents.deletePrefix(key),
    () => documents.keys(key).next(),
  ])
    await assert.rejects(use, /half of a character/);
});
