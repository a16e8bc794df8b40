// Reads the local variables that functions have captured.
import { ToolLoopAgent } from "ai";
import { attempt } from "../failure/responses.js";
import { isContainer } from "../json.js";
import { isResolver } from "../engine/wrappers.js";
import { bound, fingerprints, isUiWriter, prototypesOf } from "./fingerprints.js";
import { internals, isModule, scopesOf, scriptOf } from "./inspector.js";
import { mentions } from "./mentions.js";
import { isFlat, snapshot } from "./snapshots.js";
import { namedBy } from "./surroundings.js";
import { isUnrecorded, outside } from "./unrecorded.js";

/** A library's scope with more variables is a module that a bundler has wrapped in a function. */
const LIBRARY_LOCALS_MAX = 32;
const ARROW = /^(async\s*)?(\(|[\w$]+\s*=>)/;

export interface Captured {
  /** The value of the variable with which the path begins. */
  root: unknown;
  value: unknown;
  assigned: boolean;
  /** It was found inside an opaque object, such as an emitter, which other runs may share. */
  indirect: boolean;
  /** Returns the variable's current value. */
  read?: () => unknown;
}

const handlers = new WeakSet<object>();
const localMethods = new WeakMap<object, unknown[]>();

/** What exists outside the handlers belongs to no run. */
export function noteSurroundings(handler?: object): void {
  if (!handler || handlers.has(handler)) return;
  handlers.add(handler);
  outside.add(handler);
  const named = namedBy([handler]);
  // A variable that the code assigns may hold the data of the current run.
  const assigned = new Set(named.map(({ assigns, value }) => assigns && value));
  for (const { value, lasts } of named)
    if (lasts && typeof value === "object" && !assigned.has(value)) outside.add(value);
  for (const { object } of attempt(() => scopesOf(handler)) ?? [])
    for (const value of Object.values(object) as unknown[])
      for (const each of [value, ...(attempt(() => toolsIn(value)) ?? [])])
        if (each === Object(each)) outside.add(each as object);
}

/**
 * Returns what the functions in `reader` and their local helpers read, and optionally write, by path.
 * Those whose `this` is hidden are added to `arrows`, and all functions and classes to `code`.
 */
export function captured(
  reader: unknown,
  withWrites = false,
  { arrows, code }: Record<string, Set<unknown>> = {},
): Map<string, Captured> {
  const found = new Map<string, Captured>();
  const functions = new Set([reader].flat());
  const hidden = new Set<unknown>();
  let indirect = false;
  const roots = new Map<string, unknown>();
  const searched = new Set<object>();
  const addHeldBy = (holder: unknown) => {
    const isNew = (each: object) => !searched.has(each) && !isUnrecorded(each) && !isFlat(each);
    const plain = snapshot(holder, isNew);
    for (const [object, { parts }] of fingerprints([["", holder]], isNew)) {
      searched.add(object);
      const prototypes = prototypesOf(object);
      for (const each of prototypes) code?.add(each.constructor);
      for (const part of [...parts, ...prototypes.map(methodsOf)])
        for (const each of part)
          if (typeof each === "function") (plain.has(object) ? functions : hidden).add(each);
    }
  };
  // Two helpers may capture different objects under one name.
  const nameOf = (variable: string, root: unknown) => {
    if (root !== Object(root)) return variable;
    while ((roots.get(variable) ?? root) !== root) variable += "'";
    roots.set(variable, root);
    return variable;
  };
  function* all() {
    const done = new Set<unknown>();
    while (done.size < functions.size) {
      for (const each of functions) if (done.size < done.add(each).size) yield each;
      indirect = true;
      for (const each of hidden) functions.add(each);
    }
  }
  for (const each of all()) {
    code?.add(each);
    if (withWrites) addHeldBy(each);
    if (typeof each !== "function" || isUnrecorded(each)) continue;
    const scopes = localScopes(each);
    const source = Function.prototype.toString.call(each);
    if (withWrites && source.endsWith("{ [native code] }"))
      for (const [slot, value] of internals(each, /^\[\[(Bound|TargetFunction)/))
        for (const root of slot === "[[BoundArgs]]" ? Array.from(value as []) : [value]) {
          functions.add(root);
          if (root === Object(root)) bound.add(root as object);
          if (root && typeof root === "object" && !isUnrecorded(root))
            found.set(nameOf(each.name, root), { root, value: root, assigned: false, indirect });
        }
    for (const [mention, assigns, reads] of mentions(source)) {
      if (!reads && !withWrites) continue;
      const names = mention.split(".");
      if (names[0] === "this" && ARROW.test(source)) arrows?.add(each);
      let value: unknown = scopes.find((scope) => Object.hasOwn(scope, names[0]!));
      if (!value) continue;
      const root: unknown = Reflect.get(value, names[0]!);
      if (isUnrecorded(root) && !attempt(() => root instanceof ToolLoopAgent)) continue;
      const read = (): unknown =>
        Reflect.get(
          scopesOf(each).find(({ object }) => Object.hasOwn(object, names[0]!))!.object,
          names[0]!,
        );
      const path = names.with(0, nameOf(names[0]!, root)).join(".");
      for (const name of names) {
        if (isUnrecorded(value) || isUiWriter(value)) break;
        const field = Object.getOwnPropertyDescriptor(Object(value), name);
        // A method or getter stands for its whole object.
        if (field ? "get" in field : name in Object(value)) break;
        value = field?.value;
      }
      const assigned = assigns || Boolean(found.get(path)?.assigned);
      if (withWrites) for (const tool of attempt(() => toolsIn(value)) ?? []) functions.add(tool);
      if (withWrites) addHeldBy(value);
      if (withWrites && isResolver(value))
        found.set(nameOf(names.at(-1)!, value), { root: value, value, assigned, indirect });
      else if (typeof value === "function") {
        functions.add(value);
        if (withWrites && /\bthis\b/.test(Function.prototype.toString.call(value))) addHeldBy(root);
        // It may change the object that holds it through `this`.
        if (withWrites && root !== value)
          found.set(path, { root, value: root, assigned: false, indirect });
      } else found.set(path, { root, value, assigned, indirect, read });
    }
  }
  return found;
}

/** The methods of a class that a handler declares may capture its variables. */
function methodsOf(prototype: object): unknown[] {
  if (!localMethods.has(prototype)) {
    const isLocal = localScopes(prototype.constructor).some((scope) =>
      Object.keys(scope).some((name) => name !== prototype.constructor.name),
    );
    const fields = isLocal ? Object.values(Object.getOwnPropertyDescriptors(prototype)) : [];
    localMethods.set(
      prototype,
      fields.flatMap((field): unknown[] => Object.values(field)),
    );
  }
  return localMethods.get(prototype)!;
}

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

function localScopes(target: unknown): object[] {
  const scopes = attempt(() => scopesOf(target)) ?? [];
  const outermost = scopes.at(-1);
  if (!outermost) return [];
  const script = outermost.description.startsWith("Module") ? "" : scriptOf(target);
  if (script.startsWith("node:")) return [];
  const isLibrary = script.includes("/node_modules/");
  // The variables of a module belong to no run.
  if (isLibrary || isModule(outermost)) scopes.pop();
  return scopes
    .map(({ object }) => object)
    .filter((scope) => !isLibrary || Object.keys(scope).length <= LIBRARY_LOCALS_MAX);
}
