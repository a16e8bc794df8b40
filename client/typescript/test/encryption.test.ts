// Runs encryption-cases.json, which all SDKs share. The Python tests drive encrypted-worker.ts.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { AesGcmCodec, DocumentBatch } from "caxton-sdk";
import { Envelopes } from "../dist/transport/envelopes.js";
import { BYTES, FAILURES, INPUTS, TEXTS } from "../dist/transport/payload-fields.js";
import { cases as served } from "./serving.js";

const cases = JSON.parse(readFileSync("../src/test/resources/encryption-cases.json", "utf8")) as {
  keys: string;
  values: Record<"plain" | "context" | "bytes" | "text" | "older", string>[];
  fields: Record<string, string[]>;
} & Record<"unreadable" | "invalid_keys" | "hints", Record<string, string>>;
const envelopes = new Envelopes(new AesGcmCodec(cases.keys));

test("encrypted values have the shared format", () => {
  for (const { plain, context, bytes, text, older } of cases.values) {
    const data = Buffer.from(plain);
    assert.deepEqual(envelopes.seal(data, context), Buffer.from(bytes, "base64"));
    assert.equal(envelopes.sealText(plain, context), text);
    assert.deepEqual(envelopes.open(Buffer.from(text)), data);
    assert.deepEqual(envelopes.open(Buffer.from(older, "base64")), data);
    assert.notDeepEqual(envelopes.seal(data), envelopes.seal(data));
  }
  for (const [failure, hint] of Object.entries(cases.hints))
    assert(envelopes.sealFailure(failure).endsWith(`:${hint};`));
  const own = [INPUTS, BYTES, FAILURES, TEXTS].map((fields) => [...fields]);
  assert.deepEqual(own, Object.values(cases.fields));
});

test("a document that looks encrypted is rejected", () => {
  assert.throws(() => new DocumentBatch().put("a", Buffer.from("caxton-encrypted::x")), /reserved/);
});

test("bad keys are explained", () => {
  for (const [error, value] of Object.entries(cases.unreadable))
    assert.throws(() => envelopes.open(Buffer.from(value, "base64")), new RegExp(error));
  for (const [error, keys] of Object.entries(cases.invalid_keys))
    assert.throws(() => new AesGcmCodec(keys), new RegExp(error));
});

served(0, {
  async "long: a call that lacks a key repeats only while attempts last"({ call }) {
    let calls = 0;
    const pay = () => {
      calls++;
      envelopes.open(Buffer.from("caxton-encrypted::other:x"));
    };
    await assert.rejects(
      call((run) => run.effect("pay", pay), 2),
      /cannot decrypt/,
    );
    assert.equal(calls, 2);
  },
});
