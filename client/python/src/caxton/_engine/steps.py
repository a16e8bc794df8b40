"""Steps and recorded values, whose outcome takes one write."""

import time
from collections.abc import Callable
from typing import Any

from caxton import _codec, _failures
from caxton._engine import pauses, spans
from caxton._engine.invocation import Invocation
from caxton._engine.operations import Dropped
from caxton._engine.results import UNUSABLE, ResultType, Unusable, failed, write
from caxton._engine.scope import Operation
from caxton._engine.tries import TRIES_DEFAULT, Tries, asks_for_later
from caxton._engine.unread import unread_inside
from caxton._log import describe, log
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure, PayloadError, StepFailed, WaitCancelled

_CANCELLED = "cancelled by the handler"


class Step:
    def __init__(
        self, live: Invocation, operation: Operation, body: Tries, returns: Any, started: bool
    ) -> None:
        self._live, self._operation, self._body = live, operation, body
        self._returns = returns
        # A step from start_step, which `Pending.cancel` stops.
        self._started = started

    async def run(self) -> Any:
        live, key = self._live, self._operation.key
        result = ResultType(self._body.function, self._returns, key)
        entry = live.history.settled(key)
        # A redrive resets the count of failures, which gives a failed step new tries.
        if not entry or (
            entry.state == pb.EFFECT_STATE_FAILED
            and entry.failure != _CANCELLED
            and not entry.failures
        ):
            item = pb.RunItem()
            value = await self._produce(item.step, result, entry)
            await write(live, self._operation, item)
            entry = live.history.entries[key]
            if not entry.failure and not item.step.failure and entry.result == item.step.result:
                return value
        if entry.failure == _CANCELLED:
            raise WaitCancelled(key, _CANCELLED)
        if entry.failure.startswith(UNUSABLE):
            raise FinalFailure(f"{entry.failure}. Correct the handler, and resume the run")
        if entry.failure:
            raise failed(StepFailed, entry)
        return result.decode(await live.agent.references.load(entry.result))

    async def _produce(self, record: Message, result: ResultType, earlier: Message | None) -> Any:
        operation, begun = self._operation, time.monotonic()
        try:
            await self._body.admit(self._live, operation)
            _codec.check_type(result.type, result.what)
            if earlier and earlier.failure.startswith(UNUSABLE):
                try:
                    value, record.result = result.decode(earlier.result), earlier.result
                    return value
                except PayloadError:
                    pass
            value = await self._try(record, earlier.tries if earlier else 0)
            if not record.failure:
                record.result, value = await result.store(self._live, value)
            return value
        except Unusable as unusable:
            record.failure, record.result = describe(unusable.error, UNUSABLE), unusable.kept
        except Dropped:
            if not self._started or operation.abandoned or operation.scope.closed:
                raise
            record.failure = _CANCELLED
        finally:
            record.duration_millis = int((time.monotonic() - begun) * 1000)

    async def _try(self, record: Message, redriven_tries: int) -> Any:
        live, operation, body = self._live, self._operation, self._body
        record.tries = max(0, live.history.paused_tries.get(operation.key, 0) - redriven_tries)
        seconds = 0.0
        while True:
            if record.tries:
                await pauses.back_off(live, operation, redriven_tries + record.tries, seconds)
            # An eviction would lose the count of tries, so only the first one waits.
            if live.journal.paused and not operation.scope.owner and not record.tries:
                await pauses.wait_for_person(live, operation, key=operation.key, proceed=True)
            live.check_time_for(operation)
            try:
                with spans.of_try(live, operation, "step", redriven_tries + record.tries + 1):
                    value = await body.once(
                        live, operation, body.function, body.args, self._started
                    )
                record.tries += 1
                return value
            except Exception as raised:
                error = raised
            if operation.stopped.done:
                raise Dropped
            if later := asks_for_later(error):
                await body.postpone(live, operation, later)
                seconds = 0
            else:
                record.tries += 1
                last = body.is_final(error) or record.tries >= (body.tries or TRIES_DEFAULT)
                log.warning(
                    "step '%s' failed on try %d: %s",
                    operation.key,
                    record.tries,
                    describe(error),
                    exc_info=error if last else None,
                )
                if last:
                    record.failure, record.result = (
                        describe(error),
                        _failures.record(error, unread_inside(live, operation.key)),
                    )
                    return None
                seconds = body.pause(record.tries, _failures.classify(error).retry_after)
            await pauses.admit(live, operation)


async def value(live: Invocation, operation: Operation, fresh: Callable[[], bytes]) -> Message:
    entry = live.history.settled(operation.key)
    if not entry or entry.state != pb.EFFECT_STATE_DONE:
        await pauses.admit(live, operation)
        data = await live.agent.references.slim(fresh())
        await write(live, operation, pb.RunItem(step=pb.RecordStep(value=True, result=data)))
    entry = live.history.entries[operation.key]
    operation.data = await live.agent.references.load(entry.result)
    return entry
