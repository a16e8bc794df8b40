import { setTimeout as sleep } from "node:timers/promises";
import type { PayloadCodec } from "../encryption.js";
import { CaxtonError, OutcomeUnknown, Unavailable } from "../errors.js";
import { asError } from "../failures.js";
import { Latch } from "../latch.js";
import { allowsPlaintextToken } from "../environment.js";
import {
  type Init,
  type Method,
  method,
  type pb,
  type Request,
  type Response,
  type RpcName,
} from "../protocol/index.js";
import { now } from "../time.js";
import type { Tls } from "../tls.js";
import { Batcher } from "./batcher.js";
import type { ChosenCluster } from "./cluster-guard.js";
import { Envelopes } from "./envelopes.js";
import { LeaderFinder } from "./leader.js";
import { opened, sealed } from "./payload-fields.js";
import { Session } from "./session.js";
import { CONCLUSIVE, errorFor, hasReason, NO_LEADER, RETRIED } from "./status.js";
import { Stream } from "./stream.js";
import { Token, type TokenSettings } from "./token.js";

const REQUEST_BYTES_MAX = 2 << 20;
const TRY_MILLIS = 2000;

export interface Settings {
  addresses: string[];
  fleet: string;
  tls?: Tls;
  token?: TokenSettings;
  timeout: number;
  /** Keeps the lease thread on the cluster that the main thread chose. */
  cluster?: ChosenCluster;
}

/** Sends calls to the leader and retries them until they have an outcome. */
export class Transport {
  readonly leader: LeaderFinder;
  readonly envelopes: Envelopes;
  readonly submissions = new Batcher((tasks: Init<pb.NewTask>[]) =>
    this.call("SubmitTasks", { tasks }),
  );
  readonly signals = new Batcher((signals: Init<pb.Signal>[]) =>
    this.call("SignalTasks", { signals }),
  );
  readonly cancellations = new Batcher((taskIds: string[]) =>
    this.call("CancelTasks", { taskIds }),
  );
  readonly #settings: Settings;
  #session?: Session;
  #opening?: Promise<void>;

  constructor(settings: Settings, codec?: PayloadCodec) {
    this.envelopes = new Envelopes(codec);
    const token =
      settings.token && new Token(settings.token, Boolean(settings.tls) || allowsPlaintextToken());
    const objection = settings.addresses.map((address) => token?.objection(address)).find(Boolean);
    if (objection) throw new TypeError(objection);
    this.#settings = settings;
    this.leader = new LeaderFinder(settings.addresses, settings.tls, token, settings.cluster);
  }

  /** A getter keeps the token out of logged objects. */
  get settings(): Settings {
    return this.#settings;
  }

  /** Fills in the fleet and the session. The server may hold the call for `wait` milliseconds. */
  async call<N extends RpcName>(name: N, request: Request<N>, wait = 0): Promise<Response<N>> {
    const rpc = method(name);
    const { fleet, timeout } = this.settings;
    const deadline = now() + timeout + wait;
    if (!rpc.request.has("call")) return this.#retry(rpc, { fleet, ...request }, wait, deadline);
    for (;;) {
      const session = this.#session;
      if (!session?.usable()) {
        await (this.#opening ??= this.#openSession());
        continue;
      }
      const call = session.begin();
      try {
        return await this.#retry(rpc, { fleet, call, ...request }, wait, deadline);
      } catch (error) {
        if (!hasReason(error, "SESSION_EXPIRED")) throw error;
        session.expired = true;
        if (error instanceof OutcomeUnknown) throw error;
      } finally {
        session.end(call.sequence);
      }
    }
  }

  async *pages<N extends RpcName>(name: N, request: Request<N>): AsyncGenerator<Response<N>> {
    const page = { size: 1000, ...(request as { page?: Init<pb.Page> }).page };
    do {
      const response = await this.call(name, { ...request, page });
      yield response;
      page.token = (response as { nextPageToken?: string }).nextPageToken;
    } while (page.token);
  }

  /** Reads all pages, and starts again if the leader changes between them. */
  async allPages<N extends RpcName>(name: N, request: Request<N>): Promise<Response<N>[]> {
    for (;;) {
      try {
        const pages = [];
        for await (const page of this.pages(name, request)) pages.push(page);
        return pages;
      } catch (error) {
        if (!hasReason(error, "PAGE_EXPIRED")) throw error;
      }
    }
  }

  async stream<N extends RpcName>(name: N): Promise<Stream<N>> {
    return new Stream(
      this.leader,
      await this.leader.find(now() + this.settings.timeout),
      method(name),
      this.envelopes,
    );
  }

  async close(): Promise<void> {
    if (this.#session)
      await Latch.of(this.call("CloseSession", { sessionId: this.#session.id })).wait(300);
    this.leader.close();
  }

  async #openSession(): Promise<void> {
    try {
      const { sessionId } = await this.call("OpenSession", {
        clientName: `typescript pid ${process.pid}`,
      });
      this.#session = new Session(sessionId);
    } finally {
      this.#opening = undefined;
    }
  }

  async #retry<N extends RpcName>(
    rpc: Method<N>,
    request: Request<N>,
    wait: number,
    deadline: number,
  ): Promise<Response<N>> {
    const data = serialize(rpc, request, this.envelopes);
    let unknown = false;
    for (let tries = 0; ; tries++) {
      let channel;
      if (!wait) this.leader.urgentCalls++;
      try {
        channel = this.leader.current() ?? (await this.leader.find(deadline));
        const timeout = Math.min(wait + (TRY_MILLIS << Math.min(tries, 4)), deadline - now());
        // Every other retry has its own stream, in case the shared one is the problem.
        const response = await channel.unary(rpc.path, data, timeout, tries % 2 === 0);
        return opened(this.envelopes, rpc.response, response);
      } catch (error) {
        if (!(error instanceof CaxtonError)) throw error;
        unknown ||= rpc.request.has("call") && error.mayHaveTakenEffect;
        let pause = Math.min(5 * tries, 100) * (1 + Math.random());
        if (channel && NO_LEADER.includes(error.reason)) this.leader.rejectedBy(channel);
        else pause += Number(error.details.retry_millis ?? 0);
        if (!channel || !RETRIED.includes(error.reason) || now() + pause >= deadline)
          throw finalError(error, unknown);
        await sleep(pause);
      } finally {
        if (!wait) this.leader.urgentCalls--;
      }
    }
  }
}

function serialize<N extends RpcName>(
  rpc: Method<N>,
  request: Request<N>,
  envelopes: Envelopes,
): Uint8Array {
  let data;
  try {
    data = rpc.request.encode(request);
  } catch (error) {
    throw errorFor("INVALID_ARGUMENT", `an argument has the wrong type: ${asError(error).message}`);
  }
  data = sealed(envelopes, rpc.request, data);
  if (data.length <= REQUEST_BYTES_MAX) return data;
  throw errorFor(
    "INVALID_ARGUMENT",
    `the request has ${data.length} bytes, but the limit is ${REQUEST_BYTES_MAX}`,
  );
}

function finalError(error: CaxtonError, unknown: boolean): CaxtonError {
  const { message, reason, details } = error;
  if (unknown && !CONCLUSIVE.includes(reason))
    return new OutcomeUnknown(`the call may have taken effect: ${message}`, reason, true, details);
  if (error.mayHaveTakenEffect) return new Unavailable(message, reason, false, details);
  // The stack should show the caller instead of the socket.
  Error.captureStackTrace(error);
  return error;
}
