// Follows the names in an application's code to its classes and module-level objects.
import { attempt } from "../failure/responses.js";
import { isContainer } from "../json.js";
import { prototypesOf } from "./fingerprints.js";
import { isModule, scopesOf, scriptOf } from "./inspector.js";
import { mentions } from "./mentions.js";
import { isExempt, isUnrecorded } from "./unrecorded.js";

/** The folder of this package, or the bundle that it shares with the application. */
const SDK = String(import.meta.url).replace(/vercel-ai\/surroundings\.js$/, "");

const STORE = /([\w$]+)(?:\.set\(|\[)\s*(?:[\w$]+\.)*([\w$]+)\s*(?:,|\]\s*=(?!=))/g;

interface Named {
  name: string;
  value: object;
  /** The variable is outside the handler. */
  lasts: boolean;
  assigns: boolean;
  /** The code sets one of its entries. */
  fills: boolean;
  /** The last names in the expressions of the keys that the code sets. */
  keys: string[];
  /** The functions and classes that the code may call through it. */
  code: unknown[];
}

const known = new WeakMap<object, Named[]>();

const sourceOf = (code: unknown) => Function.prototype.toString.call(code);

function namedIn(code: unknown, source: string): Named[] {
  const script = scriptOf(code);
  if (/^node:|\/node_modules\//.test(script) || (script !== SDK && script.startsWith(SDK)))
    return [];
  const scopes = scopesOf(code);
  const indexed: string[] = source.match(/[\w$]+(?=\[[^\]]+\]\s*[-+?|]*=[^=])/g) ?? [];
  return [...mentions(source)].flatMap(([path, assigns]) => {
    const names = path.split(".");
    let name = names.shift()!;
    const scope = scopes.find(({ object }) => Object.hasOwn(object, name));
    let value = (scope && Reflect.get(scope.object, name)) as Record<string | symbol, unknown>;
    if (value !== Object(value) || isExempt(value)) return [];
    if (names[0] && (value[Symbol.toStringTag] === "Module" || Object.hasOwn(value, "__esModule")))
      value = value[(name = names.shift()!)] as typeof value;
    if (value !== Object(value) || isExempt(value)) return [];
    const members = isContainer(value) && !names[0] ? Object.keys(value) : names.slice(0, 1);
    return {
      name,
      value,
      lasts: isUnrecorded(value) || (scope === scopes.at(-1) && isModule(scope!)),
      assigns: assigns && !names[0],
      fills: names[0] === "set" || indexed.includes(name),
      keys: [...source.matchAll(STORE)].flatMap(([, map, key]) => (map === name ? key! : [])),
      code: [
        value,
        ...prototypesOf(value).map((each) => each.constructor),
        ...members.map((key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value),
      ].filter((each) => typeof each === "function"),
    };
  });
}

/** Returns the objects that these functions and their helpers name outside the code in `omitted`. */
export function namedBy(functions: unknown[], omitted: unknown[] = []): Named[] {
  const texts = omitted.filter((each) => typeof each === "function").map(sourceOf);
  const pending = new Set(functions);
  const found = [];
  for (const each of pending) {
    if (typeof each !== "function" || isExempt(each)) continue;
    const whole = sourceOf(each);
    const source = texts.reduce((rest, text) => rest.replace(text, "0"), whole);
    const list =
      (source === whole ? known.get(each) : undefined) ??
      attempt(() => namedIn(each, source)) ??
      [];
    if (source === whole) known.set(each, list);
    found.push(...list);
    for (const helper of list.flatMap(({ code }) => code)) pending.add(helper);
  }
  return found;
}
