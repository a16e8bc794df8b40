"""Decides which failures are retried, and raises the others as the framework would have."""

from __future__ import annotations

import json
from contextlib import suppress
from traceback import walk_tb

from pydantic_ai import ModelAPIError, ModelHTTPError
from pydantic_ai.durable_exec import is_non_retryable, model_error_retry_after
from pydantic_ai.exceptions import ModelRequestRejectedError

from caxton import _failures
from caxton._engine.effect_call import EffectCall
from caxton._engine.effects import _FAILED_BY, Effect
from caxton._engine.tries import asks_for_later
from caxton._failures.causes import extended
from caxton._failures.responses import members_of
from caxton._log import describe, log
from caxton._protocol import pb
from caxton.errors import EffectFailed, EffectUnknown, FinalFailure
from caxton.pydantic_ai._deps import ToolDeps
from caxton.pydantic_ai._usage import ToolUsage

_RETRY_AFTER_SECONDS_MAX = 365 * 86_400


class ModelCallFailed(EffectFailed, ModelAPIError):
    """A model call has used up its tries. As a ModelAPIError, it activates ModelFallback."""

    def __init__(self, key: str, failure: str, model_name: str = "") -> None:
        ModelAPIError.__init__(self, model_name, failure)
        self.key, self.failure = key, failure


class AgentEffect(Effect):
    """Counts a timeout as a failed try for the agent to handle, unless a tool has read its key."""

    is_tool: bool
    usage: ToolUsage
    deps: ToolDeps

    async def _raised(self, call: EffectCall, error: Exception, in_doubt: bool) -> None:
        verdict, permanent = _failures.classify(error), _is_permanent(error)
        unknown = verdict.kind is _failures.Kind.UNKNOWN
        if (
            self.operation.stopped.done
            or self.operation.abandoned
            or asks_for_later(error)
            or isinstance(error, EffectUnknown)
            or (self.hold_for is not None and verdict.kind >= _failures.Kind.SUSPECT)
            # A fallback or another call of the model would defeat the key that the tool has sent.
            or (self.is_tool and unknown and "_read_key" in vars(call))
            # An outage or a conflict says nothing about the try that was interrupted.
            or (
                self.is_tool
                and in_doubt
                and (verdict.transient or unknown or verdict.status == 409)
            )
        ):
            return await super()._raised(call, error, in_doubt)
        log.warning("effect '%s' failed on try %d: %s", self._key, call.number, describe(error))
        record = self.deps.added_to(self.usage.added_to(json.loads(_failures.record(error))))
        delay = model_error_retry_after(error, maximum=_RETRY_AFTER_SECONDS_MAX)
        self._error, self._retry_after = error, verdict.retry_after if delay is None else delay
        if self._retry_after is not None:
            record["retry_after_millis"] = round(1000 * self._retry_after)
        if self._is_free(call, error):
            self._refund(call)
        final = self._tries_max() > 1 and (permanent or self.body.is_final(error))
        failure = describe(error, _FAILED_BY + "the handler: " if final else "")
        result = json.dumps(record, separators=(",", ":")).encode()
        await self._end(call, pb.EFFECT_STATE_FAILED, failure=failure, result=result)

    def _is_free(self, call: EffectCall, error: Exception) -> bool:
        # Every model reads its stream in this method, after the provider has accepted the request.
        frames = (frame.f_code.co_name for frame, _ in walk_tb(error.__traceback__))
        if (
            "_get_event_iterator" in frames
            or _failures.classify(error).kind is not _failures.Kind.FAILED
        ):
            return False
        postponed = isinstance(error, ModelAPIError) and error.retry_after is not None
        return (postponed and not self.is_tool) or super()._is_free(call, error)


def as_original(failure: EffectFailed, model: str | None) -> BaseException:
    """The result is both an EffectFailed and an instance of the exception that was raised."""
    base = failure if model is None else ModelCallFailed(failure.key, failure.failure, model)
    vars(base).update(vars(failure))
    # Some classes cannot be extended, and earlier releases recorded no class.
    with suppress(TypeError):
        if (cause := failure.__cause__) is not None and failure.traceback:
            # The worker would replace a group with its first member, which is not final.
            name = type(base).__name__ if members_of(cause) else failure.type
            extra = EffectFailed if isinstance(cause, ModelAPIError) else type(base)
            error = extended(cause, name, extra)
            vars(error).update(vars(base) | vars(error), key=failure.key, failure=failure.failure)
            return error
    return base


def _is_permanent(error: BaseException) -> bool:
    if members := members_of(error):
        return all(map(_is_permanent, members))
    if isinstance(error, FinalFailure | ModelRequestRejectedError):
        return True
    if isinstance(error, ModelHTTPError):
        return 400 <= error.status_code < 500 and error.status_code not in (408, 409, 429)
    return isinstance(error, Exception) and is_non_retryable(error)
