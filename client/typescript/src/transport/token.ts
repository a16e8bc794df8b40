import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { type CaxtonError, Unauthenticated, Unavailable } from "../errors.js";
import { asError } from "../failures.js";
import { now } from "../time.js";

const LOOPBACK = /^(localhost|127(\.\d{1,3}){3}|\[::1\]):\d+$/i;
const REFRESH_MILLIS = 5000;

/** Plain data, because the lease thread gets a copy. */
export interface TokenSettings {
  secret: string;
  file?: string;
}

export function tokenSettings(secret?: string, file?: string): TokenSettings | undefined {
  if (file === undefined)
    return secret === undefined ? undefined : { secret: checked(secret, "the token") };
  if (secret !== undefined)
    throw new TypeError(
      "set either token (CAXTON_TOKEN) or tokenFile (CAXTON_TOKEN_FILE), but not both",
    );
  return { secret: read(file), file: resolve(file) };
}

/** The client's API token. No message or inspectable property contains it. */
export class Token {
  readonly #settings: TokenSettings;
  readonly #mayLeaveHost: boolean;
  #readAt = now();

  constructor(settings: TokenSettings, mayLeaveHost: boolean) {
    this.#settings = settings;
    this.#mayLeaveHost = mayLeaveHost;
  }

  secret(ageMax = REFRESH_MILLIS): string {
    const { file } = this.#settings;
    if (file && now() - this.#readAt >= ageMax) {
      this.#readAt = now();
      try {
        // A pipe is read only once.
        if (statSync(file).isFile()) this.#settings.secret = read(file);
      } catch {
        // A file that is being replaced keeps its previous token.
      }
    }
    return this.#settings.secret;
  }

  /** Returns why the token must not be sent to this address, if there is a reason. */
  objection(address: string): string {
    if (this.#mayLeaveHost || LOOPBACK.test(address)) return "";
    return (
      `the token is not sent to ${address} without TLS; set the client's tls option, or set ` +
      "CAXTON_TOKEN_PLAINTEXT=true if the network is encrypted in another way"
    );
  }

  /** Makes a rejection retryable if the file no longer has the rejected token. */
  interpret(error: CaxtonError, address: string, sent?: string): CaxtonError {
    if (!(error instanceof Unauthenticated)) return error;
    const objection = this.objection(address);
    if (objection) return new Unauthenticated(objection, error.reason);
    return this.secret(0) === sent ? error : new Unavailable("the token was replaced");
  }
}

export function redact(message: string): string {
  return message.replace(/caxton_[\w-]{32,}/g, "[token hidden]");
}

function read(file: string): string {
  try {
    return checked(readFileSync(file, "utf8"), file);
  } catch (error) {
    const problem = redact(asError(error).message);
    throw new TypeError(`cannot read the token file: ${problem}`);
  }
}

function checked(text: string, name: string): string {
  if (/^[!-~]{1,1024}$/.test(text.trim())) return text.trim();
  throw new TypeError(
    `${name} is empty or malformed; use the single line that 'caxton token create' prints`,
  );
}
