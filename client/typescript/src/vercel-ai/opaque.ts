// Watches the objects of a tool that patches cannot restore. A replay repeats aborts and writes to
// UI message streams, and fails if it would lose any other change.
import { parse } from "../codec.js";
import type { Invocation } from "../engine/invocation.js";
import { current, type Scope } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import type { Conversation } from "./conversation.js";
import { type Fingerprint, fingerprints, isUiWriter, partsOf } from "./fingerprints.js";
import { reportReceiver } from "./inspector.js";
import type { Snapshot } from "./snapshots.js";
import { load, pack, store, unpack } from "./values.js";

type Action = [time: number, path: string, argument: unknown];

interface Outcome {
  time: number;
  lost: string[];
  actions: Action[];
}

interface Watch {
  roots: Map<string, unknown>;
  /** The arrow functions that use `this`. */
  arrows: Set<unknown>;
  restored: Snapshot;
  owns: (value: object) => boolean;
  tick: () => number;
  warn: (path: string) => void;
}

const running = new WeakMap<Scope, Opaque>();
const tapped = new WeakSet<object>();
/** The actions of the skipped tools, which parallel tools had interleaved. */
const queues = new WeakMap<Invocation, { time: number; repeat: () => void }[]>();

const isOfThis = (path: string) => /^this(\.|$)/.test(path);

function* enclosing(): Generator<Opaque> {
  for (let scope = current.getStore(); scope; scope = scope.owner?.scope)
    if (running.has(scope)) yield running.get(scope)!;
}

export class Opaque {
  readonly #before = new Map<object, Fingerprint>();
  readonly #controllers = new Set<AbortController>();
  readonly #lost = new Set<string>();
  readonly #actions: Action[] = [];
  readonly #recorded?: Outcome;

  constructor(
    private readonly conversation: Conversation,
    name: string,
    private readonly reach: Watch,
  ) {
    const { run } = conversation;
    this.#add(reach.roots);
    const call = conversation.entry(name);
    const entry = conversation.entry(name, `opaque-${call?.tries}`);
    if (!entry || !run.live.history.settled(call!.key)) return;
    this.#recorded = load(run, parse(entry.result, entry.key)) as Outcome;
    const scope = run.live.scope();
    const queue = queues.get(run.live) ?? [];
    for (const [time, path, argument] of this.#recorded.actions)
      queue.push({ time, repeat: () => current.run(scope, () => this.#repeat(path, argument)) });
    queue.sort((a, b) => a.time - b.time);
    queues.set(run.live, queue);
  }

  async record<T>(number: number, tool: () => Promise<T>): Promise<T> {
    const { run } = this.conversation;
    const { arrows, restored, owns, tick } = this.reach;
    const scope = run.live.scope();
    running.set(scope, this);
    for (const arrow of arrows) reportReceiver(arrow, Opaque.#addReceiver);
    try {
      return await tool();
    } finally {
      running.delete(scope);
      for (const each of this.#controllers)
        if (each.signal.aborted) this.#note(each, each.signal.reason);
      for (const [object, { path, parts }] of this.#before) {
        const [old, now] = [parts.flat(), partsOf(object, restored.has(object)).flat()];
        const same = old.length === now.length && old.every((each, n) => Object.is(each, now[n]));
        if (!same && owns(object)) this.#lost.add(path);
      }
      for (const path of [...this.#lost].slice(0, 1)) this.reach.warn(path);
      if (this.#lost.size || this.#actions.length) {
        const outcome: Outcome = { time: tick(), lost: [...this.#lost], actions: this.#actions };
        const stored = await store(run, outcome);
        await run.note(`opaque-${number}`, stored);
      }
    }
  }

  restore(tool: string): void {
    if (!this.#recorded) return;
    const { live } = this.conversation.run;
    const { time, lost } = this.#recorded;
    // Corrected code no longer reaches the object, or has marked it.
    const path = lost.find((each) => (isOfThis(each) ? this.reach.arrows.size : this.#find(each)));
    if (path)
      throw live.fail(
        new FinalFailure(
          `a replay skips tool '${tool}', and cannot repeat its change to '${path}'. ` +
            (isOfThis(path) ? "Replace 'this' in the tool with variables. " : "") +
            "Use the tool's result instead, or wrap a client, cache or logger in unrecorded(). Then resume the run, which repeats no recorded call",
        ),
      );
    const queue = queues.get(live)!;
    while (queue[0] && queue[0].time <= time) queue.shift()!.repeat();
  }

  static #addReceiver(this: void, receiver: unknown): void {
    for (const tool of enclosing()) if (tool.reach.arrows.size) tool.#add([["this", receiver]]);
  }

  #add(roots: Iterable<[string, unknown]>): void {
    const admits = (each: object) => !this.#before.has(each) && this.reach.owns(each);
    for (const [object, print] of fingerprints(roots, admits, this.reach.restored)) {
      this.#before.set(object, print);
      if (object instanceof AbortController && !object.signal.aborted)
        this.#controllers.add(object);
      if (!isUiWriter(object) || tapped.has(object)) continue;
      tapped.add(object);
      const plain = { ...object };
      object.write = (part) => {
        for (const tool of enclosing()) tool.#note(object, part);
        plain.write(part);
      };
      object.merge = (stream) => {
        for (const tool of enclosing())
          if (tool.#before.has(object)) tool.#lost.add(tool.#before.get(object)!.path);
        plain.merge(stream);
      };
    }
  }

  #note(object: object, argument: unknown): void {
    const path = this.#before.get(object)?.path;
    if (path && isOfThis(path)) this.#lost.add(path);
    else if (path) this.#actions.push([this.reach.tick(), path, pack(argument)]);
  }

  #repeat(path: string, argument: unknown): void {
    const object = this.#find(path);
    if (isUiWriter(object)) object.write(unpack(argument) as never);
    else if (object instanceof AbortController) object.abort(unpack(argument));
  }

  #find(path: string): object | undefined {
    return [...this.#before].find(([, each]) => each.path === path)?.[0];
  }
}
