// Calls the run operation that a node of a generated program stands for.

import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";

import { App, type EffectCall, FinalFailure, type Pending } from "caxton-sdk";

import type { Context, Node } from "./law-recording.js";

type Nested = (inner: Context, node: Node) => Promise<void>;

interface Operation {
  call?: () => Promise<unknown>;
  start?: () => Promise<Pending>;
}

const ERRORS: Record<string, object> = { conflict: { status: 409 }, lost: { code: "ECONNRESET" } };

export const app = new App();

async function body(context: Context, node: Node, digest: string, nested: Nested, token = "") {
  const key = context.path + node.id;
  const inner = context.enter(key, digest);
  const { run } = inner;
  const { call } = inner.observer;
  let outcome = "stopped";
  context.log("start", { key, call, digest, token, fence: run.fence });
  try {
    if (node.says) run.say(`[${key}#${call}a]`);
    if (node.ms) await setTimeout(node.ms);
    if (node.write) await run.client.documents.put(randomUUID(), 1);
    await nested(inner, node).catch((error: unknown) => inner.seeFailure("caught", error));
    if (node.says) run.say(`[${key}#${call}b]`);
    outcome = node.script[Math.min(call, node.script.length) - 1]!;
  } finally {
    context.log("end", { key, call, outcome });
  }
  if (outcome === "ok") return { call, data: node.data ?? null };
  if (outcome === "final") throw new FinalFailure(`call ${call}`);
  throw Object.assign(new RangeError(`call ${call}`), ERRORS[outcome]);
}

export function operation(context: Context, node: Node, digest: string, nested: Nested): Operation {
  const { run } = context;
  const { id } = node;
  const key = context.path + id;
  const to = `${context.pass.program.name}:${key}`;
  const tries = { tries: node.tries, backoff: 2 };
  switch (node.op) {
    case "step": {
      const args = [id, () => body(context, node, digest, nested), tries] as const;
      return { call: () => run.step(...args), start: () => run.startStep(...args) };
    }
    case "effect": {
      const lookUp = (call: EffectCall) => {
        context.log("look_up", { key, token: call.idempotencyKey, answer: node.look_up });
        return node.look_up === "found" ? { call: 0, data: node.data ?? null } : undefined;
      };
      const options = {
        ...tries,
        lookUp: node.look_up ? lookUp : undefined,
        holdFor: node.hold && to,
        charges: node.charge && [{ budget: "laws", unit: "calls", amount: 1 }],
      };
      const send = (call: EffectCall) => body(context, node, digest, nested, call.idempotencyKey);
      const args = [id, send, options] as const;
      return { call: () => run.effect(...args), start: () => run.startEffect(...args) };
    }
    case "sleep":
      return { call: () => run.sleep(id, node.ms), start: () => run.startSleep(id, node.ms) };
    case "signal": {
      const options = { name: node.name ?? key, timeout: node.timeout };
      return { call: () => run.signal(id, options), start: () => run.startSignal(id, options) };
    }
    case "question": {
      const args = [id, "Which?", { to }] as const;
      return { call: () => run.ask(...args), start: () => run.startQuestion(...args) };
    }
    case "child":
    case "on_cancel": {
      const pausing = node.pause_on_failure && { pauseOnFailure: true };
      const target = app.remote(node.sdk, { attempts: 50, backoff: 1, ...pausing });
      const args = [id, target, { ...node, name: `${context.pass.program.name}.${key}` }] as const;
      if (node.op === "on_cancel") return { start: () => run.onCancel(...args) };
      return { call: () => run.call(...args), start: () => run.start(...args) };
    }
    case "now":
      return { call: () => run.now(id) };
    case "random":
      return { call: async () => (await run.random(id))() };
    case "uuid":
      return { call: () => run.uuid(id) };
    case "version":
      return { call: () => run.version(id, 3) };
    default:
      throw new FinalFailure(`unknown operation ${node.op}`);
  }
}
