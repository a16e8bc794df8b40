// Decides which of a conversation's failed tools a resume may repeat.
import type { Invocation } from "../engine/invocation.js";
import type { Scope } from "../engine/scope.js";

let conversations = 0;
/** The number of the conversation whose tool is beginning. A model has 0, and user code infinity. */
let actor = Infinity;

export class Outages {
  readonly #number = ++conversations;
  /** The keys of the tools whose outages no model has responded to. */
  readonly #keys = new Set<string>();
  /** For each of them that user code can have seen, the last conversation that had begun by then. */
  readonly #seen = new Map<string, number>();
  #modelFailed = false;

  constructor(
    private readonly live: Invocation,
    private readonly scope: Scope,
  ) {}

  /** The attempt may end anywhere between this failure and the next model call. */
  add(key: string): void {
    this.#keys.add(key);
    if (!(this.live.unread ??= new Map()).has(key)) this.live.unread.set(key, "");
  }

  /** The handler gets the errors in a result or stream, and may pass them to no model. */
  handOver(): void {
    for (const key of this.#keys) if (!this.live.unread?.get(key)) this.live.unread?.delete(key);
  }

  /** Lets a resume repeat the tools, unless it keeps the outcome of this model call. */
  awaitAnswer(reader: string): void {
    this.#modelFailed = false;
    for (const key of this.#keys) (this.live.unread ??= new Map()).set(key, reader);
  }

  answered(): void {
    for (const key of this.#keys) this.#keep(key);
  }

  /** The cluster judges the operations that follow a model's failure. */
  modelFailed(): void {
    this.#modelFailed = true;
    this.#seen.clear();
    this.scope.onAction?.delete(this.#acted);
  }

  /** A callback or the stream's reader gets the errors, so a later effect may be a fallback. */
  reveal(): void {
    if (this.#modelFailed) return;
    for (const key of this.#keys) if (!this.#seen.has(key)) this.#seen.set(key, conversations);
    if (this.#seen.size) (this.scope.onAction ??= new Set()).add(this.#acted);
  }

  /** The built-in stop conditions are synchronous, so they cannot react later. */
  revealTo(condition: () => unknown): unknown {
    const hidden = [...this.#keys].filter((key) => !this.#seen.has(key));
    this.reveal();
    const result = condition();
    if (!(result instanceof Promise)) for (const key of hidden) this.#seen.delete(key);
    return result;
  }

  /** Begins a call of this conversation, which cannot react to errors that came after its start. */
  begin<T>(kind: "model" | "tool", effect: () => T): T {
    actor = kind === "model" ? 0 : this.#number;
    try {
      return effect();
    } finally {
      actor = Infinity;
    }
  }

  readonly #acted = (): void => {
    for (const [key, last] of this.#seen) if (actor > last) this.#keep(key);
  };

  #keep(key: string): void {
    this.live.unread?.delete(key);
    this.#keys.delete(key);
    this.#seen.delete(key);
    if (!this.#seen.size) this.scope.onAction?.delete(this.#acted);
  }
}
