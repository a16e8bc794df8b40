// Finds out which of several parallel tools have changed the data that they share.
import { createHook, executionAsyncResource } from "node:async_hooks";
import { current, type Scope } from "../engine/scope.js";
import { attempt } from "../failure/responses.js";
import { differences, type Snapshot } from "./snapshots.js";

/** A tool whose data needs more comparisons than this counts as having changed it. */
const COMPARISONS_MAX = 1_000_000;

const watched = new Map<Scope, Writer>();
const scopes = new WeakMap<object, Scope | undefined>();
/** The tool whose code ran last, and its data at the time that it took over. */
let active: { writer: Writer; data: Snapshot } | undefined;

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
  #comparisons = 0;

  constructor(
    private readonly scope: Scope,
    readonly before: Snapshot,
    private readonly snapshot: () => Snapshot,
  ) {}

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
    watched.delete(this.scope);
    if (!watched.size) hook.disable();
  };
}
