import { type Cap, capMessage, mergedCaps } from "./caps.js";
import { type Charge, chargeMessage } from "./charge.js";
import type { Client } from "./client.js";
import { checkSchema, encode, type Schema } from "./codec.js";
import { withinQuota } from "./engine/pauses.js";
import { Handle } from "./handle.js";
import { checkFlag, checkInteger, checkOptions } from "./options.js";
import { type Init, pb } from "./protocol/index.js";
import { checkDirectCall } from "./run/held-keys.js";
import { type Duration, limit, millis, now } from "./time.js";
import { traceHeaders } from "./trace.js";

// A waiting write makes the session retain all later responses, so a longer wait uses a read.
const EXECUTE_MILLIS = 500;

/** The options of a function's runs. */
export interface TaskOptions {
  attempts?: number;
  backoff?: Duration;
  attemptTimeout?: Duration;
  totalTimeout?: Duration;
  startTimeout?: Duration;
  delay?: Duration;
  priority?: number;
  orderingKey?: string;
  /** The run's tenant. The queue takes turns among tenants, and children inherit the key. */
  fairnessKey?: string;
  labels?: Readonly<Record<string, string>>;
  charges?: readonly Charge[];
  /** Spending limits that the run shares with its descendants. */
  caps?: readonly Cap[];
  /** Pauses the run instead of failing it, so that it keeps accepting signals. */
  pauseOnFailure?: boolean;
}

const OPTIONS: (keyof TaskOptions)[] = [
  "attempts",
  "backoff",
  "attemptTimeout",
  "totalTimeout",
  "startTimeout",
  "delay",
  "priority",
  "orderingKey",
  "fairnessKey",
  "labels",
  "charges",
  "caps",
  "pauseOnFailure",
];

// The cluster would read a zero in these fields as a request for the declared value.
const CLEARABLE = [
  "attemptTimeoutMillis",
  "startTimeoutMillis",
  "totalTimeoutMillis",
  "delayMillis",
  "priority",
  "orderingKey",
  "fairnessKey",
  "pauseOnFailure",
] as const;

interface Owner {
  client: Client;
  readonly declaresOptions: boolean;
}

/** A durable function. Each run is a task in the queue that has the function's name. */
export class DurableFunction<In, Out> {
  readonly name: string;
  /** @internal */
  readonly returns?: Schema<Out>;
  readonly #app: Owner;
  readonly #options: TaskOptions;
  readonly #template: Init<pb.NewTask>;

  /** @internal */
  constructor(app: Owner, name: string, options: TaskOptions, returns?: Schema<Out>) {
    if (typeof name !== "string" || !/^[\w.:/-]{1,128}$/.test(name)) {
      throw new TypeError(
        `the name is '${name}', but must have 1 to 128 characters of [A-Za-z0-9._:/-]`,
      );
    }
    checkSchema("returns", returns);
    this.name = name;
    this.returns = returns;
    this.#app = app;
    this.#options = options;
    this.#template = template(name, options);
    const cleared = clearedOptions(options, this.#template, app.declaresOptions);
    if (cleared.length) this.#template.clearedOptions = cleared;
  }

  /** @internal */
  get app(): unknown {
    return this.#app;
  }

  /** @internal */
  get declaration(): Init<pb.NewTask> | undefined {
    if (this.#app.declaresOptions) return { ...this.#template, clearedOptions: undefined };
    const { pauseOnFailure, labels } = this.#template;
    if (!pauseOnFailure) return undefined;
    return { pauseOnFailure, labels: labels?.filter(({ key }) => key === "method") };
  }

  /** Returns a copy with other options. Labels and caps are added to the existing ones. */
  options(options: TaskOptions): DurableFunction<In, Out> {
    const labels = { ...this.#options.labels, ...options.labels };
    return new DurableFunction(
      this.#app,
      this.name,
      { ...this.#options, ...options, labels, caps: mergedCaps(options.caps, this.#options.caps) },
      this.returns,
    );
  }

  /** Returns a handle to an existing run, without contacting the cluster. */
  handle(id: string): Handle<Out> {
    return new Handle(this.#app.client, id, this.returns);
  }

  /** Starts a run. Submitting the same id and input again returns the existing run. */
  async submit(input: In, options: { id?: string } = {}): Promise<Handle<Out>> {
    checkOptions(options, ["id"]);
    const task = Object.assign(this.newTask(input, options.id), traceHeaders());
    const { submitted } = await withinQuota(() => this.#app.client.transport.submissions.add(task));
    return this.handle(options.id || submitted.taskId);
  }

  /** Starts a run and waits for its result. Inside a handler, use `Run.call` instead. */
  async call(input: In, options: { id?: string; timeout?: Duration } = {}): Promise<Out> {
    checkOptions(options, ["id", "timeout"]);
    const { client } = this.#app;
    const timeout = limit(options.timeout);
    const deadline = now() + timeout;
    const waitMillis = Math.max(1, Math.min(timeout, EXECUTE_MILLIS));
    const task = Object.assign(this.newTask(input, options.id), traceHeaders());
    // A call with an id may refer to a run that has already ended.
    if (!options.id) checkDirectCall(client.fleet, task);
    const response = await withinQuota(() =>
      client.transport.call("ExecuteTask", { task, waitMillis }, waitMillis),
    );
    const handle = this.handle(response.taskId);
    if (response.task.state === pb.TaskState.COMPLETED) return handle.outcome(response.task);
    return handle.result({ timeout: Math.max(0, deadline - now()) });
  }

  /** @internal */
  newTask(input: In, id?: string): Init<pb.NewTask> {
    return { id, payload: encode(input, `the input of '${this.name}'`), ...this.#template };
  }
}

function clearedOptions(options: TaskOptions, task: Init<pb.NewTask>, all: boolean): string[] {
  const isGiven = (field: string) =>
    options[field.replace("Millis", "") as keyof TaskOptions] !== undefined;
  return CLEARABLE.filter(
    (field) => (all || field === "pauseOnFailure") && !task[field] && isGiven(field),
  ).map((field) => field.replace(/[A-Z]/g, "_$&").toLowerCase());
}

function template(queue: string, options: TaskOptions): Init<pb.NewTask> {
  checkOptions(options, OPTIONS);
  const { attempts, backoff, labels = {} } = options;
  const retry = {
    attemptsMax: attempts === undefined ? 0 : checkInteger("attempts", attempts, 1),
    // The cluster reads a backoff of 0 as its default.
    backoffInitialMillis:
      backoff === undefined ? 0 : checkInteger("backoff", millis(backoff) || 1, 1),
  };
  const task: Init<pb.NewTask> = {
    queue,
    retry: retry.attemptsMax || retry.backoffInitialMillis ? retry : undefined,
    attemptTimeoutMillis: checkInteger("attemptTimeout", millis(options.attemptTimeout), 0),
    totalTimeoutMillis: millis(options.totalTimeout),
    startTimeoutMillis: millis(options.startTimeout),
    delayMillis: millis(options.delay),
    priority: checkInteger("priority", options.priority ?? 0, 0),
    orderingKey: options.orderingKey,
    fairnessKey: options.fairnessKey,
    labels: Object.keys(labels)
      .sort()
      .map((key) => ({ key, value: labels[key] })),
    charges: options.charges?.map(chargeMessage),
    caps: mergedCaps(options.caps)?.map(capMessage),
    pauseOnFailure: checkFlag("pauseOnFailure", options.pauseOnFailure),
  };
  return Object.fromEntries(Object.entries(task).filter(([, value]) => value));
}
