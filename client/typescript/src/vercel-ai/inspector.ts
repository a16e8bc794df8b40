// Reads what JavaScript has no reflection for. It asks V8 through an in-process inspector session,
// which opens no port and pauses nothing.
import type * as Inspector from "node:inspector";
import { createRequire } from "node:module";
import { isModuleNamespaceObject } from "node:util/types";
import { attempt } from "../failure/responses.js";

const GROUP = "caxton.closures";
const BRIDGE = `globalThis[Symbol.for("${GROUP}")]`;
const RECEIVER = "caxton.receiver";

type Properties = Inspector.Runtime.InternalPropertyDescriptor[];

export interface V8Scope {
  description: string;
  object: object;
}

let session: Inspector.Session | undefined;
const scripts = new Map<string, string>();

/** Node.js may be built or started without it. */
export const hasInspector = () => Boolean(session ?? attempt(() => scopesOf(post)));

/** Returns private fields, and slots such as `[[BoundThis]]`. */
export function internals(target: unknown, names: RegExp): [string, unknown][] {
  return withRemote(target, (objectId, found) => {
    const fields = propertiesOf(objectId).filter(({ name, value }) => value && names.test(name));
    // Primitives have arrived by value.
    if (fields.every(({ value }) => "value" in value!))
      return fields.map(({ name, value }) => [name, value!.value]);
    post("Runtime.callFunctionOn", {
      objectId,
      arguments: fields.map(({ value }) => value),
      functionDeclaration: `function (...values) { ${BRIDGE}.found.push(...values); }`,
    });
    return fields.map(({ name }, index) => [name, found[index]]);
  });
}

export function scopesOf(target: unknown): V8Scope[] {
  const scopes = Array.from((internals(target, /^\[\[Scopes/)[0]?.[1] ?? []) as V8Scope[]);
  return scopes.filter(({ description }) => !/^(Global|Script)/.test(description));
}

/** V8 describes a CommonJS module as a function, so only its imports give it away. */
export function isModule({ description, object }: V8Scope): boolean {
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

/** Returns the URL of the script that defines a function. */
export function scriptOf(target: unknown): string {
  const { scriptId } = withRemote(target, (objectId) =>
    propertiesOf(objectId).find(({ name }) => name === "[[FunctionLocation]]"),
  )?.value?.value as Inspector.Debugger.Location;
  if (!scripts.has(scriptId)) {
    scripts.set(scriptId, "");
    const lister = connect();
    lister.on(
      "Debugger.scriptParsed",
      ({ params }) => params.url && scripts.set(params.scriptId, params.url),
    );
    lister.post("Debugger.enable");
    lister.disconnect();
  }
  return scripts.get(scriptId)!;
}

/** V8 reveals an arrow function's `this` only during a call, here to a breakpoint that never stops. */
export function reportReceiver(arrow: unknown, listener: (receiver: unknown) => void): void {
  if (!(Symbol.for(RECEIVER) in globalThis)) post("Debugger.enable", { maxScriptsCacheSize: 0 });
  Reflect.set(globalThis, Symbol.for(RECEIVER), listener);
  // The closures of one function share a breakpoint, and V8 declines to set a second one.
  withRemote(arrow, (objectId) =>
    post("Debugger.setBreakpointOnFunctionCall", {
      objectId,
      condition: `void globalThis[Symbol.for("${RECEIVER}")](this)`,
    }),
  );
}

function propertiesOf(objectId: unknown): Properties {
  const { internalProperties = [], privateProperties = [] } = post<Record<string, Properties>>(
    "Runtime.getProperties",
    { objectId, ownProperties: true },
  );
  return [...internalProperties, ...privateProperties];
}

function connect(): Inspector.Session {
  const { Session } = createRequire(import.meta.url)("node:inspector") as typeof Inspector;
  const opened = new Session();
  opened.connect();
  return opened;
}

function withRemote<T>(target: unknown, use: (id: unknown, found: unknown[]) => T): T {
  const found: unknown[] = [];
  Reflect.set(globalThis, Symbol.for(GROUP), { target, found });
  try {
    const { result } = post<Inspector.Runtime.EvaluateReturnType>("Runtime.evaluate", {
      expression: `${BRIDGE}.target`,
      objectGroup: GROUP,
    });
    return use(result.objectId, found);
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for(GROUP));
    post("Runtime.releaseObjectGroup", { objectGroup: GROUP });
  }
}

/** A session on the same thread responds synchronously. */
function post<T>(method: string, params: object): T {
  session ??= connect();
  let response;
  session.post(method, params, (_, result) => (response = result));
  return response as T;
}
