import { checkInteger } from "./options.js";
import { type Duration, millis } from "./time.js";

class NamedError extends Error {
  override name = this.constructor.name;
}

/** A call to the cluster failed. */
export class CaxtonError extends NamedError {
  constructor(
    message: string,
    /** The name from the error reference, or empty if no server responded. */
    readonly reason = "",
    /** If this is false, the call changed nothing and never will. */
    readonly mayHaveTakenEffect = false,
    readonly details: Readonly<Record<string, string>> = {},
    readonly field = "",
  ) {
    super(message);
  }

  /** Whether the same call may succeed later. */
  get transient(): boolean {
    return this instanceof Unavailable || this instanceof OutcomeUnknown;
  }
}

/** The cluster could not be reached or could not accept the call, which had no effect. */
export class Unavailable extends CaxtonError {}
/** A write got no response in time. Repeat it with the same id, or read the state. */
export class OutcomeUnknown extends CaxtonError {}
/** The request is malformed; `field` names the cause. */
export class InvalidArgument extends CaxtonError {}
/** The resource does not exist in this fleet, or its retention period has ended. */
export class NotFound extends CaxtonError {}
/** The id is already used for different content. */
export class AlreadyExists extends CaxtonError {}
/** The resource has changed since it was read. */
export class RevisionMismatch extends CaxtonError {}
/** The client's roles or certificate do not allow the call. */
export class PermissionDenied extends CaxtonError {}
/** The client has no credentials, or its token is unknown, expired or revoked. */
export class Unauthenticated extends PermissionDenied {}
/** The call would exceed one of the cluster's limits. */
export class LimitReached extends CaxtonError {}
/** The worker no longer holds the task, or its registration has ended. */
export class LeaseLost extends CaxtonError {}
/** The run has already ended. */
export class TaskFinished extends CaxtonError {}

/** A wait for a run, or one try of a step or effect, exceeded its timeout. */
export class TimeoutError extends NamedError {}
/** A value is in an object store, which this SDK cannot read. */
export class UnreadableReference extends NamedError {}

/** The run failed permanently and is in the dead-letter queue. */
export class RunFailed extends NamedError {
  constructor(
    readonly id: string,
    readonly failure: string,
  ) {
    super(`run ${id} failed: ${failure}`);
  }
}

export class RunCancelled extends NamedError {
  constructor(readonly id: string) {
    super(`run ${id} was cancelled`);
  }
}

/** Throw this to fail a step or a run without further tries. */
export class FinalFailure extends NamedError {}
/** A value is too large, cannot be encoded or does not match its schema. */
export class PayloadError extends FinalFailure {}

/** The recorded failure of an operation. Every replay throws it again. */
export class OperationFailed extends FinalFailure {
  /** The class name of the original error, or empty if there was none. */
  readonly type: string = "";
  /** The original error's HTTP status (100 to 599) or gRPC status (1 to 16). */
  readonly status?: number;
  /** The original error's stack. */
  readonly traceback: string = "";

  constructor(
    readonly key: string,
    readonly failure: string,
    cause?: Error,
  ) {
    super(`'${key}' failed: ${failure}`, cause && { cause });
    // The frames would be those of the SDK, and would differ in a replay.
    this.stack = `${this.name}: ${this.message}`;
  }
}

/** A step has used up its tries. */
export class StepFailed extends OperationFailed {}
/** An effect has used up its tries. */
export class EffectFailed extends OperationFailed {}
/** A child run failed permanently. */
export class ChildFailed extends OperationFailed {}
/** The awaited operation or child run was cancelled. */
export class WaitCancelled extends OperationFailed {}
/** No signal arrived in time. */
export class SignalTimeout extends OperationFailed {}
/** A signal's payload does not match its schema. The signal is consumed. */
export class InvalidSignal extends OperationFailed {}

/** Throw this in an effect if the other system may or may not have acted. */
export class EffectUnknown extends NamedError {}

/**
 * A quota of the fleet rejected the call, with the reason QUOTA_EXCEEDED or RATE_LIMITED.
 * If a handler or a step throws this, its run is retried later without using an attempt.
 */
export class QuotaExceeded extends CaxtonError {
  readonly fleet = this.details.fleet ?? "";
  /** One of `stored_bytes`, `waiting_tasks` and `requests_per_second`. */
  readonly quota = this.details.quota ?? "";
  readonly usage = Number(this.details.usage ?? 0);
  readonly limit = Number(this.details.limit ?? 0);

  override get transient(): boolean {
    return this.reason === "RATE_LIMITED";
  }

  asRetry(): RetryAfter {
    const delay = Number(this.details.retry_millis ?? 5000);
    return new RetryAfter(delay, this.message, { charged: false });
  }
}

/** Throw this to retry the run after a delay. With `charged: false`, it uses no attempt. */
export class RetryAfter extends NamedError {
  readonly delay: number;
  readonly charged: boolean;

  constructor(
    delay: Duration,
    reason: string | { charged?: boolean } = {},
    options: { charged?: boolean } = {},
  ) {
    // JavaScript programs also pass an error as the reason.
    const isOptions = reason?.constructor === Object;
    super(isOptions ? "retry requested" : (reason as string));
    const { charged = true } = { ...(isOptions && (reason as object)), ...options };
    this.delay = checkInteger("the retry delay", millis(delay), 0, millis("365d"));
    this.charged = charged;
  }
}

/** This client cannot decrypt a value. A worker releases the run without using an attempt. */
export class UnreadablePayload extends RetryAfter {
  constructor(problem: string) {
    const advice = "Check CAXTON_ENCRYPTION_KEY_FILE or the client's payload codec";
    super("2s", `cannot decrypt a value: ${problem}. ${advice}`, { charged: false });
  }
}

/** Unwinds a handler that leaves its worker or whose attempt has ended. Rethrow it if caught. */
export class HandlerExit extends NamedError {}
