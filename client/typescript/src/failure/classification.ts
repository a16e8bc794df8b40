/** Whether the service acted, in order of increasing doubt. */
export enum Kind {
  /** The code threw FinalFailure, which also settles earlier tries. */
  FINAL = 1,
  /** This try did not act. */
  FAILED,
  /** Unknown if the effect has `lookUp` or `holdFor`, and failed otherwise. */
  SUSPECT,
  /** The service may have acted. */
  UNKNOWN,
}

export interface Classification {
  readonly kind: Kind;
  /** An HTTP status (100 to 599) or a gRPC status (1 to 16). */
  readonly status?: number;
  /** The milliseconds that the service asked the caller to wait. */
  readonly retryAfter?: number;
  readonly transient: boolean;
}

// gRPC reports a failure to connect and a broken connection with the same status.
const GRPC_NOT_CONNECTED = /No connection established|Name resolution failed/;

export function ofStatus(
  status: number,
  retryAfter: number | undefined,
  message: string,
): Classification {
  const is = (...statuses: number[]) => statuses.includes(status);
  const result = (kind: Kind, transient: boolean) => ({
    kind,
    status,
    retryAfter,
    transient: transient || retryAfter !== undefined,
  });
  if (is(14) && GRPC_NOT_CONNECTED.test(message)) return result(Kind.FAILED, true);
  // CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE, and gateways that lost the response.
  if (is(1, 4, 14, 499, 502, 504, 520, 522, 524, 598, 599)) return result(Kind.UNKNOWN, true);
  // The gRPC client may have discarded a successful response.
  if (is(8) && message.includes("Received message larger")) return result(Kind.SUSPECT, false);
  // RESOURCE_EXHAUSTED, ABORTED, and services that are busy or unreachable.
  if (is(8, 10, 408, 425, 429, 503, 521, 523, 529)) return result(Kind.FAILED, true);
  // UNKNOWN, INTERNAL and other server errors.
  if (is(2, 13) || (status >= 500 && !is(501, 505))) return result(Kind.SUSPECT, true);
  // DATA_LOSS, and responses that can follow a success.
  if (is(15, 302, 303) || (status >= 200 && status < 300)) return result(Kind.SUSPECT, false);
  // AWS throttles with status 400.
  return result(Kind.FAILED, /Throttl|ThroughputExceeded/.test(message));
}
