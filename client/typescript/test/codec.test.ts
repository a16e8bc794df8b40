import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";

import Anthropic from "@anthropic-ai/sdk";
import { zodOutputFormat } from "@anthropic-ai/sdk/helpers/zod";
import { LongDecimal } from "caxton-sdk";
import * as fc from "fast-check";
import OpenAI from "openai";
import { zodResponseFormat, zodTextFormat } from "openai/helpers/zod";
import { z } from "zod";

import { decode, encode, parse, type Schema, withGeneratedDefaults } from "../dist/codec.js";

const RUNS = { seed: 1, numRuns: process.env.CAXTON_LONG_TESTS ? 20_000 : 300 };
const stored = <T>(value: T, sort = false) => parse(encode(value, "it", sort), "it") as T;
const read = <T>(json: string, schema?: Schema<T>) => decode(Buffer.from(json), schema, "it");

test("generated values come back unchanged", async () => {
  const name = fc.oneof(
    fc.string(),
    fc.constantFrom("$python", "__proto__", "type", "parsed_output", "\ud83d", '" \t :', "1e999"),
  );
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      name,
      fc.constantFrom(null, true, { type: "Buffer", data: [1] }),
      fc.double().filter((number) => Number.isFinite(number) && !Object.is(number, -0)),
      fc.bigInt({ min: 2n ** 53n }),
      fc.bigInt({ min: 10n ** 17n }).map((digits) => new LongDecimal(`0.${digits}1`)),
      fc.uint8Array().map((bytes) => Buffer.from(bytes)),
      fc.array(fc.option(tie("value"), { nil: undefined })),
      fc.dictionary(name, tie("value"), { noNullPrototype: true }),
    ),
  }));
  await fc.assert(
    fc.property(value, fc.boolean(), (each, sort) => {
      assert.deepEqual(stored(each, sort), each);
    }),
    RUNS,
  );
});

test("plain JSON and buffers have their usual bytes", () => {
  const value = {
    a: [1.5, null, "é"],
    b: Buffer.from("x"),
    c: new Date(0),
    d: undefined,
  };
  assert.equal(encode(value, "it", false).toString(), JSON.stringify(value));
  assert.deepEqual(read('{"a" \t :1,"$python" \t :{"name":"A"}}'), { a: 1 });
});

test("a value that JSON would turn into null is rejected", () => {
  for (const at of [new Date(NaN), Symbol(), [() => 1]]) {
    assert.throws(() => encode({ at }, "it"), /'(at|0)' .* not JSON/);
  }
});

test("a schema chooses the form of a value", async () => {
  const long = "1.123456789012345678";
  const forms = z.tuple([z.number(), z.string(), z.unknown()]);
  assert.deepEqual(await read(`[${long},${long},${long}]`, forms), [
    Number(long),
    long,
    new LongDecimal(long),
  ]);
  assert.deepEqual(read("[0.10000000000000001,1e999]"), [0.1, new LongDecimal("1e999")]);
  const json = z.tuple([z.null(), z.strictObject({ type: z.string(), data: z.int().array() })]);
  assert.deepEqual(await decode(encode([undefined, Buffer.of(1)], "it"), json, "it"), [
    null,
    Buffer.of(1).toJSON(),
  ]);
  assert.deepEqual(
    await read('"1970-01-01T01:00:00+01:00[Europe/Berlin]"', z.coerce.date()),
    new Date(0),
  );
});

test("generated defaults are fixed", async () => {
  let clock = 0;
  const data = Buffer.from('{"link":"https://example.com/","at":"2030-01-01"}');
  const dated = z.object({ day: z.date().default(() => new Date(clock)) });
  const schemas: Schema<unknown>[] = [
    dated,
    dated.extend({ link: z.string().transform((link) => new URL(link)) }),
    dated.transform(() => new Map([[BigInt(clock), new Set([undefined, NaN])]])),
  ];
  for (const schema of schemas) {
    const value = await decode(data, schema, "it");
    const fixed = await withGeneratedDefaults(data, schema, value);
    clock++;
    assert(fixed);
    assert.deepEqual(await decode(fixed, schema, "it"), value);
    await assert.rejects(withGeneratedDefaults(fixed, schema, value), /only a run's history/);
  }
  const plain = z.object({ at: z.coerce.date() });
  assert.equal(
    await withGeneratedDefaults(data, plain, await decode(data, plain, "it")),
    undefined,
  );
});

test("the official model clients send the same next request", async (t) => {
  const answer = '{"count":1}';
  const requests: string[] = [];
  const body = JSON.stringify({
    object: "response",
    choices: [
      {
        finish_reason: "new",
        message: { role: "assistant", content: answer, new: 1 },
      },
    ],
    output: [
      { type: "new" },
      { type: "message", content: [{ type: "output_text", text: answer }] },
    ],
    content: [{ type: "text", text: answer }, { type: "new" }],
  });
  const server = createServer((request, response) => {
    void text(request).then((received) => {
      requests.push(received);
      response
        .writeHead(200, {
          "content-type": "application/json",
          "x-request-id": "r",
        })
        .end(body);
    });
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const options = {
    baseURL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    apiKey: "test",
  };
  const [openai, anthropic] = [new OpenAI(options), new Anthropic(options)];
  const [model, count] = ["m", z.object({ count: z.number() })];

  async function check<T>(
    call: (history: never[]) => Promise<T>,
    next: (response: T) => unknown[],
  ) {
    const response = await call([]);
    assert.deepEqual(stored(response), response);
    for (const each of [response, stored(response)]) await call(next(each) as never[]);
    assert.equal(requests.at(-1), requests.at(-2));
    return stored(response);
  }

  const chat = await check(
    (messages) =>
      openai.chat.completions.parse({
        model,
        messages,
        response_format: zodResponseFormat(count, "c"),
      }),
    ({ choices }) => [choices[0]?.message],
  );
  assert.equal(Reflect.get(chat, "_request_id"), "r");
  await check(
    (input) =>
      openai.responses.parse({
        model,
        input,
        text: { format: zodTextFormat(count, "c") },
      }),
    ({ output }) => output,
  );
  const message = await check(
    (messages) =>
      anthropic.messages.parse({
        model,
        messages,
        max_tokens: 1,
        output_config: { format: zodOutputFormat(count) },
      }),
    ({ content }) => [{ role: "assistant", content }],
  );
  assert.deepEqual(Reflect.get(message.content[0] ?? {}, "parsed_output"), {
    count: 1,
  });
});

test("a schema can ask for the class and the unset fields of a Python value", async () => {
  const signal = '{"why" \t :null,"limit" \t :10,"by":null,"$python" \t :{"name":"Reject"}}';
  const fields = { why: z.string().optional(), limit: z.number(), by: z.string().nullable() };
  const [approve, reject] = [
    z.object({ type: z.literal("Approve") }),
    z.object({ type: z.literal("Reject"), ...fields }),
  ];
  assert.equal(JSON.stringify(await read(signal)), '{"why":null,"limit":10,"by":null}');
  assert.deepEqual(await read(signal, z.strictObject(fields)), { limit: 10, by: null });
  for (const union of [z.union([approve, reject]), z.discriminatedUnion("type", [approve, reject])])
    assert.deepEqual(await read(signal, union), { type: "Reject", limit: 10, by: null });
  await assert.rejects(async () => read(signal, z.object({ by: z.string().optional() })), /\$.by/);
});
