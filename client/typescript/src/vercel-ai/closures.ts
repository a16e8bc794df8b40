// Reads the local variables that functions have captured. JavaScript has no reflection for them, so
// this asks V8 through an in-process inspector session, which opens no port and pauses nothing.
import type * as Inspector from "node:inspector";
import { createRequire } from "node:module";
import { isModuleNamespaceObject } from "node:util/types";
import { ToolLoopAgent } from "ai";
import { attempt } from "../failure/responses.js";
import { warn } from "../failures.js";
import { isContainer } from "../json.js";
import { mentions, ownWrites } from "./mentions.js";
import { snapshot } from "./snapshots.js";
import { warnUnwatched } from "./unwatched.js";

const FUNCTIONS_MAX = 256;
const BRIDGE = "caxton.closures";

interface V8Scope {
  description: string;
  object: object;
}

export interface Captured {
  /** The value of the variable with which the path begins. */
  root: unknown;
  value: unknown;
  assigned: boolean;
}

let session: Inspector.Session | undefined;
let warned = false;

/** What exists outside the handlers belongs to no run. */
const lasting = new WeakSet<object>();

export function noteSurroundings(handler?: object): void {
  if (!handler || lasting.has(handler)) return;
  lasting.add(handler);
  for (const { object } of attempt(() => scopesOf(handler)) ?? [])
    for (const value of Object.values(object) as unknown[])
      for (const each of [value, ...(attempt(() => toolsIn(value)) ?? [])])
        if (each === Object(each)) lasting.add(each as object);
}

/** Returns what the functions in `reader` and their local helpers read, and optionally write, by path. */
export function captured(reader: unknown, withWrites = false): Map<string, Captured> {
  const found = new Map<string, Captured>();
  const functions = new Set([reader].flat());
  const methods = new Set<unknown>();
  const roots = new Map<string, unknown>();
  const searched = new Set<object>();
  const addHeldBy = (holder: unknown) => {
    const admits = (each: object) => !lasting.has(each) && searched.size < searched.add(each).size;
    for (const [object, { fields }] of snapshot(holder, admits))
      for (const each of fields.values())
        if (typeof each === "function" && functions.size < FUNCTIONS_MAX) {
          functions.add(each);
          if (isMethodOf(object, each)) methods.add(each);
        }
  };
  for (const each of functions) {
    if (withWrites) addHeldBy(each);
    if (typeof each !== "function" || lasting.has(each) || isLimiter(each)) continue;
    // Node.js may be built or started without the inspector.
    const scopes = attempt(() => localScopes(each)) ?? unavailable();
    const source = Function.prototype.toString.call(each);
    if (withWrites && each.name.startsWith("bound ")) warnUnwatched(`the object of '${each.name}'`);
    for (const [mention, assigns, reads] of mentions(source)) {
      if (!reads && !withWrites) continue;
      const names = mention.split(".");
      if (withWrites && names[0] === "this" && !methods.has(each)) warnUnwatched(`'${mention}'`);
      let value: unknown = scopes.find((scope) => Object.hasOwn(scope, names[0]!));
      if (!value) continue;
      const root: unknown = Reflect.get(value, names[0]!);
      if (lasting.has(root as object) || "~standard" in Object(root)) continue;
      // Two helpers may capture different objects under one name.
      let variable = names[0]!;
      if (root === Object(root)) {
        while ((roots.get(variable) ?? root) !== root) variable += "'";
        roots.set(variable, root);
      }
      const path = names.with(0, variable).join(".");
      for (const name of names) {
        const field = Object.getOwnPropertyDescriptor(Object(value), name);

        // A method or getter stands for its whole object.
        if (field ? "get" in field : name in Object(value)) break;
        value = field?.value;
      }
      const assigned = assigns || Boolean(found.get(path)?.assigned);
      if (withWrites) for (const tool of toolsIn(value)) functions.add(tool);
      if (withWrites) addHeldBy(value);
      if (typeof value === "function") {
        if (functions.size < FUNCTIONS_MAX) functions.add(value);
        if (root !== value && isMethodOf(root, value)) methods.add(value);
        // It may change the object that holds it through `this`.
        if (withWrites && root !== value) found.set(path, { root, value: root, assigned: false });
      } else found.set(path, { root, value, assigned });
    }
  }
  return found;
}

