"""Encodes and records what the code of a step or effect returned."""

import contextlib
from collections.abc import Callable
from dataclasses import is_dataclass
from functools import cache
from typing import Any, get_args

from caxton import _codec, _failures
from caxton._engine.history import is_settled
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._protocol import Message, pb
from caxton.errors import OperationFailed, PayloadError

# Begins the failure of a call that succeeded. The entry's result has what could be kept.
UNUSABLE = "the call was made, but its result is unusable: "
_KEPT_BYTES_MAX = 1 << 20
_STORE_TRIES = 30


class Unusable(Exception):
    def __init__(self, error: PayloadError, kept: bytes) -> None:
        self.error, self.kept = error, kept


class ResultType:
    def __init__(self, function: Callable[..., Any], returns: Any, key: str) -> None:
        self._inferred = returns is ...
        self.type = _codec.return_type(function) if self._inferred else returns
        self.what = f"the result of '{key}'"

    def decode(self, data: bytes) -> Any:
        return _codec.decode(data, self.type, self.what)

    def admits_false(self) -> bool:
        return bool in (self.type, *get_args(self.type))

    async def store(self, live: Invocation, value: Any) -> tuple[bytes, Any]:
        """Returns what the cluster stores, and the value that a replay will decode from it."""
        untyped = self._inferred and self.type is Any
        if untyped and (is_dataclass(value) or hasattr(value, "model_dump")):
            _warn_untyped(type(value).__name__)
        data = None
        try:
            data = _codec.encode(value, self.type, self.what, sort=False)
            decoded = self.decode(data)
            for _ in range(_STORE_TRIES):
                # The call has been made, so its result is worth waiting for the store.
                with contextlib.suppress(OSError):
                    return await live.agent.references.slim(data, self.what), decoded
                if await live.scheduler.closed.wait(1):
                    break
            return await live.agent.references.slim(data, self.what), decoded
        except PayloadError as error:
            raise Unusable(error, (data or _printed(value))[:_KEPT_BYTES_MAX]) from None


def _printed(value: Any) -> bytes:
    """The prefix keeps this from being decoded as JSON."""
    try:
        return f"not JSON: {value!r}".encode(errors="replace")
    except Exception:
        return b"not JSON"


@cache
def _warn_untyped(name: str) -> None:
    log.warning(
        "a step or effect returned a %s, but has no return annotation, so the handler gets a dict. "
        "Pass returns=%s",
        name,
        name,
    )


def failed(kind: type[OperationFailed], entry: Message) -> OperationFailed:
    """Builds the exception from the record alone, so that it is the same in every pass."""
    error, failure = kind(entry.key, entry.failure), _failures.read(entry.result, entry.failure)
    error.type, error.status, error.traceback = failure.type, failure.status, failure.traceback
    error.__cause__ = failure.cause
    return error


async def write(live: Invocation, operation: Operation, item: Message) -> Message:
    """Sends an intent or an outcome. The history then has the entry as the cluster has it."""
    item.key = key = operation.key
    if not item.HasField("end"):
        item.origin.CopyFrom(operation.origin)
    with live.holding(writes=1) as held:
        if item.HasField("begin"):
            await held
            result = await live.journal.send(item)
        else:
            # A replay skips a recorded operation, so what it said must be durable.
            result = await live.journal.report(item, live.output.written)
        if result.waits_for:
            return result
        entry = _as_written(operation, item, result) or (await live.journal.read([key]))[0]
        with live.lock:
            live.scheduler.learn(entry)
        return result


def _as_written(operation: Operation, item: Message, result: Message) -> Message | None:
    """Completes the response from the request, unless the cluster has another outcome."""
    entry = pb.RecordedEffect(key=operation.key, kind=operation.kind, origin=operation.origin)
    entry.MergeFrom(result.effect)
    if result.begun:
        entry.state, entry.tries = pb.EFFECT_STATE_BEGUN, item.begin.number
    elif item.HasField("step") and not result.effect.key:
        entry.result, entry.failure = item.step.result, item.step.failure
        entry.failures = 1 if entry.failure else 0
    elif item.HasField("end") and (not is_settled(entry) or not entry.settled):
        entry.result = item.end.result
    else:
        return None
    return entry
