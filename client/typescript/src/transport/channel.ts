import { method } from "../protocol/index.js";
import { now } from "../time.js";
import { type Call, Connection } from "./connection.js";
import { fromStatus, noResponse } from "./status.js";

// Below the server's limit, which also counts calls that have timed out here.
const SHARED_CALLS_MAX = 4096;
const REOPEN_MILLIS = 10_000;
const MULTIPLEXER = method("StreamCalls");

/** Unary calls to one node, on the Multiplexer stream if it accepts the method. */
export class Channel extends Connection {
  readonly #replies = new Map<number, (outcome?: Buffer | Error) => void>();
  #shared?: Call;
  #sharedMethods = new Set<string>();
  #shareAfter = 0;
  #lastId = 0;

  get busy(): boolean {
    return this.#replies.size > 0 || this.calls.size > (this.#shared ? 1 : 0);
  }

  unary(
    path: string,
    request: Uint8Array,
    timeout: number,
    share: boolean,
    headers?: Record<string, string>,
  ): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const id = ++this.#lastId;
      let call: Call | undefined;
      const settle = (outcome?: Buffer | Error) => {
        clearTimeout(timer);
        this.#replies.delete(id);
        if (Buffer.isBuffer(outcome)) resolve(outcome);
        else reject(outcome ?? noResponse(`${this.address}: no response in ${timeout} ms`));
        call?.end();
      };
      const shared = share && this.#streamFor(path);
      if (shared) {
        this.#replies.set(id, settle);
        shared.send(MULTIPLEXER.request.encode({ id, method: path, request }));
      } else {
        let response: Buffer | undefined;
        call = this.open(
          path,
          {
            onMessage: (data) => (response = data),
            onEnd: (error) => {
              settle(error ?? response);
            },
          },
          headers,
        );
        call.send(request, true);
      }
      // After the event loop was blocked, a response that has arrived must be read first.
      const timer = setTimeout(() => setImmediate(settle), Math.max(1, timeout));
    });
  }

  #streamFor(path: string): Call | undefined {
    if (this.#shared?.tokenReplaced) {
      this.#shared.end(noResponse("the token was replaced"));
      this.#shareAfter = 0;
    }
    if (!this.#shared && now() >= this.#shareAfter) {
      this.#shared = this.open(MULTIPLEXER.path, {
        onMessage: (data) => {
          const { id, status, response, methods } = MULTIPLEXER.response.decode(data);
          this.#replies.get(id)?.(
            status.length ? this.#shared?.interpret(fromStatus(status)) : response,
          );
          if (methods.length) this.#sharedMethods = new Set(methods);
        },
        onEnd: (error) => {
          this.#shared = undefined;
          this.#sharedMethods.clear();
          this.#shareAfter = now() + REOPEN_MILLIS;
          // Whatever ended the stream, its calls may have been applied.
          for (const settle of this.#replies.values())
            settle(noResponse(error?.message ?? "the server ended the stream"));
        },
      });
    }
    return this.#sharedMethods.has(path) && this.#replies.size < SHARED_CALLS_MAX
      ? this.#shared
      : undefined;
  }
}
