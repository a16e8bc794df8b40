"""Decides from an exception and its causes whether the service may have acted."""

import re
from dataclasses import replace
from traceback import walk_tb

from caxton._failures.classification import Classification, Kind, of_status
from caxton._failures.responses import (
    decoded_response,
    is_a,
    members_of,
    message_of,
    retry_after_of,
    status_of,
)
from caxton.errors import (
    CaxtonError,
    EffectUnknown,
    FinalFailure,
    OperationFailed,
    OutcomeUnknown,
    RetryAfter,
)

# Patterns for class names. HTTP libraries share no base classes.
_CONNECTING = (
    "Connect(Error|Timeout|TimeoutError)|ConnectionTimeoutError|PoolTimeout|ClientConnectorError"
)
_UNREACHABLE = "ConnectionRefusedError|gaierror|SSLCertVerificationError"
_BAD_REQUEST = "InvalidURL|(Missing|Invalid)Schema|UnsupportedProtocol|LocalProtocolError"
_LOST_RESPONSE = (
    ".*(Timeout|Disconnected|ReadError|ProtocolError|IncompleteRead|ConnectionError).*"
    "|WriteError|EOFError|SSLEOFError|BadStatusLine|BadHttpMessage|ClientPayloadError"
    "|(Content)?DecodingError|ResponseParserError"
)
_UNDECODABLE = "(JSON|Unicode)DecodeError|ContentTypeError|APIResponseValidationError"
# Clients raise these both before and after connecting, so the cause decides.
_WRAPPERS = "(API|Endpoint|Model)ConnectionError|RequestException|URLError|SSLError"

_CAUSES_MAX = 20

_FAILED = Classification(Kind.FAILED)
_NOT_SENT = Classification(Kind.FAILED, transient=True)
_INVALID = Classification(Kind.FAILED)
_SUSPECT = Classification(Kind.SUSPECT)
_UNKNOWN = Classification(Kind.UNKNOWN, transient=True)


def classify(error: BaseException) -> Classification:
    """Never raises."""
    try:
        return Classification(Kind.FINAL) if _is_final(error) else _search(error, set()) or _FAILED
    except Exception:
        return _SUSPECT


def is_transient(error: BaseException) -> bool:
    """Whether the same call may succeed later, as after a timeout, a 429 or a 503."""
    return classify(error).transient


def was_turned_away(error: BaseException, depth: int = _CAUSES_MAX) -> bool:
    """Whether the error shows nothing but a busy or unreachable service, which charges nothing."""
    verdict = classify(error)
    if verdict.kind is not Kind.FAILED or not verdict.transient or not depth:
        return False
    if _judge(error):
        return True
    # Code that handles a rejection may make a billed call, so `__context__` proves nothing.
    reasons = members_of(error) or [error.__cause__]
    return all(each is not None and was_turned_away(each, depth - 1) for each in reasons)


def _is_final(error: BaseException) -> bool:
    if members := members_of(error):
        return all(map(_is_final, members))
    return isinstance(error, FinalFailure) and not isinstance(error, OperationFailed)


def _search(
    error: BaseException | None, seen: set[int], connecting: bool = False
) -> Classification | None:
    if error is None or id(error) in seen or isinstance(error, FinalFailure):
        return None
    # asyncio implements timeouts by cancellation, so a cancellation counts only by itself.
    if not seen and is_a(error, "CancelledError"):
        return _UNKNOWN
    seen.add(id(error))
    own = _NOT_SENT if connecting and isinstance(error, OSError) else _judge(error)
    cause = error.__cause__ or error.__context__
    below = _search(cause, seen, is_a(error, _CONNECTING))
    if error.__suppress_context__ and not error.__cause__ and own is None:
        # The user's `from None` does not undo a call, so a look-up or a hold still applies.
        below = _SUSPECT if below and below.kind in (Kind.SUSPECT, Kind.UNKNOWN) else None
    if (below is _NOT_SENT or below is _INVALID) and is_a(error, _WRAPPERS):
        own = own if own and own.status else below
    found = [each for each in (own, below, *(_search(m, seen) for m in members_of(error))) if each]
    if not found:
        return None
    worst = max(found, key=lambda each: (each.kind, each.status is not None))
    delays = [each.retry_after for each in found if each.retry_after is not None]
    return replace(worst, retry_after=max(delays)) if delays else worst


def _judge(error: BaseException) -> Classification | None:
    """Classifies one exception without its causes. Returns None for an ordinary exception."""
    if isinstance(error, EffectUnknown | OutcomeUnknown):
        return _UNKNOWN
    if isinstance(error, CaxtonError):
        kind = Kind.UNKNOWN if error.may_have_taken_effect else Kind.FAILED
        return Classification(kind, transient=error.transient)
    if isinstance(error, RetryAfter):
        return Classification(Kind.FAILED, None, error.delay, True)
    # This is normal flow control in asynchronous TLS.
    if is_a(error, "SSLWant(Read|Write)Error"):
        return None
    # aiohttp invents status 400 for a malformed response.
    if is_a(error, "HttpProcessingError") or _is_broken_stream(error):
        return _UNKNOWN
    undecodable = is_a(error, _UNDECODABLE)
    response = decoded_response(error) if undecodable else None
    source = error if response is None else response
    if status := status_of(source):
        if 200 <= status < 300 and (undecodable or is_a(error, _LOST_RESPONSE)):
            return _UNKNOWN
        return of_status(status, retry_after_of(source), message_of(error))
    if is_a(error, _CONNECTING) or is_a(error, _UNREACHABLE):
        return _NOT_SENT
    if is_a(error, _BAD_REQUEST):
        return _INVALID
    if is_a(error, _LOST_RESPONSE):
        return _UNKNOWN
    return _SUSPECT if undecodable or isinstance(error, OSError) else None


def _is_broken_stream(error: BaseException) -> bool:
    """Whether a model's stream sent an error event or ended early, after status 200."""
    if is_a(error, "OpenAIError|AnthropicError"):
        return type(error).__name__ == "APIError" or status_of(error) == 200
    if isinstance(error, RuntimeError):
        return "receive a `response.completed` event" in message_of(error)
    # The clients only assert that a stream was not empty.
    return isinstance(error, AssertionError) and any(
        re.match(r"(openai|anthropic)\.lib\.streaming", frame.f_globals.get("__name__", ""))
        for frame, _ in list(walk_tb(error.__traceback__))[-1:]
    )
