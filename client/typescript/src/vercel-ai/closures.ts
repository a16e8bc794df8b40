// Reads the local variables that functions have captured. JavaScript has no reflection for them, so
// this asks V8 through an in-process inspector session, which opens no port and pauses nothing.
import type * as Inspector from "node:inspector";
import { createRequire } from "node:module";
import { attempt } from "../failure/responses.js";
import { mentions } from "./mentions.js";

const FUNCTIONS_MAX = 32;
const BRIDGE = "caxton.closures";

interface V8Scope {
  description: string;
  object: object;
}

export interface Captured {
  value: unknown;
  assigned: boolean;
}

let session: Inspector.Session | undefined;

/** Returns what the function and its local helpers mention, by path. */
export function captured(root: unknown): Map<string, Captured> {
  const found = new Map<string, Captured>();
  const functions = new Set([root]);
  for (const each of functions) {
    if (typeof each !== "function") continue;
    // Node.js may be built or started without the inspector.
    const scopes = attempt(() => localScopes(each)) ?? [];
    const source = scopes.length ? Function.prototype.toString.call(each) : "";
    for (const [path, assigns] of mentions(source)) {
      const names = path.split(".");
      let value: unknown = scopes.find((scope) => Object.hasOwn(scope, names[0]!));
      if (!value) continue;
      for (const name of names) {
        const field = Object.getOwnPropertyDescriptor(Object(value), name);
        // A method or getter stands for its whole object.
        if (field ? "get" in field : name in Object(value)) break;
        value = field?.value;
      }
      const assigned = assigns || Boolean(found.get(path)?.assigned);
      if (typeof value === "function") {
        if (functions.size < FUNCTIONS_MAX) functions.add(value);
      } else found.set(path, { value, assigned });
    }
  }
  return found;
}

function localScopes(target: unknown): object[] {
  const bridge = { target, scopes: [] as V8Scope[] };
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
      objectId: internalProperties?.find(({ name }) => name === "[[Scopes]]")?.value?.objectId,
      functionDeclaration: `function () { ${shared}.scopes = Array.from(this); }`,
    });
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for(BRIDGE));
    post("releaseObjectGroup", { objectGroup: BRIDGE });
  }
  // The last scope is the module, whose variables belong to no run.
  return bridge.scopes
    .filter(({ description }) => !/^(Global|Script)/.test(description))
    .slice(0, -1)
    .map(({ object }) => object);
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
