// Records how a tool changes its contexts and the data that it captures, and repeats those changes
// when a replay skips the tool.
import { parse } from "../codec.js";
import type { Invocation } from "../engine/invocation.js";
import { FinalFailure } from "../errors.js";
import { attempt } from "../failure/responses.js";
import { captured } from "./closures.js";
import type { Conversation } from "./conversation.js";
import { differences, fieldsOf, isData, setField, type Snapshot, snapshot } from "./snapshots.js";
import { digest, load, store } from "./values.js";

interface Change {
  path: unknown[];
  key?: unknown;
  /** Absent if it cannot be recorded. */
  value?: unknown[];
  /** The path of the value, if it is an object that existed before. */
  source?: unknown[];
  /** The unfinished tool calls that may have made this change instead. */
  rivals: [key: string, interruptions: number][];
}

interface Pass {
  id: symbol;
  /** Orders the records, because parallel tools may be delivered in another order. */
  clock: number;
  open: Map<string, Snapshot>;
  restored: WeakMap<object, Map<unknown, number>>;
}

const passes = new WeakMap<Invocation, Pass>();
/** An object that two passes have seen, such as a cache, belongs to neither. */
const owners = new WeakMap<object, symbol | undefined>();

export class Changes {
  readonly #pass: Pass;
  readonly #roots: Map<string, unknown>;
  readonly #before: Snapshot;
  #ran = false;

  constructor(
    private readonly conversation: Conversation,
    private readonly name: string,
    execute: unknown,
  ) {
    const { live } = conversation.run;
    if (!passes.has(live))
      passes.set(live, { id: Symbol(), clock: 0, open: new Map(), restored: new WeakMap() });
    this.#pass = passes.get(live)!;
    this.#roots = new Map([["the context", [...conversation.contexts]]]);
    for (const [path, { root }] of captured(execute, true))
      this.#roots.set(path.split(".")[0]!, root);
    this.#before = snapshot(this.#roots, this.#owns);
  }

  readonly #owns = (value: object): boolean => {
    const owns = !owners.has(value) || owners.get(value) === this.#pass.id;
    owners.set(value, owns ? this.#pass.id : undefined);
    return owns;
  };

  async record<T>(number: number, tool: () => Promise<T>): Promise<T> {
    const { run } = this.conversation;
    const pass = this.#pass;
    const own = run.live.scope().owner!.key;
    this.#ran = true;
    pass.open.set(own, this.#before);
    try {
      return await tool();
    } finally {
      pass.open.delete(own);
      const changes: Change[] = [];
      for (const { target, path, key, value } of differences(this.#before)) {
        if (!this.#owns(target)) continue;
        const rivals = [...pass.open]
          .filter(([other, seen]) => seen.has(target) && !own.startsWith(`${other}/`))
          .map(([other]): [string, number] => [other, run.live.history.known(other).unknowns]);
        const source = this.#before.get(value[0] as object)?.path;
        const change = { path, key, value: source ? [] : value, source, rivals };
        const fits = isData(change) && attempt(() => digest(change));
        changes.push(fits ? change : { path: path.slice(0, 1), rivals });
      }
      if (changes.length) {
        pass.clock = Math.max(pass.clock + 1, run.live.history.entries.size * 10_000);
        const stored = await store(run, [pass.clock, changes]);
        await run.step(`changes-${number}`, () => stored);
      }
    }
  }

  restore(tool: string): void {
    const { conversation, name } = this;
    const { run } = conversation;
    const entry = conversation.entry(name, `changes-${conversation.entry(name)?.tries}`);
    if (this.#ran || !entry || !run.live.history.settled(conversation.entry(name)!.key)) return;
    const [time, changes] = load(run, parse(entry.result, entry.key)) as [number, Change[]];
    // Paths refer to the data as it was when the tool began.
    const find = (path: unknown[]) =>
      path.reduce(
        (at, key) => (this.#before.get(at as object)?.fields ?? fieldsOf(at))?.get(key),
        this.#roots,
      ) as object | undefined;
    const isShared = (value?: object) => value === Object(value) && !this.#owns(value!);
    for (const { path, key, value, source, rivals } of changes) {
      if (path.some((_, n) => isShared(find(path.slice(0, n + 1))))) continue;
      const target = find(path);
      const refuse = (why: string) =>
        run.live.fail(
          new FinalFailure(
            `a replay cannot repeat what tool '${tool}' changed in '${String(path[0])}', because ${why}. ` +
              "Return the data from the tool. Keep clients and caches in module variables or instances of classes",
          ),
        );
      // Edited code may no longer have the variable.
      if (!this.#roots.has(path[0] as string)) continue;
      if (!value) throw refuse("it is not plain data");
      if (typeof target !== "object" || !target) throw refuse("its structure is now different");
      if (rivals.some(([other, count]) => run.live.history.settled(other)?.unknowns !== count))
        throw refuse("a parallel tool that also uses it was interrupted");
      const times = this.#pass.restored.get(target) ?? new Map<unknown, number>();
      if ((times.get(key) ?? 0) > time) continue;
      this.#pass.restored.set(target, times.set(key, time));
      setField(target, key, source ? [find(source)] : value);
    }
  }
}
