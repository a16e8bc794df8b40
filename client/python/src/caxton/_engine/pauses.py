"""The waits of a step or effect before and between its tries."""

import time
from collections.abc import Awaitable, Callable
from contextlib import nullcontext
from typing import Any, TypeVar

from caxton._engine.executor_jobs import waiting_for_turn
from caxton._engine.invocation import Invocation, current_invocation
from caxton._engine.keys import RETRY
from caxton._engine.operations import Dropped, delay_job
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton._runtime import Promise, is_blocking, start_io
from caxton.errors import QuotaExceeded

T = TypeVar("T")

# A longer backoff is recorded as a sleep, which frees the worker and survives a crash.
BACKOFF_IN_WORKER_SECONDS = 5
_BACKOFF_SECONDS_MAX = 365 * 86_400
_QUOTA_SECONDS_MAX = 3600


async def admit(live: Invocation, operation: Operation) -> None:
    """Returns when the operation may act: after the replay, and after what was started earlier."""
    with live.lock:
        operation.scope.queue.hold(operation)
        delay_job(live, operation, None)
        if operation.admitted or operation.key in live.history.entries:
            live.scheduler.advance(operation.scope)
    for gate in (operation.admitted, operation.after):
        if gate and not gate.done:
            with waiting_for_turn() if is_blocking() else nullcontext():
                await _wait(live, operation, gate)
    if not live.journal.held.done:
        with live.holding() as held:
            await held
    _check(live, operation)


async def back_off(
    live: Invocation, operation: Operation, number: int | str, seconds: float
) -> None:
    """Pauses after try `number`, or finishes the pause that an earlier invocation began."""
    key, scheduler = f"{operation.key}{RETRY}{number}", live.scheduler
    in_worker = seconds <= BACKOFF_IN_WORKER_SECONDS or not scheduler.can_wait
    if key not in live.history.entries and in_worker:
        return await _wait(live, operation, operation.stopped, seconds) if seconds else None
    with live.lock:
        if live.history.settled(key):
            return None
        timer = scheduler.operations[key] = Operation(operation.scope, key, pb.ENTRY_KIND_SLEEP)
        if key not in live.history.entries:
            millis = int(1000 * min(seconds, _BACKOFF_SECONDS_MAX))
            scheduler.exchange.queue(pb.RunItem(key=key, sleep=pb.StartSleep(millis=millis)))
        scheduler.exchange.watch(key, timer.kind, 1)
    try:
        await idle(live, operation, timer.ended)
    finally:
        with live.lock:
            scheduler.operations.pop(key, None)
            scheduler.exchange.watch(key, timer.kind, -1)


async def pause(live: Invocation, operation: Operation, seconds: float, reason: str) -> None:
    """Waits without recording an entry. The run can be suspended meanwhile."""
    timer = _start_pause(live, seconds, reason)
    try:
        await idle(live, operation, timer)
    finally:
        timer.set(None)


def _start_pause(live: Invocation, seconds: float, reason: str) -> Promise[None]:
    over: Promise[None] = Promise()

    async def run() -> None:
        await over.wait_or(live.scheduler.closed, seconds=seconds)
        with live.lock:
            live.scheduler.pauses.remove(entry)
            over.set(None)

    with live.lock:
        live.scheduler.pauses.append(entry := (reason, time.monotonic() + seconds))
    start_io(run())
    return over


async def until_accepted(
    live: Invocation, operation: Operation, send: Callable[[], Awaitable[Message]], line: object
) -> Message:
    """Repeats a write that waits for a budget or a person. Writes in one `line` take turns."""
    exchange, turn = live.scheduler.exchange, None
    try:
        while True:
            _check(live, operation)
            unblocked = exchange.unblocked
            result = await send()
            if not result.waits_for:
                return result
            with live.lock:
                ahead = None if turn else live.budget_lines.get(line)
                if not turn:
                    turn = live.budget_lines[line] = Promise()
                exchange.blocked += 1
                exchange.stale = True
            try:
                await idle(live, operation, ahead if ahead and not ahead.done else unblocked)
            finally:
                with live.lock:
                    exchange.blocked -= 1
    finally:
        if turn:
            turn.set(None)


async def wait_for_person(live: Invocation, operation: Operation, **fields: Any) -> Message:
    """Sends an item until a question has its answer, or the run is no longer paused."""
    item = pb.RunItem(**fields)

    async def send() -> Message:
        with live.holding() as held:
            await held
            return await live.journal.send(item)

    return await until_accepted(live, operation, send, item.key)


async def idle(live: Invocation, operation: Operation, promise: Promise[Any]) -> None:
    operation.waiting_for = promise
    try:
        live.scheduler.advance()
        await _wait(live, operation, promise)
    finally:
        operation.waiting_for = None


async def _wait(
    live: Invocation, operation: Operation, promise: Promise[Any], seconds: float | None = None
) -> None:
    ends = () if operation.scope.owner else (live.ended,)
    await promise.wait_or(operation.stopped, *ends, seconds=seconds)
    _check(live, operation)


def _check(live: Invocation, operation: Operation) -> None:
    if operation.stopped.done:
        raise Dropped
    live.check(operation.scope)


async def within_quota(write: Callable[[], Awaitable[T]]) -> T:
    """Inside a step or effect, waits for a quota, because failing would repeat its whole code."""
    deadline = time.monotonic() + _QUOTA_SECONDS_MAX
    while True:
        try:
            return await write()
        except QuotaExceeded as full:
            live = current_invocation.get()
            if not live or not (scope := live.scope()).owner or time.monotonic() > deadline:
                raise
            await live.until(scope, _start_pause(live, full.as_retry().delay, str(full)))
            live.check(scope)
