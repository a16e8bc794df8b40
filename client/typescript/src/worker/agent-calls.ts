import { type CaxtonError, LeaseLost } from "../errors.js";
import { Latch } from "../latch.js";
import type { Init, pb, Request, Response, RpcName } from "../protocol/index.js";
import { Batcher } from "../transport/batcher.js";
import { hasReason, isTransient } from "../transport/status.js";
import type { Transport } from "../transport/transport.js";
import type { Agent } from "./messages.js";

/** The calls of one registration of an agent, which are retried for as long as it lasts. */
export class AgentCalls {
  olderCluster = false;
  readonly ended = new Latch<CaxtonError | undefined>();
  readonly #runItems = new Batcher(
    (items: Init<pb.RunItem>[]) => this.call("AdvanceRuns", { items }),
    2,
    (item, refusal): Promise<pb.RunResult> => this.#afterError(refusal).then(() => this.send(item)),
  );
  readonly completions = new Batcher(
    (completions: Init<pb.Completion>[]) => this.call("CompleteTasks", { completions }),
    2,
  );
  readonly failures = new Batcher((failures: Init<pb.Failure>[]) =>
    this.call("FailTasks", { failures }),
  );
  readonly releases = new Batcher((releases: Init<pb.Release>[]) =>
    this.call("ReleaseTasks", { releases }),
  );
  readonly extensions = new Batcher((extensions: Init<pb.Extension>[]) =>
    this.call("ExtendTasks", { extensions }),
  );

  constructor(
    readonly transport: Transport,
    readonly agent: Agent,
  ) {}

  send(item: Init<pb.RunItem>): Promise<pb.RunResult> {
    return this.#runItems.add(item);
  }

  call<N extends RpcName>(name: N, request: Request<N>): Promise<Response<N>> {
    return this.retry(() => this.transport.call(name, { ...this.agent, ...request }));
  }

  /** Repeats an idempotent call after transient errors. */
  async retry<T>(call: () => Promise<T>): Promise<T> {
    while (!this.ended.done) {
      try {
        return await call();
      } catch (error) {
        await this.#afterError(error);
      }
    }
    throw new LeaseLost(`the lease of agent ${this.agent.agentId} has ended`, "AGENT_LOST");
  }

  /** Pauses before another try, or throws the error. */
  async #afterError(error: unknown): Promise<void> {
    if (hasReason(error, "AGENT_LOST", "STALE_EPOCH")) this.ended.set(error as CaxtonError);
    if (!isTransient(error)) throw error;
    await this.ended.wait(100);
  }
}
