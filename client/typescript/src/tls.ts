import { readFileSync } from "node:fs";
import { createSecureContext, type SecureContext } from "node:tls";
import { asError } from "./failures.js";
import { checkOptions } from "./options.js";

/** Paths of PEM files, which are read again for each new connection. */
export interface Tls {
  /** The authorities that sign the servers' certificates. The default is those of Node.js. */
  ca?: string;
  cert?: string;
  key?: string;
}

/** @internal */
export function secureContext(tls: Tls): SecureContext {
  checkOptions(tls, ["ca", "cert", "key"]);
  if (!tls.cert !== !tls.key)
    throw new TypeError("cert and key must both be set, or both be omitted");
  const read = (path?: string) => {
    // A file error would quote the private key.
    if (path?.includes("-----BEGIN")) throw new TypeError("pass their paths, not their contents");
    return path === undefined ? undefined : readFileSync(path);
  };
  try {
    return createSecureContext({ ca: read(tls.ca), cert: read(tls.cert), key: read(tls.key) });
  } catch (error) {
    throw new TypeError(`the TLS files cannot be used: ${asError(error).message}`);
  }
}
