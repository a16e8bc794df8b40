"""Steps and recorded values, whose outcome takes one write."""

import time
from collections.abc import Callable
from typing import Any

from caxton import _codec
from caxton._protocol import Message, pb
from caxton._runtime import Promise
from caxton.errors import FinalFailure, StepFailed, WaitCancelled
from caxton.run.scope import Operation
from caxton.run.tries import Tries, describe, log

_CANCELLED = "cancelled by the handler"


async def step(operation: Operation, body: Tries, stop: Promise[None] | None = None) -> Any:
    with operation:
        key, client = operation.key, operation.live.client
        what = f"the result of '{key}'"
        entry, error = operation.live.history.settled(key), None
        # A redrive resets the count of failures, which gives a failed step new tries.
        if not entry or (entry.failure not in ("", _CANCELLED) and not entry.failures):
            item = pb.RunItem(key=key)
            begun = time.monotonic()
            value, error = await _try(operation, body, item.step, stop)
            item.step.duration_millis = int((time.monotonic() - begun) * 1000)
            if not item.step.failure:
                data = body.encode(key, value)
                # The first pass returns the decoded value too, so that it behaves like a replay.
                value = _codec.decode(data, body.returns, what)
                item.step.result = await client._references.slim(data, what)
            entry = await _record(operation, item)
            if not entry.failure and not item.step.failure and entry.result == item.step.result:
                return value
        if entry.failure == _CANCELLED:
            raise WaitCancelled(key, _CANCELLED)
        if entry.failure:
            raise StepFailed(key, entry.failure) from error
        return await client._unpack(entry.result, body.returns, what)


async def value(operation: Operation, fresh: Callable[[], str]) -> Message:
    with operation:
        if entry := operation.live.history.settled(operation.key):
            return entry
        record = pb.RecordStep(value=True, result=fresh().encode())
        return await _record(operation, pb.RunItem(key=operation.key, step=record))


async def _try(
    operation: Operation, body: Tries, record: Message, stop: Promise[None] | None
) -> tuple[Any, Exception | None]:
    while not (stop and stop.done):
        operation.scope.check()
        record.tries += 1
        try:
            return await body.once(operation, body.function, body.args, stop), None
        except Exception as error:
            if stop and stop.done:
                break
            operation.scope.check()
            last = isinstance(error, FinalFailure) or record.tries >= body.tries
            log.warning(
                "step '%s' failed on try %d: %s",
                operation.key,
                record.tries,
                describe(error),
                exc_info=last,
            )
            if last:
                record.failure = describe(error)
                return None, error
        await operation.live.ended.wait_or(
            stop or operation.ended, seconds=body.pause(record.tries)
        )
    record.failure = _CANCELLED
    return None, None


async def _record(operation: Operation, item: Message) -> Message:
    """Returns the cluster's outcome, which is an earlier one if the key was already recorded."""
    if operation.scope.closed:
        raise operation.scope.exit()
    entry = (await operation.live.send(item)).effect
    if not entry.key:
        record = item.step
        # A new message, because a part of the response would keep the whole batch in memory.
        entry = pb.RecordedEffect(
            state=entry.state,
            ended_wall_millis=entry.ended_wall_millis,
            kind=pb.ENTRY_KIND_VALUE if record.value else pb.ENTRY_KIND_STEP,
            result=record.result,
            failure=record.failure,
            failures=1 if record.failure else 0,
        )
    return await operation.live.history.accept(operation.key, entry)
