import {
  CaxtonError,
  EffectUnknown,
  FinalFailure,
  OperationFailed,
  OutcomeUnknown,
  RetryAfter,
} from "../errors.js";
import { type Classification, Kind, ofStatus } from "./classification.js";
import { attempt, classNames, get, retryAfterOf, statusOf, text } from "./responses.js";

// Patterns for names and codes. HTTP libraries share no base classes.
const UNREACHABLE = /ECONNREFUSED|ENOTFOUND|EAI_AGAIN|CONNECT_TIMEOUT|CERT_|_CERT|UNABLE_TO_VERIFY/;
const LOST_RESPONSE =
  /timeout|AbortError|ERR_CANCELED|ETIMEDOUT|ECONNRESET|ECONNABORTED|EPIPE|UND_ERR_(SOCKET|RES_)|PREMATURE_CLOSE|ERR_HTTP2|HPE_|HTTPParserError|ConnectionError/i;
const EARLY_END =
  /^(request ended without|stream ended without producing a (Message|Chat)|missing finish_reason)/;
const OWN_TIMEOUT = /^(?![^\n]*to connect(?![\w.-]*\w)).*timed?[ -]?out/is;
const UNDECODABLE = /ERR_BAD_RESPONSE|SyntaxError|Z_(DATA|BUF)_ERROR/;

const CAUSES_MAX = 20;

const FAILED: Classification = { kind: Kind.FAILED, transient: false };
const NOT_SENT: Classification = { kind: Kind.FAILED, transient: true };
const SUSPECT: Classification = { kind: Kind.SUSPECT, transient: false };
const UNKNOWN: Classification = { kind: Kind.UNKNOWN, transient: true };

/** Decides from an error and its causes whether the service may have acted. Never throws. */
export function classify(error: unknown): Classification {
  const found = attempt(() =>
    isFinal(error) ? { kind: Kind.FINAL, transient: false } : (search(error, new Set()) ?? FAILED),
  );
  return found ?? SUSPECT;
}

/** Whether the same call may succeed later, as after a timeout, a 429 or a 503. */
export function isTransient(error: unknown): boolean {
  return classify(error).transient;
}

/** The errors that ended a model's stream after it had begun to respond. */
export const streamErrors = new WeakSet<object>();

/** Whether the error shows nothing but a busy or unreachable service, which charges nothing. */
export function wasTurnedAway(error: unknown, depth = CAUSES_MAX): boolean {
  const { kind, transient } = classify(error);
  if (kind !== Kind.FAILED || !transient || !depth || streamErrors.has(error as object))
    return false;
  if (judge(error)) return true;
  const members = membersOf(error);
  return (members.length ? members : [get(error, "cause")]).every((each) =>
    wasTurnedAway(each, depth - 1),
  );
}

export function membersOf(error: unknown): unknown[] {
  if (text(error, "name") === "SuppressedError")
    return [get(error, "error"), get(error, "suppressed")];
  const members = get(error, "errors");
  return Array.isArray(members) ? members : [];
}

function isFinal(error: unknown): boolean {
  if (error instanceof FinalFailure) return !(error instanceof OperationFailed);
  const members = membersOf(error);
  return members.length > 0 && members.every(isFinal);
}

function search(error: unknown, seen: Set<unknown>): Classification | undefined {
  if (!error || seen.has(error) || error instanceof FinalFailure) return undefined;
  seen.add(error);
  const below = [get(error, "cause"), ...membersOf(error)].flatMap(
    (each) => search(each, seen) ?? [],
  );
  if (isWrapper(error) && below.length && below.every((each) => each === NOT_SENT)) return NOT_SENT;
  const found = [judge(error) ?? [], below].flat();
  const [worst] = found.sort((a, b) => b.kind - a.kind || Number(!a.status) - Number(!b.status));
  const delays = found.flatMap((each) => each.retryAfter ?? []);
  return worst && delays.length ? { ...worst, retryAfter: Math.max(...delays) } : worst;
}

/** Clients throw these both before and after connecting, so the cause decides. */
function isWrapper(error: unknown): boolean {
  return (
    text(error, "message") === "fetch failed" ||
    /ConnectionError|AxiosError|AggregateError|GatewayResponseError/.test(classNames(error).join())
  );
}

/** Classifies one error without its causes. Returns undefined for an ordinary error. */
function judge(error: unknown): Classification | undefined {
  if (error instanceof EffectUnknown || error instanceof OutcomeUnknown) return UNKNOWN;
  if (error instanceof CaxtonError) {
    return {
      kind: error.mayHaveTakenEffect ? Kind.UNKNOWN : Kind.FAILED,
      transient: error.transient,
    };
  }
  if (error instanceof RetryAfter) return { ...NOT_SENT, retryAfter: error.delay };
  const names = [text(error, "name"), text(error, "code"), ...classNames(error)].join();
  const message = text(error, "message");
  const status = statusOf(error);
  if (status) {
    const unread = LOST_RESPONSE.test(names) || UNDECODABLE.test(names);
    if (status >= 200 && status < 300 && unread) return UNKNOWN;
    return ofStatus(status, retryAfterOf(error), `${names}: ${message}`);
  }
  // A model's stream sent an error event or ended early, after status 200.
  if (
    /OpenAIError|AnthropicError/.test(names) &&
    (classNames(error)[0] === "APIError" || EARLY_END.test(message))
  )
    return UNKNOWN;
  const syscall = text(error, "syscall");
  if (UNREACHABLE.test(names) || syscall === "connect") return NOT_SENT;
  if (LOST_RESPONSE.test(names) || names.includes("ERR_BAD_RESPONSE")) return UNKNOWN;
  if (message === "fetch failed" || (message === "terminated" && names.includes("TypeError")))
    return UNKNOWN;
  // Only the stack shows that the error comes from `response.json()`.
  if (UNDECODABLE.test(names))
    return /undici|ParseResponse|internal.parse/.test(text(error, "stack")) ? UNKNOWN : SUSPECT;
  // JavaScript has no class for a timeout, so a race with a timer often rejects with a plain Error.
  if (OWN_TIMEOUT.test(message) && text(error, "stack").includes("_onTimeout")) return UNKNOWN;
  return syscall ? SUSPECT : undefined;
}
