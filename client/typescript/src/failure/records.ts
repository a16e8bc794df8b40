// The JSON record of a failure. All SDKs share its fields, except `typescript`.

import { ChildFailed, OperationFailed } from "../errors.js";
import { capture, messageOf, rebuild, typeOf } from "./causes.js";
import { classify, membersOf, wasTurnedAway } from "./classifier.js";
import { failedEntries } from "./failed-entries.js";
import { attempt, get, text } from "./responses.js";

const RECORD_BYTES_MAX = 32 * 1024;
const TEXT = /^(?:failed, says the \w+: )?(?:(?:[\w.$]+[.$])?(_?[A-Z]\w*)(?:: |$))?(.*)/s;

/** A recorded failure, which is the same in every pass of a handler. */
export interface Failure {
  /** The error's class name, or empty if there was no error. */
  readonly type: string;
  readonly message: string;
  /** An HTTP status (100 to 599) or a gRPC status (1 to 16). */
  readonly status?: number;
  /** The milliseconds that the service asked the caller to wait. */
  readonly retryAfter?: number;
  readonly traceback: string;
  readonly cause: Error;
  /** The keys of the recorded failures that caused this one. */
  readonly entries: string[];
  readonly unread: [tool: string, reader: string][];
}

/** Returns at most 32 KiB, and never throws. */
export function record(error: unknown, unread: [string, string][] = []): Uint8Array {
  const { status, retryAfter } = classify(error);
  const stacks = ["", "suppressed.", "cause.", "cause.cause."].map((path) =>
    text(error, `${path}stack`),
  );
  const entries = attempt(() => failedEntries(error).map(({ key }) => key)) ?? [];
  for (let size = 8192; ; size /= 2) {
    const fields = {
      type: typeOf(error).slice(0, 256),
      message: messageOf(error).slice(0, size),
      status,
      retry_after_millis: retryAfter,
      entries: entries.length ? entries : undefined,
      unread: unread.length && size > 256 ? Object.fromEntries(unread.slice(-100)) : undefined,
      outage: Boolean(innerOutage(error)) || wasTurnedAway(error) || undefined,
      traceback: stacks
        .filter(Boolean)
        .map((stack) => stack.slice(-size))
        .join("\nCaused by: "),
      typescript: size > 256 ? attempt(() => capture(error, size)) : undefined,
    };
    const data = Buffer.from(JSON.stringify(fields));
    if (data.length <= RECORD_BYTES_MAX) return data;
  }
}

/** Uses the entry's failure text if `data` is not a record. Never throws. */
export function read(data: Uint8Array | undefined, failureText: string): Failure {
  let fields = attempt((): unknown => JSON.parse(new TextDecoder().decode(data)));
  if (["type", "message", "traceback"].some((name) => typeof get(fields, name) !== "string")) {
    const [, type, message] = TEXT.exec(failureText)!;
    fields = { type, message };
  }
  const number = (name: string) => {
    const value = get(fields, name);
    return typeof value === "number" && value >= 0 ? value : undefined;
  };
  const type = text(fields, "type");
  const message = text(fields, "message");
  const traceback = text(fields, "traceback");
  const cause =
    attempt(() => rebuild(type, message, get(fields, "typescript"))) ?? rebuild(type, message);
  if (get(fields, "outage")) outages.add(cause);
  if (traceback) cause.stack = traceback;
  return {
    type,
    message,
    status: number("status"),
    retryAfter: number("retry_after_millis"),
    traceback,
    cause,
    unread: Object.entries(Object(get(fields, "unread")) as Record<string, string>),
    entries: [get(fields, "entries")].flat().filter((key) => typeof key === "string"),
  };
}

/** The rebuilt errors of calls that were turned away, which may have lost the signs of that. */
export const outages = new WeakSet<object>();

/** Returns the recorded failure of such a call, which may be wrapped. */
export function innerOutage(error: unknown, depth = 8): OperationFailed | undefined {
  if (!error || !depth) return undefined;
  return attempt(() => {
    // A resumed child repeats nothing, so a resume may retry its caller as after an outage.
    if (error instanceof ChildFailed) return error;
    if (error instanceof OperationFailed)
      return outages.has(error.cause as object) ? error : undefined;
    const members = membersOf(error);
    const found = (members.length ? members : [get(error, "cause")]).map((each) =>
      innerOutage(each, depth - 1),
    );
    return found.every(Boolean) ? found.at(-1) : undefined;
  });
}
