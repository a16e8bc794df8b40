import { Documents } from "./documents.js";
import type { PayloadCodec } from "./encryption.js";
import * as environment from "./environment.js";
import { checkOptions } from "./options.js";
import { Runs } from "./runs.js";
import { Schedules } from "./schedules.js";
import { type Duration, millis } from "./time.js";
import { secureContext, type Tls } from "./tls.js";
import { parseAddresses } from "./transport/addresses.js";
import { type TokenSettings, tokenSettings } from "./transport/token.js";
import { Transport } from "./transport/transport.js";

export interface ClientOptions {
  /** The gRPC addresses of any nodes. The default is CAXTON_ADDRESSES, or 127.0.0.1:7001. */
  addresses?: string | readonly string[];
  /** The namespace. The default is CAXTON_FLEET, or "default". */
  fleet?: string;
  /** The default comes from CAXTON_TLS_CA and the other TLS variables, which `false` ignores. */
  tls?: Tls | false;
  /** An API token, which needs `tls` except on loopback. The default is CAXTON_TOKEN. */
  token?: string;
  /** A file with the token, which can be replaced while in use. The default is CAXTON_TOKEN_FILE. */
  tokenFile?: string;
  /** Limits a call with all its retries. The default is 30 seconds. */
  timeout?: Duration;
  /** Encrypts all values. The default is AES-GCM if CAXTON_ENCRYPTION_KEY_FILE is set. */
  payloadCodec?: PayloadCodec;
}

/** Connects on first use. An idle client does not keep the process alive. */
export class Client {
  readonly documents: Documents = new Documents(this);
  readonly runs: Runs = new Runs(this);
  readonly schedules: Schedules = new Schedules(this);
  readonly #tls?: Tls | false;
  readonly #token?: TokenSettings;
  readonly #timeout: number;
  readonly #codec?: PayloadCodec;
  #addresses?: string[];
  #fleet?: string;
  #transport?: Transport;

  constructor(options: ClientOptions = {}) {
    checkOptions(options, [
      "addresses",
      "fleet",
      "tls",
      "token",
      "tokenFile",
      "timeout",
      "payloadCodec",
    ]);
    const codec = (this.#codec = options.payloadCodec);
    if (
      codec !== undefined &&
      (typeof codec?.encode !== "function" || typeof codec.decode !== "function")
    )
      throw new TypeError("payloadCodec must have encode and decode methods, like AesGcmCodec");
    if (options.tls) secureContext(options.tls);
    if (options.addresses !== undefined)
      this.#addresses = parseAddresses(String(options.addresses));
    this.#fleet = options.fleet;
    this.#tls = options.tls;
    this.#token = tokenSettings(options.token, options.tokenFile);
    this.#timeout = millis(options.timeout ?? "30s");
  }

  get addresses(): string[] {
    return this.#addresses ?? environment.addresses();
  }

  get fleet(): string {
    return this.#fleet || environment.fleet();
  }

  /** @internal */
  get transport(): Transport {
    if (!this.#transport) {
      this.#addresses = this.addresses;
      this.#fleet = this.fleet;
      this.#transport = new Transport(
        {
          addresses: this.#addresses,
          fleet: this.#fleet,
          tls: this.#tls === false ? undefined : environment.tls(this.#tls),
          token: this.#token ?? environment.token(),
          timeout: this.#timeout,
        },
        this.#codec ?? environment.payloadCodec(),
      );
    }
    return this.#transport;
  }

  /** Closes the connections. Stop the client's workers first. */
  close(): Promise<void> {
    return this.transport.close();
  }
}
