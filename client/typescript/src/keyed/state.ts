import { isDeepStrictEqual } from "node:util";

import type { StoredDocument } from "../documents.js";
import { FinalFailure } from "../errors.js";
import type { Init, pb } from "../protocol/index.js";
import type { Run } from "../run/run.js";
import { clone, type StateCodec } from "./state-codec.js";

const CHANGED_IN_STEP =
  "the state cannot be changed inside a step or an effect, because a replay would skip the" +
  " change. Return a value from it, and change the state afterwards";

function fingerprint(state: unknown): string | undefined {
  try {
    return JSON.stringify(state);
  } catch {
    return undefined;
  }
}

/** A keyed agent's state during one call. Changes are committed when the handler returns. */
export class State<S> {
  readonly key: string;
  readonly #run: Run;
  readonly #codec: StateCodec<S>;
  readonly #stored: StoredDocument | undefined;
  readonly #copies = new WeakMap<object, S>();
  #value: S;
  #exists: boolean;

  /** @internal */
  constructor(
    key: string,
    value: S,
    stored: StoredDocument | undefined,
    codec: StateCodec<S>,
    run: Run,
  ) {
    this.key = key;
    this.#value = value;
    this.#stored = stored;
    this.#exists = stored !== undefined;
    this.#codec = codec;
    this.#run = run;
    run.live.guard = (operation, body) => this.#guard(operation, body);
    // Assigning to state.cents instead of state.value.cents must fail.
    Object.freeze(this);
  }

  /** The current state. Change it in place or assign to it, outside steps and effects. */
  get value(): S {
    const operation = this.#run.live.scope().owner;
    if (!operation) return this.#value;
    if (!this.#copies.has(operation)) {
      // A step gets a copy, so that its changes can be told from the handler's.
      const before = clone(this.#value);
      const copy = clone(before);
      this.#copies.set(operation, copy);
      operation.ended.onDone(() => {
        // Only their JSON tells Temporal values apart.
        if (!isDeepStrictEqual(copy, before) || fingerprint(copy) !== fingerprint(before))
          this.#run.live.scheduler.fail(new FinalFailure(CHANGED_IN_STEP));
      });
    }
    return this.#copies.get(operation) as S;
  }

  set value(value: S) {
    const scope = this.#run.live.scope();
    if (scope.owner) throw this.#run.live.fail(new FinalFailure(CHANGED_IN_STEP));
    this.#value = value;
    this.#exists = true;
  }

  /** Returns to the initial state and deletes the stored one. */
  clear(): void {
    this.value = this.#codec.initial();
    this.#exists = false;
  }

  /** Finds a change through a captured reference. After an `await`, it could be the handler's. */
  #guard(operation: string, body: () => unknown): unknown {
    const before = fingerprint(this.#value);
    try {
      return body();
    } finally {
      if (fingerprint(this.#value) !== before)
        this.#run.live.scheduler.fail(
          new FinalFailure(`'${operation}' changed the state, but ${CHANGED_IN_STEP}`),
        );
    }
  }

  /** @internal */
  async toWrite(document: string): Promise<Init<pb.DocumentWrite>> {
    // The condition keeps the call from undoing a concurrent deletion or repair.
    const write = { key: document, expectedRevision: this.#stored?.revision ?? 0 };
    const data = this.#codec.encode(this.#value);
    await this.#codec.verify(this.#value, data);
    if (!this.#exists && data.equals(this.#codec.initialData)) return { ...write, delete: true };
    return this.#stored?.data.equals(data)
      ? { ...write, checkOnly: true }
      : { ...write, value: data };
  }
}
