// Runs failure-cases.json, which all SDKs share, with real clients against local servers.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { test, type TestContext } from "node:test";
import { inspect } from "node:util";

import Anthropic from "@anthropic-ai/sdk";
import * as grpc from "@grpc/grpc-js";
import axios from "axios";
import OpenAI from "openai";

import { classify, outages, Kind, read, record } from "../dist/failure/index.js";

interface Case {
  protocol: "HTTP" | "gRPC";
  description: string;
  action?: string;
  reply?: string;
  needs?: string;
  kind: string;
  transient: boolean;
  status?: number;
  retry_after_millis?: number;
}
type Client = (url: string, timeout: number) => Promise<unknown>;

const cases = JSON.parse(
  readFileSync("../src/test/resources/failure-cases.json", "utf8"),
) as Case[];
const apiKey = "hunter2";
const headers = { authorization: apiKey };
const same = (bytes: Buffer) => bytes;
const strictAxios = axios.create({
  headers,
  proxy: false,
  responseType: "json",
  transitional: { silentJSONParsing: false },
});

const httpClients: Record<string, Client> = {
  async fetch(url, timeout) {
    const response = await fetch(url, {
      method: "POST",
      headers,
      signal: AbortSignal.timeout(timeout),
    });
    if (!response.ok) throw new Error("rejected", { cause: response });
    return response.json();
  },
  async "node:http"(url, timeout) {
    const request = http.request(url, {
      method: "POST",
      headers,
      signal: AbortSignal.timeout(timeout),
    });
    const [response] = (await once(request.end(), "response")) as [http.IncomingMessage];
    await text(response);
    if (response.statusCode !== 200) throw new Error("rejected", { cause: response });
  },
  axios: (url, timeout) => strictAxios.post(url, {}, { timeout }),
  "axios with a signal": (url, timeout) =>
    strictAxios.post(url, {}, { signal: AbortSignal.timeout(timeout) }),
  openai: (baseURL, timeout) =>
    new OpenAI({ baseURL, apiKey, timeout, maxRetries: 0 }).chat.completions.create({
      model: "m",
      messages: [],
    }),
  anthropic: (baseURL, timeout) =>
    new Anthropic({ baseURL, apiKey, timeout, maxRetries: 0 }).messages.create({
      model: "m",
      messages: [],
      max_tokens: 1,
    }),
};

const grpcClient: Client = (url, timeout) => {
  const client = new grpc.Client(new URL(url).host, grpc.credentials.createInsecure(), {
    "grpc.enable_http_proxy": 0,
  });
  const options = { deadline: Date.now() + timeout };
  return new Promise((_, reject) =>
    client.makeUnaryRequest("/test/Call", same, same, Buffer.of(), options, reject),
  ).finally(() => client.close());
};

async function httpServer(t: TestContext, { action, reply = "" }: Partial<Case>): Promise<number> {
  const server = http.createServer((request) =>
    request.resume().on("end", () => {
      if (action === "reset") request.socket.resetAndDestroy();
      else if (action !== "hang") request.socket.end(reply);
    }),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  if (action === "refuse") await once(server.close(), "close");
  else t.after(() => server.close().closeAllConnections());
  return port;
}

function grpcServer(t: TestContext, each: Case): Promise<number> {
  if (each.action === "refuse") return httpServer(t, each);
  const server = new grpc.Server();
  const metadata = new grpc.Metadata();
  if (each.retry_after_millis) metadata.set("grpc-retry-pushback-ms", `${each.retry_after_millis}`);
  const respond: grpc.handleUnaryCall<Buffer, Buffer> = (_, done) => {
    if (each.action !== "hang") done({ code: each.status, details: "no", metadata });
  };
  server.register("/test/Call", respond, same, same, "unary");
  t.after(() => server.forceShutdown());
  return new Promise((resolve) =>
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (_, port) =>
      resolve(port),
    ),
  );
}

function view(error: unknown): unknown[] {
  const { name, message, code, status, response } = error as Record<string, { status?: number }>;
  return [name, message, code, status, response?.status, error instanceof TypeError];
}

for (const each of cases) {
  const isHttp = each.protocol === "HTTP";
  test(`${each.protocol}: ${each.description}`, async (t) => {
    const url = `http://127.0.0.1:${await (isHttp ? httpServer : grpcServer)(t, each)}`;
    for (const [name, client] of Object.entries(isHttp ? httpClients : { grpcClient })) {
      // This client does not decode bodies.
      if (name === "node:http" && each.needs) continue;
      const error = await client(url, each.action === "hang" ? 100 : 20_000).then(
        () => assert.fail(`${name} succeeded`),
        (thrown: unknown) => thrown,
      );

      const { kind, status, retryAfter, transient } = classify(error);
      assert.deepEqual(
        [name, Kind[kind], status, retryAfter, transient],
        [name, each.kind, each.status, each.retry_after_millis, each.transient],
      );
      const data = record(error);
      assert.ok(!Buffer.from(data).includes(apiKey), name);
      const failure = read(data, "");
      assert.deepEqual([failure.status, failure.retryAfter], [status, retryAfter]);
      assert.deepEqual(view(failure.cause), view(error));
      assert.ok(inspect(failure.cause));
      assert.equal(outages.has(failure.cause), kind === Kind.FAILED && transient, name);
    }
  });
}

// Each client reads its own fields of this event.
const firstEvent = JSON.stringify({
  type: "message_start",
  message: { role: "assistant", content: [] },
  choices: [{ index: 0, delta: { role: "assistant" } }],
});

for (const [name, events] of Object.entries({
  "is empty": "",
  "ends early": `event: message_start\ndata: ${firstEvent}`,
  "sends an error": 'event: error\ndata: {"error":{"type":"overloaded_error"}}',
})) {
  test(`the outcome of a stream that ${name} is unknown`, async (t) => {
    const reply = `HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n${events}\n\n`;
    const options = { baseURL: `http://127.0.0.1:${await httpServer(t, { reply })}`, apiKey };
    const request = { model: "m", messages: [], max_tokens: 1 };
    const unknown = { kind: Kind.UNKNOWN, transient: true };
    const chat = new OpenAI(options).chat.completions.stream(request);
    assert.deepEqual(await chat.finalChatCompletion().catch(classify), unknown);
    const message = new Anthropic(options).messages.stream(request);
    assert.deepEqual(await message.finalMessage().catch(classify), unknown);
  });
}
