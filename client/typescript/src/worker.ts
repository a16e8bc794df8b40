import { once } from "node:events";
import { existsSync } from "node:fs";
import { Worker as Thread } from "node:worker_threads";
import type { Client } from "./client.js";
import { watchHandlers } from "./engine/hooks.js";
import { NotFound } from "./errors.js";
import { asError, describe, warn } from "./failures.js";
import { Latch } from "./latch.js";
import { checkInteger, checkOptions } from "./options.js";
import { type Duration, limit, millis } from "./time.js";
import { Transport } from "./transport/transport.js";
import { QueueAgent } from "./worker/queue-agent.js";
import { setRetention } from "./worker/retention.js";
import { CACHED_BYTES_DEFAULT, CACHED_RUNS_DEFAULT, RunCache } from "./worker/run-cache.js";
import type { Served } from "./worker/slots.js";

export interface WorkerOptions {
  /** Limits the running handlers of each function. The default is 64. */
  concurrency?: number;
  /** How long the runs of a crashed worker wait for another. The default is 10 seconds. */
  lease?: Duration;
  /** How long stopping waits for handlers. The default is 10 seconds. */
  grace?: Duration;
  /** How many waiting handlers stay in memory, to continue without a replay. The default is 1,000. */
  cachedRuns?: number;
  /** Limits the total size of their histories. The default is 256 MiB. */
  cachedBytes?: number;
  /** The version of this code. Runs stay on the version that started them. */
  version?: string;
}

/** @internal */
export function checkConcurrency(concurrency: number): number {
  return checkInteger("concurrency", concurrency, 1, 5000);
}

/** Runs handlers in the background. Create one with `App.start`. */
export class Worker {
  readonly #agents: QueueAgent[] = [];
  readonly #stopping = new Latch<Error | undefined>();
  #stopped?: Promise<void>;

  /** @internal */
  async start(client: Client, queues: Served[], options: WorkerOptions): Promise<this> {
    checkOptions(options, [
      "concurrency",
      "lease",
      "grace",
      "cachedRuns",
      "cachedBytes",
      "version",
    ]);
    const { version = "" } = options;
    if (typeof version !== "string" || !/^[\w.-]{0,64}$/.test(version))
      throw new TypeError(
        `the version is '${version}', but must be a string of up to 64 characters of [A-Za-z0-9._-]`,
      );
    const cache = new RunCache(
      checkInteger("cachedRuns", options.cachedRuns ?? CACHED_RUNS_DEFAULT, 0),
      checkInteger(
        "cachedBytes",
        options.cachedBytes ?? CACHED_BYTES_DEFAULT,
        0,
        Number.MAX_SAFE_INTEGER,
      ),
    );
    const script = leaseThreadScript();
    const concurrency = checkConcurrency(options.concurrency ?? 64);
    const lease = millis(options.lease ?? "10s");
    checkInteger("the lease in milliseconds", lease, 1);
    const grace = limit(options.grace ?? "10s");
    const { transport } = client;
    // A step runs before its write, so a cluster that is too old must be detected first.
    await transport.call("GetRun", { taskId: "caxton-worker-probe" }).catch((error: unknown) => {
      if (!(error instanceof NotFound)) throw error;
    });
    await watchHandlers();
    const workerData = {
      ...transport.settings,
      addresses: [...transport.leader.addresses],
      cluster: transport.leader.guard.chosen,
    };
    const thread = new Thread(script, { workerData, execArgv: [] }).on("error", this.#fail);
    // Closing the worker's own connection ends the calls that an outage holds up.
    const own = new Transport(workerData, transport.envelopes.codec);
    this.#stopped = this.#drainWhenStopping(thread, own, grace);
    try {
      await once(thread, "message");
      for (const served of queues) {
        await setRetention(transport, served.queue);
        const agent = new QueueAgent(
          client,
          own,
          cache,
          { ...served, version, concurrency: served.concurrency || concurrency },
          lease,
          thread,
          this.#stopping,
        );
        await agent.register();
        this.#agents.push(agent);
        agent.supervise().catch(this.#fail);
      }
    } catch (error) {
      await this.stop();
      throw error;
    }
    return this;
  }

  /** Lets handlers finish within the grace period, and releases the other runs. */
  async stop(): Promise<void> {
    this.#stopping.set(undefined);
    await this.#stopped;
  }

  /** Waits until the worker has stopped, and throws the error that stopped it, if any. */
  async wait(): Promise<void> {
    await this.#stopped;
    if (this.#stopping.value) throw this.#stopping.value;
  }

  readonly #fail = (error: unknown) => {
    if (!this.#stopping.done) warn(`the worker is stopping: ${describe(error)}`);
    this.#stopping.set(asError(error));
  };

  async #drainWhenStopping(thread: Thread, transport: Transport, grace: number): Promise<void> {
    const exited = Latch.of(once(thread, "exit"));
    await this.#stopping.wait();
    await Promise.all(this.#agents.map((agent) => agent.stop(grace)));
    thread.postMessage("close");
    await Promise.all([exited.wait(), transport.close()]);
  }
}

function leaseThreadScript(): URL {
  const script =
    URL.canParse(import.meta.url) && new URL("./worker/lease-thread.js", import.meta.url);
  if (script && existsSync(script)) return script;
  throw new Error(
    "a worker loads worker/lease-thread.js from the caxton-sdk package, which seems to have been bundled. " +
      "Mark caxton-sdk as external in your bundler, and install it beside the bundle",
  );
}
