// A SCRIPTED stand-in for an OpenAI-compatible endpoint. It is not a language model.
// Whatever the request says, it looks up order A7, asks to refund it, and repeats the outcome.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

const SCRIPT = ["look_up_order", "refund_order"];

function reply(request: unknown) {
  const { messages } = request as { messages: { role: string; content: string }[] };
  const turn = messages.filter((message) => message.role === "assistant").length;
  const name = SCRIPT[turn];
  if (!name) return { role: "assistant", content: `[scripted] ${messages.at(-1)?.content}` };
  const call = {
    id: `call-${turn}`,
    type: "function",
    function: { name, arguments: '{"order": "A7"}' },
  };
  return { role: "assistant", content: null, tool_calls: [call] };
}

/** Serves on a free loopback port until the process ends, and returns the base URL. */
export async function startScriptedModel(): Promise<string> {
  const server = createServer((request, response) => {
    json(request)
      .then((body) => response.end(JSON.stringify({ choices: [{ message: reply(body) }] })))
      .catch(() => response.writeHead(400).end());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  server.unref();
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
}
