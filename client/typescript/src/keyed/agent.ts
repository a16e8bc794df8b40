import type { App } from "../app.js";
import { checkSchema, type Schema } from "../codec.js";
import { outside } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import { DurableFunction, type TaskOptions } from "../function.js";
import { checkOptions } from "../options.js";
import { invoke } from "../run/invoke.js";
import type { Run } from "../run/run.js";
import { checkedKey, checkedName, keyOf } from "./keys.js";
import { KeyedMethod } from "./method.js";
import { StateCodec } from "./state-codec.js";
import { State } from "./state.js";

export interface KeyedAgentOptions<S> {
  /** Validates the state when it is read and written, and can add defaults for new fields. */
  schema?: Schema<S>;
  /** How many keys one worker handles at a time. */
  concurrency?: number;
}

export type MethodOptions<In, Out, Given = In> = TaskOptions & {
  input?: Schema<In, Given>;
  returns?: Schema<Out>;
};
export type MethodHandler<S, In, Out> = (
  run: Run,
  state: State<S>,
  input: In,
) => Out | Promise<Out>;

interface ServedMethod<S> {
  options: TaskOptions;
  execute: (run: Run, state: State<S>) => Promise<Buffer>;
}

/**
 * An agent with one instance per key, each of which handles one call at a time and starts with a
 * copy of `initial`. Calls are tasks in the queue `name`, and a state is the document agents/NAME/KEY.
 */
export class KeyedAgent<S> {
  readonly name: string;
  readonly #app: App;
  readonly #prefix: string;
  readonly #codec: StateCodec<S>;
  readonly #concurrency: number | undefined;
  readonly #methods = new Map<string, ServedMethod<S>>();

  constructor(app: App, name: string, initial: S, options: KeyedAgentOptions<S> = {}) {
    checkOptions(options, ["schema", "concurrency"]);
    checkSchema("schema", options.schema);
    this.name = checkedName(name);
    this.#app = app;
    this.#prefix = `agents/${name}/`;
    this.#codec = new StateCodec(initial, options.schema, `the state of keyed agent '${name}'`);
    this.#concurrency = options.concurrency;
  }

  /** Adds a method, whose handler takes a run, the state and at most one input. */
  method<In = void, Out = void>(
    name: string,
    handler: MethodHandler<S, In, Out>,
  ): KeyedMethod<In, Out>;
  method<In = void, Out = void, Given = In>(
    name: string,
    options: MethodOptions<In, Out, Given>,
    handler: MethodHandler<S, In, Out>,
  ): KeyedMethod<Given, Out>;
  method<In, Out>(
    name: string,
    ...rest: [MethodHandler<S, In, Out>] | [MethodOptions<In, Out>, MethodHandler<S, In, Out>]
  ): KeyedMethod<In, Out> {
    const [{ input, returns, ...options }, handler] = rest.length === 2 ? rest : [{}, rest[0]];
    if (typeof handler !== "function")
      throw new TypeError(`the last argument of '${name}' must be its handler`);
    if (this.#methods.has(name))
      throw new Error(`keyed agent '${this.name}' already has a method '${name}'`);
    checkSchema("input", input);
    const method = this.remote<In, Out>(name, { ...options, returns });
    if (this.#methods.size === 0)
      this.#app.register(this.name, (run) => this.#handle(run), this.#concurrency);
    this.#methods.set(name, {
      options,
      execute: (run, state) =>
        invoke(run, input, (value: In) => handler(run, state, value), handler),
    });
    this.#app.declare(this.name, method.declaration, true);
    return method;
  }

  /** Refers to a method that another program serves, in any language. */
  remote<In = unknown, Out = unknown>(
    name: string,
    { returns, ...options }: Omit<MethodOptions<In, Out>, "input"> = {},
  ): KeyedMethod<In, Out> {
    return new KeyedMethod(
      name,
      new DurableFunction<In, Out>(this.#app, this.name, options, returns),
    );
  }

  /** Reads the last committed state without a worker. Returns undefined if none is stored. */
  async state(key: string): Promise<S | undefined> {
    const stored = await this.#app.client.documents.get(this.#prefix + checkedKey(key));
    return stored && this.#codec.decode(stored.data);
  }

  /** Yields the keys that have the prefix, in order and with their states. */
  async *states(prefix = ""): AsyncGenerator<[string, S]> {
    for await (const stored of this.#app.client.documents.scan(this.#prefix + prefix)) {
      yield [stored.key.slice(this.#prefix.length), await this.#codec.decode(stored.data)];
    }
  }

  /** Deletes a state immediately. To delete it in order with calls, use `state.clear()`. */
  async deleteState(key: string): Promise<boolean> {
    return this.#app.client.documents.delete(this.#prefix + checkedKey(key));
  }

  async #handle(run: Run): Promise<Buffer> {
    const name = run.labels.method ?? "";
    const method = this.#methods.get(name);
    if (!method) {
      throw new FinalFailure(
        `keyed agent '${this.name}' has no method '${name}' in this worker.` +
          ` The task's label 'method' must be one of ${[...this.#methods.keys()].join(", ")}`,
      );
    }
    const key = keyOf(run.labels.key, run.orderingKey);
    if (!run.orderingKey) {
      // Add the ordering key, which a cleanup cannot have and a script need not compute.
      const target = this.remote(name, method.options).forKey(key);
      return invoke(run, undefined, (input) => run.call("forward", target, input));
    }
    const state = await outside(() => this.#load(run, key));
    const result = await method.execute(run, state);
    run.live.commit = { documents: [await state.toWrite(this.#prefix + key)] };
    return result;
  }

  async #load(run: Run, key: string): Promise<State<S>> {
    const stored = await run.live.agent.retry(() => run.client.documents.get(this.#prefix + key));
    run.live.arguments.stateRevision = stored?.revision ?? 0;
    try {
      const value = stored ? await this.#codec.decode(stored.data) : this.#codec.initial();
      return new State(key, value, stored, this.#codec, run);
    } catch (cause) {
      // A plain Error is retried, and a worker with newer code may be able to read the state.
      throw new Error(`cannot read the key '${key}': ${String(cause)}`, { cause });
    }
  }
}
