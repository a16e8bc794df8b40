"""The exceptions of the SDK."""

from collections.abc import Mapping

from caxton._time import Duration, seconds


class CaxtonError(Exception):
    """A call to the cluster failed.

    `reason` is the name from the error reference, or empty if no server responded.
    If `may_have_taken_effect` is false, the call changed nothing and never will.
    """

    def __init__(
        self,
        message: str,
        reason: str = "",
        may_have_taken_effect: bool = False,
        details: Mapping[str, str] | None = None,
        field: str = "",
    ) -> None:
        super().__init__(message)
        self.reason = reason
        self.may_have_taken_effect = may_have_taken_effect
        self.details = dict(details or {})
        self.field = field

    @property
    def transient(self) -> bool:
        """Whether the same call may succeed later."""
        return isinstance(self, Unavailable | OutcomeUnknown)


class Unavailable(CaxtonError):
    """The cluster could not be reached or could not accept the call, which had no effect."""


class OutcomeUnknown(CaxtonError):
    """A write got no response in time. Repeat it with the same id, or read the state."""


class InvalidArgument(CaxtonError):
    """The request is malformed; `field` names the cause."""


class NotFound(CaxtonError):
    """The resource does not exist in this fleet, or its retention period has ended."""


class AlreadyExists(CaxtonError):
    """The id is already used for different content."""


class RevisionMismatch(CaxtonError):
    """The resource has changed since it was read."""


class PermissionDenied(CaxtonError):
    """The client's roles or certificate do not allow the call."""


class Unauthenticated(PermissionDenied):
    """The client has no credentials, or its token is unknown, expired or revoked."""


class LimitReached(CaxtonError):
    """The call would exceed one of the cluster's limits."""


class QuotaExceeded(CaxtonError):
    """A quota of the fleet rejected the call, with the reason QUOTA_EXCEEDED or RATE_LIMITED.

    If a handler or a step raises this, it is retried later without using an attempt.
    """

    @property
    def fleet(self) -> str:
        return self.details.get("fleet", "")

    @property
    def quota(self) -> str:
        """One of `stored_bytes`, `waiting_tasks` and `requests_per_second`."""
        return self.details.get("quota", "")

    @property
    def usage(self) -> int:
        return int(self.details.get("usage", 0))

    @property
    def limit(self) -> int:
        return int(self.details.get("limit", 0))

    @property
    def transient(self) -> bool:
        return self.reason == "RATE_LIMITED"

    def as_retry(self) -> RetryAfter:
        delay = int(self.details.get("retry_millis", 5000)) / 1000
        return RetryAfter(delay, str(self), charged=False)


class LeaseLost(CaxtonError):
    """The worker no longer holds the task, or its registration has ended."""


class TaskFinished(CaxtonError):
    """The run has already ended."""


class RunFailed(Exception):
    """The run failed permanently and is in the dead-letter queue."""

    def __init__(self, id: str, failure: str) -> None:
        super().__init__(id, failure)
        self.id = id
        self.failure = failure

    def __str__(self) -> str:
        return f"run {self.id} failed: {self.failure}"


class RunCancelled(Exception):
    """The run was cancelled."""

    def __init__(self, id: str) -> None:
        super().__init__(id)
        self.id = id

    def __str__(self) -> str:
        return f"run {self.id} was cancelled"


class FinalFailure(Exception):
    """Raise this to fail a step or a run without further tries."""


class PayloadError(FinalFailure, ValueError):
    """A value is too large, cannot be encoded or does not match its type."""


class OperationFailed(FinalFailure):
    """The recorded failure of an operation. Every replay raises it again.

    `type` is the class name of the original exception, and `status` its HTTP status, if any.
    """

    type = ""
    status: int | None = None
    traceback = ""
    _outage = False

    def __init__(self, key: str, failure: str) -> None:
        super().__init__(key, failure)
        self.key = key
        self.failure = failure

    def __str__(self) -> str:
        return f"'{self.key}' failed: {self.failure}"


class StepFailed(OperationFailed):
    """A step has used up its tries."""


class EffectFailed(OperationFailed):
    """An effect has used up its tries."""


class ChildFailed(OperationFailed):
    """A child run failed permanently."""


class WaitCancelled(OperationFailed):
    """The awaited operation or child run was cancelled."""


class SignalTimeout(OperationFailed):
    """No signal arrived in time."""


class InvalidSignal(OperationFailed):
    """A signal's payload does not match its type. The signal is consumed."""


class EffectUnknown(Exception):
    """Raise this in an effect if the other system may or may not have acted."""


class RetryAfter(Exception):
    """Raise this to retry the run after a delay. With `charged=False`, it uses no attempt."""

    def __init__(self, delay: Duration, reason: str = "retry requested", charged: bool = True):
        super().__init__(delay, reason)
        self.delay = seconds(delay)
        if not 0 <= self.delay <= 365 * 86_400:
            raise ValueError(f"the retry delay is {delay}, but must be between 0 and 365 days")
        self.reason = reason
        self.charged = charged

    def __str__(self) -> str:
        return self.reason


class UnreadablePayload(RetryAfter):
    """This client cannot decrypt a value. A worker releases the run without using an attempt."""

    def __init__(self, problem: str) -> None:
        advice = "Check CAXTON_ENCRYPTION_KEY_FILE or the client's payload codec"
        super().__init__(2, f"cannot decrypt a value: {problem}. {advice}", charged=False)
        self.args = (problem,)


class HandlerExit(BaseException):
    """Unwinds a handler whose run is suspended or whose attempt has ended. Do not catch it."""
