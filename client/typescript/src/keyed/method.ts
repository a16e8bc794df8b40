import type { DurableFunction } from "../function.js";
import type { Handle } from "../handle.js";
import type { Duration } from "../time.js";
import { checkedName, orderingKeyFor } from "./keys.js";

/** A method of a keyed agent, as its callers see it. */
export class KeyedMethod<In, Out> {
  readonly name: string;
  readonly #target: DurableFunction<In, Out>;

  /** @internal */
  constructor(name: string, target: DurableFunction<In, Out>) {
    this.name = checkedName(name);
    this.#target = target.options({ labels: { method: name } });
  }

  /** @internal */
  get declaration() {
    return this.#target.declaration;
  }

  /** Returns this method of one instance, for `run.call`, a schedule or other options. */
  forKey(key: string): DurableFunction<In, Out> {
    return this.#target.options({ orderingKey: orderingKeyFor(key), labels: { key } });
  }

  /** Returns a handle to an existing call. */
  handle(id: string): Handle<Out> {
    return this.#target.handle(id);
  }

  /** Starts a call, which runs after the earlier calls to this key. */
  async submit(key: string, input: In, options?: { id?: string }): Promise<Handle<Out>> {
    return this.forKey(key).submit(input, options);
  }

  /** Starts a call and waits for its result. Inside a handler, use `run.call` instead. */
  async call(key: string, input: In, options?: { id?: string; timeout?: Duration }): Promise<Out> {
    return this.forKey(key).call(input, options);
  }
}
