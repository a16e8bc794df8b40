import { once } from "node:events";
import { Worker as Thread } from "node:worker_threads";
import type { Client } from "./client.js";
import { HandlerExit, NotFound } from "./errors.js";
import { asError, describe, warn } from "./failures.js";
import { Latch } from "./latch.js";
import { checkInteger, checkOptions } from "./options.js";
import { type Duration, limit, millis } from "./time.js";
import type { Served } from "./worker/intake.js";
import { QueueAgent } from "./worker/queue-agent.js";
import { setRetention } from "./worker/retention.js";

export interface WorkerOptions {
  /** Limits the running handlers of each function. The default is 64. */
  concurrency?: number;
  /** How long the runs of a crashed worker wait for another. The default is 10 seconds. */
  lease?: Duration;
  /** How long stopping waits for handlers. The default is 10 seconds. */
  grace?: Duration;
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
    checkOptions(options, ["concurrency", "lease", "grace"]);
    const concurrency = checkConcurrency(options.concurrency ?? 64);
    const lease = millis(options.lease ?? "10s");
    checkInteger("the lease in milliseconds", lease, 1);
    const grace = limit(options.grace ?? "10s");
    const { transport } = client;
    // A step runs before its write, so a cluster that is too old must be detected first.
    await transport.call("GetRun", { taskId: "caxton-worker-probe" }).catch((error: unknown) => {
      if (!(error instanceof NotFound)) throw error;
    });
    process
      .off("unhandledRejection", ignoreHandlerExit)
      .on("unhandledRejection", ignoreHandlerExit);
    const thread = new Thread(new URL("./worker/lease-thread.js", import.meta.url), {
      workerData: {
        ...transport.settings,
        addresses: [...transport.leader.addresses],
        cluster: transport.leader.guard.chosen,
      },
      execArgv: [],
    }).on("error", this.#fail);
    this.#stopped = this.#drainWhenStopping(thread, grace);
    try {
      await once(thread, "message");
      for (const served of queues) {
        await setRetention(transport, served.queue);
        const agent = new QueueAgent(
          client,
          { ...served, concurrency: served.concurrency || concurrency },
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

  async #drainWhenStopping(thread: Thread, grace: number): Promise<void> {
    const exited = Latch.of(once(thread, "exit"));
    await this.#stopping.wait();
    await Promise.all(this.#agents.map((agent) => agent.stop(grace)));
    thread.postMessage("close");
    await exited.wait();
  }
}

/** A suspension also rejects promises that the handler has not awaited yet, which is no bug. */
function ignoreHandlerExit(reason: unknown): void {
  if (reason instanceof HandlerExit || process.listenerCount("unhandledRejection") > 1) return;
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(" ");
  if (!/--unhandled-rejections[= ](warn|none|strict)( |$)/.test(flags)) throw reason;
}
