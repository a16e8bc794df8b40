// Node.js resolves host names on the thread pool that also runs the handlers' crypto, zlib and file
// jobs. A worker that needs a new connection to renew its leases must not wait behind those.
import dns from "node:dns";
import type { LookupFunction } from "node:net";

const PATIENCE_MILLIS = 250;

const known = new Map<string, dns.LookupAddress[]>();

/** Uses the previous answer for a host if the new one is late. */
export const lookup: LookupFunction = (host, options, callback) => {
  let answered = false;
  const answer = (error: Error | null, addresses: dns.LookupAddress[] = []) => {
    if (answered) return;
    answered = true;
    const [first] = addresses;
    if (options.all || !first) callback(error, addresses);
    else callback(error, first.address, first.family);
  };
  const previous = known.get(host);
  if (previous) setTimeout(answer, PATIENCE_MILLIS, null, previous).unref();
  dns.lookup(host, { ...options, all: true }, (error, addresses) => {
    if (!error) known.set(host, addresses);
    answer(error, addresses);
  });
};

/** Resolves a node's host name before a connection needs it. */
export function resolveEarly(address: string): void {
  const host = address.slice(0, address.lastIndexOf(":"));
  if (!host.startsWith("[") && !known.has(host)) lookup(host, { hints: dns.ADDRCONFIG }, () => {});
}
