"""Encodes and records what the code of a step or effect returned."""

from collections.abc import Callable
from typing import Any, get_args

from caxton import _codec, _failures
from caxton._engine.history import is_settled
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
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
        self.type = _codec.return_type(function) if returns is ... else returns
        self.what = f"the result of '{key}'"

    def decode(self, data: bytes) -> Any:
        return _codec.decode(data, self.type, self.what)

    def admits_false(self) -> bool:
        return bool in (self.type, *get_args(self.type))

    async def store(self, live: Invocation, value: Any) -> tuple[bytes, Any]:
        """Returns what the cluster stores, and the value that a replay will decode from it."""
        data = None
        try:
            data = _codec.encode(value, self.type, self.what, sort=False)
            decoded = value if type(value) is self.type is str else self.decode(data)
            for _ in range(_STORE_TRIES):
                # The call has been made, so its result is worth waiting for the store.
                try:
                    return await live.agent.references.slim(data, self.what), decoded
                except OSError:
                    if await live.scheduler.closed.wait(1):
                        break
            return await live.agent.references.slim(data, self.what), decoded
        except PayloadError as error:
            raise Unusable(error, (data or _printed(value))[:_KEPT_BYTES_MAX]) from None


def _without_excluded(value: Any) -> Any:
    """The printed form of a model shows the fields that its JSON omits."""
    if isinstance(value, dict):
        return {key: _without_excluded(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_without_excluded(item) for item in value]
    return value.model_dump() if hasattr(value, "model_dump") else value


def _printed(value: Any) -> bytes:
    """The prefix keeps this from being decoded as JSON."""
    try:
        return f"not JSON: {_without_excluded(value)!r}".encode(errors="replace")
    except Exception:
        return b"not JSON"


def failed(kind: type[OperationFailed], entry: Message) -> OperationFailed:
    """Builds the exception from the record alone, so that it is the same in every pass."""
    error, failure = kind(entry.key, entry.failure), _failures.read(entry.result, entry.failure)
    error.type, error.status, error.traceback = failure.type, failure.status, failure.traceback
    error._outage = failure.outage
    error.__cause__ = failure.cause
    if nested := [key for key in failure.entries if key.startswith(entry.key + "/")]:
        vars(error)["_nested"] = nested
    return error


async def write(live: Invocation, operation: Operation, item: Message) -> Message:
    """Sends an intent or an outcome. The history then has the entry as the cluster has it."""
    item.key = key = operation.key
    last = False
    if not item.HasField("end"):
        with live.lock:
            operation.is_placed = True
            item.origin.CopyFrom(operation.origin)
    if operation.note:
        await operation.note.wait_or(live.scheduler.closed)
    live.scheduler.hold(1)
    operation.is_writing = True
    try:
        if item.HasField("begin"):
            await live.journal.held
            result = await live.journal.send(item)
        else:
            # A replay skips a recorded operation, so what it said must be durable.
            result = await live.journal.report(item, live.output.written)
        if result.waits_for:
            return result
        entry = _as_written(operation, item, result) or (await live.journal.read([key]))[0]
        with live.lock:
            live.scheduler.learn(entry)
        last = item.HasField("step")
        return result
    finally:
        operation.is_writing = False
        # A step ends next, and advances the scheduler then.
        live.scheduler.release(1, advance=not last)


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
