// The variables of docs/reference/clients.md. Each is checked only when it is needed, so an
// explicit value also overrides an invalid variable.

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { AesGcmCodec } from "./encryption.js";
import { asError } from "./failures.js";
import { secureContext, type Tls } from "./tls.js";
import { parseAddresses } from "./transport/addresses.js";
import { redact, type TokenSettings, tokenSettings } from "./transport/token.js";

export const TLS_VARIABLES = [
  "CAXTON_TLS",
  "CAXTON_TLS_CA",
  "CAXTON_TLS_CERTIFICATE",
  "CAXTON_TLS_KEY",
];

const OPENING_QUOTES = "\"'\u201c\u201e\u2018\u201a";
const CLOSING_QUOTES = "\"'\u201d\u201c\u2019\u2018";

export function addresses(): string[] {
  return read("CAXTON_ADDRESSES", parseAddresses) ?? ["127.0.0.1:7001"];
}

export function fleet(): string {
  return read("CAXTON_FLEET", fleetName) ?? "default";
}

export function token(): TokenSettings | undefined {
  if (read("CAXTON_TOKEN", String) && read("CAXTON_TOKEN_FILE", String))
    throw new TypeError("CAXTON_TOKEN and CAXTON_TOKEN_FILE are both set; unset one of them");
  return (
    read("CAXTON_TOKEN", tokenSettings) ??
    read("CAXTON_TOKEN_FILE", (file) => tokenSettings(undefined, file))
  );
}

export function payloadCodec(): AesGcmCodec | undefined {
  return read("CAXTON_ENCRYPTION_KEY_FILE", (file) => AesGcmCodec.fromFile(file));
}

export function allowsPlaintextToken(): boolean {
  return read("CAXTON_TOKEN_PLAINTEXT", String) === "true";
}

/** Explicit files replace the variables, but a client certificate alone does not name a CA. */
export function tls(explicit?: Tls): Tls | undefined {
  if (explicit)
    return explicit.cert && !explicit.ca
      ? { ...explicit, ca: read("CAXTON_TLS_CA", pemFile) }
      : explicit;
  const [ca, cert, key] = TLS_VARIABLES.slice(1).map((name) => read(name, pemFile));
  if (!cert !== !key)
    throw new TypeError(
      "CAXTON_TLS_CERTIFICATE and CAXTON_TLS_KEY must both be set, or both be unset",
    );
  const enabled = read("CAXTON_TLS", (text) => {
    if (text !== "true" && text !== "false") throw new TypeError(`'${text}' must be true or false`);
    if (text === "false" && (ca || cert)) throw new TypeError("it is false, but a TLS file is set");
    return text === "true";
  });
  if (!enabled && !ca && !cert) return undefined;
  secureContext({ ca, cert, key });
  return { ca, cert, key };
}

function fleetName(text: string): string {
  if (/^[A-Za-z0-9._-]{1,64}$/.test(text)) return text;
  throw new TypeError(`'${text}' must be 1 to 64 characters of [A-Za-z0-9._-]`);
}

function pemFile(text: string): string {
  // The other errors would quote a private key.
  if (text.includes("-----BEGIN"))
    throw new TypeError("it must be a file's path, not its contents");
  try {
    if (readFileSync(text).includes("-----BEGIN")) return resolve(text);
  } catch {
    throw new TypeError(`cannot read ${text}`);
  }
  throw new TypeError(`${text} is not a PEM file`);
}

function read<T>(name: string, parse: (text: string) => T): T | undefined {
  try {
    const text = unquote((process.env[name] ?? "").trim());
    return text ? parse(text) : undefined;
  } catch (error) {
    throw new TypeError(
      redact(`${name} is invalid: ${asError(error).message}. Correct or unset it`),
    );
  }
}

/** Container tools pass on the quotes that a shell would remove. */
function unquote(text: string): string {
  const closing = text && CLOSING_QUOTES[OPENING_QUOTES.indexOf(text.charAt(0))];
  if (!closing) return text;
  if (text.indexOf(closing, 1) !== text.length - 1)
    throw new TypeError("it begins with a quote, so it must end at the closing quote");
  return text.slice(1, -1).trim();
}
