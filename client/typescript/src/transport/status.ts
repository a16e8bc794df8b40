import type { IncomingHttpHeaders } from "node:http2";
import { unescape } from "node:querystring";
import * as errors from "../errors.js";
import { CaxtonError } from "../errors.js";
import { enumName, MessageType, pb } from "../protocol/index.js";

export const { CONCLUSIVE, NO_LEADER } = pb.reasons;
// A try that got no response has no reason.
export const RETRIED = ["", ...NO_LEADER, ...pb.reasons.AFTER_PAUSE];

const TYPES: Record<string, typeof CaxtonError> = {
  INVALID_ARGUMENT: errors.InvalidArgument,
  NOT_FOUND: errors.NotFound,
  ALREADY_EXISTS: errors.AlreadyExists,
  REVISION_MISMATCH: errors.RevisionMismatch,
  PERMISSION_DENIED: errors.PermissionDenied,
  UNAUTHENTICATED: errors.Unauthenticated,
  LIMIT_REACHED: errors.LimitReached,
  QUOTA_EXCEEDED: errors.QuotaExceeded,
  RATE_LIMITED: errors.QuotaExceeded,
  TASK_FINISHED: errors.TaskFinished,
  LEASE_LOST: errors.LeaseLost,
  AGENT_LOST: errors.LeaseLost,
  STALE_EPOCH: errors.LeaseLost,
  OUTCOME_UNKNOWN: errors.OutcomeUnknown,
  INTERNAL: errors.OutcomeUnknown,
};
for (const reason of [...NO_LEADER, "OVERLOADED", "DISK_LOW", "MEMORY_LOW"])
  TYPES[reason] = errors.Unavailable;

// The reasons for status codes that come from gRPC itself or from a proxy.
const BARE_CODES: Record<number, string> = {
  7: "PERMISSION_DENIED",
  12: "UNSUPPORTED",
  16: "UNAUTHENTICATED",
};

export function errorFor(
  reason: string,
  message: string,
  details: Record<string, string> = {},
  field = "",
): CaxtonError {
  const Type = reason ? (TYPES[reason] ?? CaxtonError) : errors.OutcomeUnknown;
  return new Type(
    message,
    reason,
    Type === errors.OutcomeUnknown || details.definite === "false",
    details,
    field,
  );
}

export function noResponse(message: string): CaxtonError {
  return errorFor("", message);
}

export function isTransient(error: unknown): boolean {
  return error instanceof CaxtonError && error.transient;
}

export function hasReason(error: unknown, ...reasons: string[]): boolean {
  return error instanceof CaxtonError && reasons.includes(error.reason);
}

export function refused(refusal: pb.Refusal): CaxtonError {
  const details = Object.fromEntries(refusal.details.map(({ key, value }) => [key, value]));
  return errorFor(
    enumName(pb.ErrorReason, refusal.reason),
    refusal.message,
    details,
    refusal.field,
  );
}

export function fromStatus(data: Buffer): CaxtonError {
  const status = new MessageType<pb.RpcStatus>("RpcStatus").decode(data);
  const details: Record<string, string> = {};
  let reason = BARE_CODES[status.code] ?? "";
  let field;
  for (const { typeUrl, value } of status.details) {
    if (typeUrl.endsWith(".ErrorInfo")) {
      const info = new MessageType<pb.RpcErrorInfo>("RpcErrorInfo").decode(value);
      reason = info.reason;
      Object.assign(details, info.metadata);
    } else if (typeUrl.endsWith(".RetryInfo")) {
      const { delay } = new MessageType<pb.RpcRetryInfo>("RpcRetryInfo").decode(value);
      details.retry_millis = String(delay.seconds * 1000 + Math.floor(delay.nanos / 1e6));
    } else if (typeUrl.endsWith(".BadRequest")) {
      field = new MessageType<pb.RpcBadRequest>("RpcBadRequest").decode(value).violations[0]?.field;
    }
  }
  const advice =
    reason === "UNAUTHENTICATED"
      ? ". Set CAXTON_TOKEN or CAXTON_TOKEN_FILE to a token from 'caxton token create'"
      : "";
  return errorFor(reason, status.message + advice, details, field);
}

export function fromTrailers(trailers: IncomingHttpHeaders): CaxtonError | undefined {
  const code = Number(trailers["grpc-status"]);
  if (code === 0) return undefined;
  const encoded = trailers["grpc-status-details-bin"];
  if (typeof encoded === "string") return fromStatus(Buffer.from(encoded, "base64"));
  return errorFor(
    BARE_CODES[code] ?? "",
    `gRPC status ${code}: ${unescape(String(trailers["grpc-message"] ?? ""))}`,
  );
}
