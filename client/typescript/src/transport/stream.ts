import { type CaxtonError, Unavailable } from "../errors.js";
import { Latch } from "../latch.js";
import type { Method, Request, Response, RpcName } from "../protocol/index.js";
import type { Channel } from "./channel.js";
import type { Call } from "./connection.js";
import type { Envelopes } from "./envelopes.js";
import type { LeaderFinder } from "./leader.js";
import { opened } from "./payload-fields.js";
import { hasReason, NO_LEADER } from "./status.js";

const BACKLOG_MAX = 16;

/** A streaming call, which ends with a transient error if the leader changes. */
export class Stream<N extends RpcName> {
  readonly #call: Call;
  readonly #messages: Buffer[] = [];
  readonly #ended = new Latch<CaxtonError | undefined>();
  #arrived = new Latch();

  constructor(
    leader: LeaderFinder,
    channel: Channel,
    private readonly rpc: Method<N>,
    private readonly envelopes: Envelopes,
  ) {
    this.#call = channel.open(rpc.path, {
      onMessage: (data) => {
        if (this.#messages.push(data) > BACKLOG_MAX) this.#call.stream.pause();
        this.#arrived.set();
      },
      onEnd: (error) => {
        if (hasReason(error, ...NO_LEADER)) leader.rejectedBy(channel);
        this.#ended.set(
          error?.mayHaveTakenEffect ? new Unavailable(error.message, error.reason) : error,
        );
      },
    });
  }

  send(request: Request<N>, last = false): void {
    this.#call.send(this.rpc.request.encode(request), last);
  }

  close(): void {
    this.#call.end();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Response<N>> {
    try {
      while (this.#messages.length || !this.#ended.done) {
        const data = this.#messages.shift();
        if (data) {
          yield opened(this.envelopes, this.rpc.response, data);
        } else {
          this.#arrived = new Latch();
          this.#call.stream.resume();
          await this.#arrived.wait(Infinity, this.#ended);
        }
      }
      if (this.#ended.value) throw this.#ended.value;
    } finally {
      this.close();
    }
  }
}
