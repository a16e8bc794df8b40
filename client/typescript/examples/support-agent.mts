// A durable tool-calling agent that asks a person before it refunds an order.
// It works with any OpenAI-compatible endpoint: set OPENAI_BASE_URL, OPENAI_MODEL and, if the
// endpoint needs it, OPENAI_API_KEY. The shop is a stand-in, and no money is moved.

import { App, FinalFailure, type Run } from "caxton-sdk";
import { z } from "zod";

import { startScriptedModel } from "./scripted-model.mjs";

interface ToolCall {
  id: string;
  function: { name: string; arguments: string };
}

interface Message {
  role: string;
  content: string | null;
  tool_calls?: ToolCall[];
  tool_call_id?: string;
}

const ORDERS = new Map([["A7", { id: "A7", item: "teapot", cents: 900 }]]);
const TURNS_MAX = 10;
const ToolArguments = z.object({ order: z.string().describe("The order's id.") });
const TOOLS = [
  { name: "look_up_order", description: "Returns an order's item and price." },
  { name: "refund_order", description: "Refunds an order in full, if a person approves." },
].map((tool) => ({
  type: "function",
  function: { ...tool, parameters: z.toJSONSchema(ToolArguments) },
}));

const endpoint = await chooseEndpoint();
const app = new App({ declareOptions: true });

app.task("support", { input: z.string() }, async (run, request) => {
  const messages: Message[] = [
    { role: "system", content: "You help a shop's customers. Refund broken items." },
    { role: "user", content: request },
  ];
  for (let turn = 0; turn < TURNS_MAX; turn++) {
    const reply = await run.step(`model-${turn}`, ({ signal }) => complete(messages, signal), {
      timeout: "2m",
    });
    if (!reply.tool_calls?.length) return reply.content ?? "";
    messages.push(reply);
    for (const [index, call] of reply.tool_calls.entries()) {
      const content = await useTool(run.scope(`tool-${turn}-${index}`), call);
      messages.push({ role: "tool", tool_call_id: call.id, content });
    }
  }
  throw new FinalFailure(`The model did not finish in ${TURNS_MAX} turns.`);
});

/** Runs one tool call. The model's mistakes are returned to it, so that it can correct them. */
async function useTool(run: Run, { function: tool }: ToolCall): Promise<string> {
  let id: string;
  try {
    id = ToolArguments.parse(JSON.parse(tool.arguments)).order;
  } catch {
    return "The arguments must be a JSON object with the string field 'order'.";
  }
  const order = await run.step("load", () => ORDERS.get(id) ?? null);
  if (!order) return `There is no order ${id}.`;
  if (tool.name === "look_up_order") return JSON.stringify(order);
  if (tool.name !== "refund_order") return `There is no tool ${tool.name}.`;
  const approved = await run.approve("approve", `Refund order ${id}?`, { permits: order });
  if (!approved) return "The refund was declined.";
  return run.effect("refund", ({ idempotencyKey }) => {
    console.log(`Refunding ${id} with idempotency key ${idempotencyKey}`);
    return `Refunded ${order.cents} cents.`;
  });
}

/** Calls the model. Errors other than FinalFailure make the step try again. */
async function complete(messages: Message[], signal: AbortSignal): Promise<Message> {
  console.log("Calling the model");
  const url = `${endpoint.url.replace(/\/$/, "")}/chat/completions`;
  const headers = new Headers({ "Content-Type": "application/json" });
  if (endpoint.key) headers.set("Authorization", `Bearer ${endpoint.key}`);
  const body = JSON.stringify({ model: endpoint.model, messages, tools: TOOLS });
  const response = await fetch(url, { method: "POST", headers, body, signal });
  if (!response.ok) {
    const problem = `${url} responded with ${response.status}: ${await response.text()}`;
    const temporary = [408, 429].includes(response.status) || response.status >= 500;
    throw temporary ? new Error(problem) : new FinalFailure(problem);
  }
  const { choices } = (await response.json()) as { choices: [{ message: Message }] };
  return choices[0].message;
}

async function chooseEndpoint(): Promise<{ url: string; model: string; key?: string }> {
  if (process.argv.includes("--scripted")) {
    console.log("Using a SCRIPTED model: its replies are fixed, and no LLM is called.");
    return { url: await startScriptedModel(), model: "scripted" };
  }
  const { OPENAI_BASE_URL: url, OPENAI_MODEL: model, OPENAI_API_KEY: key } = process.env;
  if (url && model) return { url, model, key };
  console.error("Set OPENAI_BASE_URL and OPENAI_MODEL, or pass --scripted.");
  process.exit(2);
}

console.log(`Process ${process.pid} serves the queue 'support'.`);
await app.serve();
