// Finds out which of several parallel tools have changed the data that they share.
import { createHook, executionAsyncResource } from "node:async_hooks";
import { current, type Scope } from "../engine/scope.js";
import { attempt } from "../failure/responses.js";
import type { View } from "./patches.js";
import { differences, fieldsOf, isFlat, type Snapshot } from "./snapshots.js";

/** A tool whose data needs more comparisons than this counts as having changed it. */
const COMPARISONS_MAX = 1_000_000;

const watched = new Map<Scope, Writer>();
const scopes = new WeakMap<object, Scope | undefined>();
/** The tool whose code ran last, and its data at the time that it took over. */
let active: { writer: Writer; data: Snapshot } | undefined;
let latest: Writer | undefined;

const hook = createHook({
  init: (_id, _type, _trigger, resource) => void scopes.set(resource, current.getStore()),
  before() {
    let scope = scopes.get(executionAsyncResource());
    if (!scope) return;
    while (scope && !watched.has(scope)) scope = scope.owner?.scope;
    switchTo(scope && watched.get(scope));
  },
});

/** Attributes the changes that follow to this tool, or to none. */
export function switchTo(next?: Writer): void {
  // Only another tool can have passed it an object.
  if (next && next !== latest) {
    if (next.view.peers.size) attempt(() => next.look());
    latest = next;
  }
  if (active?.writer === next) return;
  if (active) {
    const { writer, data } = active;
    writer.hasWritten ||= [...data].some(
      ([target, seen]) => attempt(() => differences(target, seen).length) ?? true,
    );
  }
  active = next && !next.hasWritten ? { writer: next, data: next.read() } : undefined;
}

export class Writer {
  hasWritten = false;
  /** A parallel tool may record its changes too. */
  hasRivals = false;
  readonly before: Snapshot;
  #comparisons = 0;
  #looks = 0;
  readonly #met = new Map<object, unknown[]>();

  constructor(
    private readonly scope: Scope,
    readonly view: View,
    private readonly snapshot: () => Snapshot,
    private readonly owns: (value: object) => boolean,
  ) {
    this.before = view.before;
    for (const [object, { path }] of view.before) this.#met.set(object, path);
  }

  /** Notes the objects that the tool can reach now, because it may keep them. */
  look(): void {
    if (this.#looks > COMPARISONS_MAX) return;
    for (const [object, home] of this.#met) {
      const only = this.before.get(object)?.only;
      for (const field of isFlat(object) ? [] : fieldsOf(object)!) {
        this.#looks++;
        if (only && !only.has(field[0])) continue;
        for (const each of field as object[])
          if (typeof each === "object" && !this.#met.has(each) && fieldsOf(each) && this.owns(each))
            this.#met.set(each, home);
      }
    }
  }

  /** The objects that the tool may have reached, with the paths of those that led to them. */
  met(): Map<object, unknown[]> {
    if (this.#looks > COMPARISONS_MAX)
      for (const data of this.view.peers.values())
        for (const [object, { path }] of data)
          if (path.length > Number(path[0] === "the context") && !this.#met.has(object))
            this.#met.set(object, []);
    return this.#met;
  }

  read(): Snapshot {
    const data = attempt(this.snapshot) ?? this.before;
    for (const { fields } of data.values()) this.#comparisons += fields.size;
    this.hasWritten ||= this.#comparisons > COMPARISONS_MAX;
    return data;
  }

  watch(): void {
    watched.set(this.scope, this);
    hook.enable();
    switchTo(this);
  }

  readonly stop = (): void => {
    switchTo();
    latest = undefined;
    watched.delete(this.scope);
    if (!watched.size) hook.disable();
  };
}
