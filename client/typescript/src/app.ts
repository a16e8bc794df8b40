import { Client } from "./client.js";
import { checkSchema, type Schema } from "./codec.js";
import { DurableFunction, type TaskOptions } from "./function.js";
import { describe, warn } from "./failures.js";
import { Latch } from "./latch.js";
import { checkFlag, checkOptions } from "./options.js";
import type { Init, pb } from "./protocol/index.js";
import { invoke } from "./run/invoke.js";
import type { Run } from "./run/run.js";
import { isTransient } from "./transport/status.js";
import { checkConcurrency, Worker, type WorkerOptions } from "./worker.js";
import type { QueueHandler, Served } from "./worker/slots.js";

const RECONNECT_MILLIS = 2000;

export type Handler<In, Out> = (run: Run, input: In) => Out | Promise<Out>;

export interface RemoteOptions<Out> extends TaskOptions {
  /** Validates the result when a caller reads it. */
  returns?: Schema<Out>;
}

export interface HandlerOptions<In, Out, Given = In> extends RemoteOptions<Out> {
  /** Validates the input before the handler runs. A mismatch fails the run without a retry. */
  input?: Schema<In, Given>;
  concurrency?: number;
}

export interface AppOptions {
  /** Applies a function's options whoever submits it, even from the CLI. */
  declareOptions?: boolean;
}

/** Defines durable functions and serves them. Creating an app does not contact the cluster. */
export class App {
  client: Client;
  /** @internal */
  readonly declaresOptions: boolean;
  /** @internal The handlers of functions, without those of keyed agents. */
  readonly handlers = new Map<string, QueueHandler>();
  readonly #queues = new Map<string, Served>();

  constructor(client?: Client, options?: AppOptions);
  constructor(options: AppOptions);
  constructor(client: Client | AppOptions = new Client(), options: AppOptions = {}) {
    if (
      !(client instanceof Client) &&
      client?.constructor === Object &&
      !("addresses" in client || "fleet" in client)
    )
      [client, options] = [new Client(), client];
    if (!(client instanceof Client))
      throw new TypeError("use new App() or new App(new Client({ addresses, fleet }))");
    checkOptions(options, ["declareOptions"]);
    this.client = client;
    this.declaresOptions = checkFlag("declareOptions", options.declareOptions);
  }

  /** Defines a durable function. Its handler takes a run and at most one input. */
  task<In = void, Out = void>(name: string, handler: Handler<In, Out>): DurableFunction<In, Out>;
  task<In = void, Out = void, Given = In>(
    name: string,
    options: HandlerOptions<In, Out, Given>,
    handler: Handler<In, Out>,
  ): DurableFunction<Given, Out>;
  task<In, Out>(
    name: string,
    ...rest: [Handler<In, Out>] | [HandlerOptions<In, Out>, Handler<In, Out>]
  ): DurableFunction<In, Out> {
    const [settings, handler] = rest.length === 1 ? [{}, rest[0]] : rest;
    if (typeof handler !== "function" || handler.length > 2) {
      throw new TypeError(
        "use app.task(name, (run, input) => ...) or app.task(name, options, (run, input) => ...)",
      );
    }
    const { input, concurrency, ...options }: HandlerOptions<In, Out> = settings;
    checkSchema("input", input);
    const defined = this.remote<In, Out>(name, options);
    const served = (run: Run) => invoke(run, input, (value) => handler(run, value), handler);
    this.register(name, served, concurrency);
    this.handlers.set(name, served);
    this.declare(name, defined.declaration);
    return defined;
  }

  /** Refers to a function that another program serves, in any language. */
  remote<In = unknown, Out = unknown>(
    name: string,
    { returns, ...options }: RemoteOptions<Out> = {},
  ): DurableFunction<In, Out> {
    return new DurableFunction(this, name, options, returns);
  }

  /** Starts a worker in the background for the functions that are defined so far. */
  async start(options: WorkerOptions = {}): Promise<Worker> {
    if (!this.#queues.size)
      throw new Error("the app has no handlers; define one with app.task first");
    return new Worker().start(this.client, [...this.#queues.values()], options);
  }

  /** Runs a worker until SIGTERM or SIGINT, then drains it. A second signal ends the process. */
  async serve(options: WorkerOptions = {}): Promise<void> {
    const stopping = new Latch();
    const restore = () => process.off("SIGTERM", drain).off("SIGINT", drain);
    const drain = (): void => {
      restore();
      stopping.set();
    };
    process.on("SIGTERM", drain).on("SIGINT", drain);
    try {
      do {
        const worker = await this.start(options).catch((error: unknown) => {
          if (!isTransient(error)) throw error;
          warn(`the worker is waiting for the cluster: ${describe(error)}`);
        });
        if (!worker) continue;
        stopping.onDone(() => void worker.stop());
        return await worker.wait();
      } while (!(await stopping.wait(RECONNECT_MILLIS)));
    } finally {
      restore();
    }
  }

  /** @internal */
  declare(queue: string, options?: Init<pb.NewTask>, keyed = false): void {
    this.#queues.get(queue)!.keyed = keyed;
    if (options) this.#queues.get(queue)!.functions.push(options);
  }

  /** @internal */
  register(queue: string, handler: QueueHandler, concurrency?: number): void {
    if (this.#queues.has(queue))
      throw new Error(`the app already has a handler for '${queue}'; choose another name`);
    this.#queues.set(queue, {
      queue,
      handler,
      functions: [],
      concurrency: concurrency === undefined ? 0 : checkConcurrency(concurrency),
    });
  }
}
