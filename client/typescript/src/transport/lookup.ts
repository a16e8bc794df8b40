// Node.js resolves host names on the thread pool that also runs the handlers' crypto, zlib and file
// jobs. A worker that needs a new connection to renew its leases must not wait behind those.
import dns from "node:dns";
import type { LookupFunction } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { asError } from "../failures.js";

const PATIENCE_MILLIS = 250;

const known = new Map<string, dns.LookupAddress[]>();
const pending = new Map<string, Promise<dns.LookupAddress[]>>();

/** Callers share a lookup, so that reconnections do not pile up behind a slow name server. */
function resolve(host: string): Promise<dns.LookupAddress[]> {
  let answer = pending.get(host);
  if (!answer) {
    answer = dns.promises
      .lookup(host, { all: true, hints: process.platform === "win32" ? 0 : dns.ADDRCONFIG })
      .then((addresses) => (known.set(host, addresses), addresses))
      .finally(() => pending.delete(host));
    pending.set(host, answer);
  }
  return answer;
}

/** Uses the previous answer for a host if the new one is late. */
export const lookup: LookupFunction = (host, options, callback) => {
  const previous = known.get(host);
  const fallback = previous ? [sleep(PATIENCE_MILLIS, previous, { ref: false })] : [];
  Promise.race([resolve(host), ...fallback]).then(
    (addresses) => {
      const [first] = addresses;
      if (options.all || !first) callback(null, addresses);
      else callback(null, first.address, first.family);
    },
    (error: unknown) => {
      callback(asError(error), []);
    },
  );
};

/** Resolves a node's host name before a connection needs it. */
export function resolveEarly(address: string): void {
  const host = address.slice(0, address.lastIndexOf(":"));
  if (!host.startsWith("[")) resolve(host).catch(() => {});
}
