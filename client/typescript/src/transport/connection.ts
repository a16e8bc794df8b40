import http2 from "node:http2";
import { type CaxtonError, Unavailable } from "../errors.js";
import { asError } from "../failures.js";
import { secureContext, type Tls } from "../tls.js";
import { lookup } from "./lookup.js";
import { fromTrailers, noResponse } from "./status.js";
import type { Token } from "./token.js";

const WINDOW_BYTES = 4 << 20;
const PREFIX_BYTES = 5;

export interface Listener {
  onMessage(data: Buffer): void;
  onEnd(error?: CaxtonError): void;
}

/** One HTTP/2 stream of length-prefixed messages. */
export class Call {
  #outgoing: Uint8Array[] = [];
  #incoming: Buffer[] = [];
  #missing = PREFIX_BYTES;
  #last = false;
  readonly #secret?: string;

  constructor(
    private readonly connection: Connection,
    readonly stream: http2.ClientHttp2Stream,
    private readonly listener: Listener,
    secret?: string,
  ) {
    this.#secret = secret;
    let status: CaxtonError | undefined | null = null;
    const onHeaders = (headers: http2.IncomingHttpHeaders) => {
      try {
        if ("grpc-status" in headers) status = fromTrailers(headers);
      } catch (error) {
        onEnd(asError(error));
      }
    };
    const onEnd = (error?: Error) => {
      const problem = error ? asError(error.cause ?? error).message : "the connection was closed";
      this.end(status === null ? noResponse(`${connection.address}: ${problem}`) : status);
    };
    stream.on("response", onHeaders).on("trailers", onHeaders);
    stream.on("error", onEnd).on("close", onEnd);
    stream.on("end", () => setImmediate(onEnd));
    stream.on("data", (chunk: Buffer) => {
      connection.received++;
      try {
        this.#receive(chunk);
      } catch (error) {
        connection.close(`the response is not valid gRPC (${asError(error).message})`);
      }
    });
  }

  /** Messages that are sent together share one write. */
  send(message: Uint8Array, last = false): void {
    if (!this.#outgoing.length) process.nextTick(this.#flush);
    const prefix = Buffer.allocUnsafe(PREFIX_BYTES);
    prefix.writeUIntBE(message.length, 0, PREFIX_BYTES);
    this.#outgoing.push(prefix, message);
    this.#last = last;
  }

  end(error?: CaxtonError): void {
    if (!this.connection.calls.delete(this)) return;
    this.stream.resume().close(http2.constants.NGHTTP2_CANCEL);
    this.listener.onEnd(error && this.interpret(error));
  }

  get tokenReplaced(): boolean {
    return this.#secret !== this.connection.token?.secret();
  }

  interpret(error: CaxtonError): CaxtonError {
    const { token, address } = this.connection;
    return token?.interpret(error, address, this.#secret) ?? error;
  }

  readonly #flush = () => {
    const data = Buffer.concat(this.#outgoing.splice(0));
    if (!this.stream.writable) return;
    if (this.#last) this.stream.end(data);
    else this.stream.write(data);
  };

  #receive(chunk: Buffer): void {
    this.#incoming.push(chunk);
    this.#missing -= chunk.length;
    if (this.#missing > 0) return;
    let data = Buffer.concat(this.#incoming);
    while (this.connection.calls.has(this)) {
      const end = PREFIX_BYTES + (data.length < PREFIX_BYTES ? 0 : data.readUInt32BE(1));
      this.#missing = end - data.length;
      if (this.#missing > 0) break;
      this.listener.onMessage(data.subarray(PREFIX_BYTES, end));
      data = data.subarray(end);
    }
    this.#incoming = [data];
  }
}

/** gRPC calls on one HTTP/2 connection, which does not by itself keep the process alive. */
export class Connection {
  readonly calls = new Set<Call>();
  /** Why the connection was closed, or empty while it is open. */
  closed = "";
  /** Increases whenever the node sends data. */
  received = 0;
  readonly #session: http2.ClientHttp2Session;

  constructor(
    readonly address: string,
    tls?: Tls,
    readonly token?: Token,
  ) {
    const session = http2.connect(`${tls ? "https" : "http"}://${address}`, {
      lookup,
      secureContext: tls && secureContext(tls),
      settings: { initialWindowSize: WINDOW_BYTES },
      // The default of 10 MB would reset streams during a burst of large requests.
      maxSessionMemory: 4096,
    });
    session.unref();
    session.on("connect", () => {
      if (!session.destroyed) session.setLocalWindowSize(4 * WINDOW_BYTES);
    });
    session.on("error", (error: NodeJS.ErrnoException) => {
      this.close(error.message || String(error.code));
    });
    session.on("goaway", () =>
      setImmediate(() => {
        this.close("the server is shutting down");
      }),
    );
    session.on("close", () => {
      this.close("the server closed the connection");
    });
    this.#session = session;
  }

  open(path: string, listener: Listener, headers?: http2.OutgoingHttpHeaders): Call {
    try {
      const secret = this.token?.secret();
      if (secret && !this.token?.objection(this.address))
        headers = { ...headers, authorization: `Bearer ${secret}` };
      const stream = this.#session.request({
        ":method": "POST",
        ":path": `/${path}`,
        "content-type": "application/grpc",
        te: "trailers",
        ...headers,
      });
      const call = new Call(this, stream, listener, secret);
      this.calls.add(call);
      return call;
    } catch (error) {
      this.close(asError(error).message);
      throw new Unavailable(this.closed);
    }
  }

  close(why: string): void {
    if (this.closed) return;
    this.closed = `${this.address}: ${why}`;
    this.#session.destroy();
    for (const call of this.calls) call.end(noResponse(this.closed));
  }
}