/** An arrow function in a plain object has the `this` of the code that made it. */
const isMethodOf = (object: unknown, member: unknown) =>
  !isContainer(object) || !/^(async\s*)?(\(|[\w$]+\s*=>)/.test(String(member));

/** The queue of a `p-limit` function holds running work, which is not the run's data. */
const isLimiter = (helper: object) => "pendingCount" in helper;

/** Returns a field that a tool of a run changes through `this`, which V8 does not reveal. */
export function hiddenWrite(execute?: { name: string }): string | undefined {
  if (!execute || lasting.has(execute)) return undefined;
  const isBound = execute.name.startsWith("bound ");
  return ownWrites(
    isBound ? attempt(() => internal(execute, "[[TargetFunction]]", "this")) : execute,
  )[0];
}

export const isLasting = (value: unknown): boolean => lasting.has(value as object);

/** Skipping a tool also skips the tools of its sub-agents. */
function toolsIn(value: unknown): unknown[] {
  const field = (object: unknown, name: string): unknown =>
    Object.getOwnPropertyDescriptor(Object(object), name)?.value;
  const tools: unknown =
    value instanceof ToolLoopAgent ? value.tools : (field(value, "tools") ?? value);
  const names = isContainer(tools) && !Array.isArray(tools) ? Object.keys(tools) : [];
  return [value, ...names.map((name) => field(tools, name))].flatMap(
    (tool) => field(tool, "execute") ?? [],
  );
}

function unavailable(): object[] {
  if (!warned)
    warn(
      "node:inspector is unavailable, so a replay loses what tools change in captured variables",
    );
  warned = true;
  return [];
}

function internal(target: unknown, property: string, expression: string): unknown {
  const bridge = { target, found: undefined };
  const shared = `globalThis[Symbol.for("${BRIDGE}")]`;
  Reflect.set(globalThis, Symbol.for(BRIDGE), bridge);
  try {
    const { result } = post<Inspector.Runtime.EvaluateReturnType>("evaluate", {
      expression: `${shared}.target`,
      objectGroup: BRIDGE,
    });
    const { internalProperties } = post<Inspector.Runtime.GetPropertiesReturnType>(
      "getProperties",
      {
        objectId: result.objectId,
        ownProperties: true,
      },
    );
    post("callFunctionOn", {
      objectId: internalProperties?.find(({ name }) => name === property)?.value?.objectId,
      functionDeclaration: `function () { ${shared}.found = ${expression}; }`,
    });
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for(BRIDGE));
    post("releaseObjectGroup", { objectGroup: BRIDGE });
  }
  return bridge.found;
}

function scopesOf(target: unknown): V8Scope[] {
  const scopes = (internal(target, "[[Scopes]]", "Array.from(this)") ?? []) as V8Scope[];
  return scopes.filter(({ description }) => !/^(Global|Script)/.test(description));
}

function localScopes(target: unknown): object[] {
  const scopes = scopesOf(target);
  // The variables of a module belong to no run.
  if (scopes.length && isModule(scopes.at(-1)!)) scopes.pop();
  return scopes.map(({ object }) => object);
}

/** V8 describes a CommonJS module as a function, so only its imports give it away. */
function isModule({ description, object }: V8Scope): boolean {
  return (
    description.startsWith("Module") ||
    (description === "Closure" &&
      Object.entries(object).some(
        ([name, value]) =>
          /^(require|exports|durable)$/.test(name) ||
          isModuleNamespaceObject(value) ||
          Object.hasOwn(Object(value) as object, "__esModule"),
      ))
  );
}

/** A session on the same thread responds synchronously. */
function post<T>(method: string, params: object): T {
  if (!session) {
    session = new (createRequire(import.meta.url)("node:inspector") as typeof Inspector).Session();
    session.connect();
  }
  let response;
  session.post(`Runtime.${method}`, params, (_, result) => (response = result));
  return response as T;
}
