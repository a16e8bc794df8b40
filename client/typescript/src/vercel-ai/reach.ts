// Discovers, once for each call, the data and classes that a tool can reach.
import { AsyncLocalStorage } from "node:async_hooks";
import { isContainer } from "../json.js";
import { captured } from "./closures.js";
import type { Conversation } from "./conversation.js";
import { namedBy } from "./surroundings.js";
import { isUnrecorded } from "./unrecorded.js";

export type Reach = ReturnType<typeof reachOf>;

export function reachOf({ run, contexts }: Conversation, execute: unknown, tools: unknown[]) {
  const [arrows, code] = [new Set<unknown>(), new Set<unknown>()];
  const variables = captured([execute, ...contexts], true, { arrows, code });
  const named = namedBy([...code]);
  const keys = new Map<unknown, string>([[run.id, "run"]]);
  for (const [path, { value }] of variables)
    if (/string|number/.test(typeof value)) keys.set(value, path.replaceAll(".", " "));
  const add = (name: string, read: () => unknown, assigned = false) => {
    const root = read();
    if (!isUnrecorded(root))
      variables.set(name, { root, value: root, assigned, indirect: false, read });
  };
  const lasting = new Map<string, object>();
  const classes = new Set<object>([...code].filter((each) => typeof each === "function"));
  let handlers: typeof named | undefined;
  for (const [value, first] of new Map(named.map((each) => [each.value, each]))) {
    let { name } = first;
    while (lasting.has(name)) name += "'";
    if (typeof value === "function") classes.add(value);
    else if (first.lasts) lasting.set(name, value);
    if (value instanceof AsyncLocalStorage) add(`the store of ${name}`, () => value.getStore());
    if (!first.lasts || !(value instanceof Map || isContainer(value))) continue;
    // An entry is the run's if the handler sets it, because a replay then sets it again.
    const fills = (list: typeof named) => list.some((each) => each.value === value && each.fills);
    for (const [key, label] of keys) {
      const read = (): unknown =>
        value instanceof Map
          ? value.get(key)
          : Object.getOwnPropertyDescriptor(value, key as string)?.value;
      if (read() === undefined) continue;
      handlers ??= namedBy([run.live.handler], [...tools, ...code]);
      // Any other value could be the key of another customer's entry.
      const stores = handlers.filter(
        (each) => key === run.id || each.keys.includes(label.split(" ").at(-1)!),
      );
      if (fills(stores)) add(`${name}[${label}]`, read, fills(named));
    }
  }
  return { variables, arrows, lasting, classes };
}
