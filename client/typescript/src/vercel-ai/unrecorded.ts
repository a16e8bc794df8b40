// Decides which objects hold none of a run's data, so that a replay does not need their changes.
import { AsyncResource } from "node:async_hooks";
import { Agent } from "node:http";
import { Socket } from "node:net";
import { ToolLoopAgent } from "ai";
import { App } from "../app.js";
import { Client } from "../client.js";
import { Invocation } from "../engine/invocation.js";
import { Operation, Scope } from "../engine/scope.js";
import { attempt } from "../failure/responses.js";
import { Handle } from "../handle.js";
import { State } from "../keyed/state.js";
import { Run } from "../run/run.js";
import { Worker } from "../worker.js";

const OWN = [Run, App, Client, Handle, Worker, State, Invocation, Scope, Operation];
const TYPES = [...OWN, ToolLoopAgent, Agent, Socket, AsyncResource];
/** The members that identify the objects of libraries which this package cannot import. */
const SHAPES = Object.values({
  model: ["specificationVersion"],
  schema: ["~standard"],
  aiSchema: ["jsonSchema", "validate"],
  openai: ["buildRequest", "makeRequest"],
  stripe: ["getApiField"],
  pg: ["query", "connect", "end", "emit"],
  supabase: ["supabaseUrl", "rpc"],
  axios: ["interceptors", "getUri"],
  undici: ["dispatch", "request", "upgrade"],
  mcp: ["callTool", "listTools"],
  pino: ["isLevelEnabled", "child"],
  pLimit: ["pendingCount", "clearQueue"],
  pQueue: ["onIdle", "onEmpty"],
  bottleneck: ["schedule", "currentReservoir"],
  timer: ["hasRef", "unref"],
});

const marked = new WeakSet<object>();
/** The objects in the variables around the handlers. */
export const outside = new WeakSet<object>();

/**
 * Declares that a replay does not need what tools change in this client, cache or logger, and
 * returns it. For a function, this covers everything that the function captures.
 */
export function unrecorded<T extends object>(object: T): T {
  if (object !== Object(object)) throw new TypeError("unrecorded() takes an object or a function");
  marked.add(object);
  return object;
}

export const isUnrecorded = (value: unknown) => outside.has(value as object) || isExempt(value);

/** This includes what cannot be examined, such as a revoked proxy. */
export function isExempt(value: unknown): boolean {
  const object = value as object;
  return (
    value === Object(value) &&
    (attempt(
      () =>
        marked.has(object) ||
        TYPES.some((type) => value instanceof type) ||
        SHAPES.some((names) => names.every((name) => name in object)),
    ) ??
      true)
  );
}
