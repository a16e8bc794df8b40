"""What steps and effects have in common: running user code, and deciding when to run it again."""

import asyncio
import inspect
import sys
import time
from annotationlib import Format
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from caxton._engine import contention, pauses
from caxton._engine.detours import Detours
from caxton._engine.invocation import Invocation
from caxton._engine.operations import Dropped
from caxton._engine.scope import Operation, Scope
from caxton._log import describe, unwrap
from caxton._protocol import pb
from caxton._runtime import Job, Promise, invoke, is_async, is_blocking, post, spawn
from caxton._time import Duration, limit, seconds
from caxton.errors import FinalFailure, HandlerExit, QuotaExceeded, RetryAfter, UnreadablePayload

TRIES_DEFAULT = 5
_CONTEXTS_MAX = 100
_PAUSE_SECONDS_MAX = 60
_QUOTA_PAUSE_SECONDS_MAX = 600


@dataclass
class Tries:
    function: Callable[..., Any]
    args: tuple[Any, ...]
    tries: int | None
    backoff: Duration
    timeout: Duration | None
    retry_if: Callable[[Exception], bool] | None

    def __post_init__(self) -> None:
        if not callable(self.function):
            raise TypeError(
                f"expected a function, but got a {type(self.function).__name__}. "
                "Pass the function and its arguments without calling it"
            )
        if self.tries is not None and self.tries < 1:
            raise ValueError(f"tries is {self.tries}, but must be at least 1")
        test = self.retry_if
        if test is not None and (not callable(test) or isinstance(test, type) or is_async(test)):
            raise TypeError(f"retry_if is {test!r}, but must be a plain function of the exception")
        self._limit = limit(self.timeout)
        self._attempts = self._postponed = self._rejections = 0
        # The code of tries that timed out, which may still be running.
        self.stragglers: list[Promise[Any]] = []

    def pause(self, failures: int, retry_after: float | None) -> float:
        first = seconds(self.backoff)
        doubled = min(max(first, _PAUSE_SECONDS_MAX), first * (1 << min(failures - 1, 30)))
        return max(doubled, retry_after or 0)

    def is_final(self, error: Exception) -> bool:
        return isinstance(error, FinalFailure) or bool(self.retry_if and not self.retry_if(error))

    async def postpone(self, live: Invocation, operation: Operation, error: Exception) -> None:
        """Ends the attempt, or acts as if it had if that would interrupt other steps or effects."""
        if isinstance(error, QuotaExceeded):
            delay = min(_QUOTA_PAUSE_SECONDS_MAX, error.as_retry().delay * 2**self._rejections)
            self._rejections = min(self._rejections + 1, 30)
            return await pauses.pause(live, operation, delay, str(error))
        if isinstance(error, UnreadablePayload):
            # The code may have paid for a call, so the attempts must limit its repeats.
            error = RetryAfter(error.delay, str(error))
        # A forked process cannot see the calls of the others.
        if live.root.running == {operation} and not self._attempts and live.scheduler.can_wait:
            raise error
        delay = min(_PAUSE_SECONDS_MAX, 0.2 * 2 ** min(self._attempts, 30))
        if not isinstance(error, RetryAfter) or error.charged:
            if live.grant.attempt + self._attempts >= await live.journal.attempts_max():
                raise FinalFailure(describe(error)) if self._attempts else error
            self._attempts += 1
        delay = error.delay if isinstance(error, RetryAfter) else delay
        if live.journal.paused and operation.scope.owner:
            # Only a durable pause lets a paused run leave its worker.
            delay = max(delay, pauses.BACKOFF_IN_WORKER_SECONDS + 1)
        self._postponed += 1
        await pauses.back_off(live, operation, f"{self._postponed}.{self._attempts}", delay)

    async def admit(self, live: Invocation, operation: Operation) -> None:
        """Also finishes what `postpone` began in an earlier invocation."""
        await pauses.admit(live, operation)
        if name := live.history.postponed.pop(operation.key, None):
            self._postponed, self._attempts = map(int, name.split("."))
            await pauses.back_off(live, operation, name, 0)

    async def once(
        self,
        live: Invocation,
        operation: Operation,
        function: Callable[..., Any],
        args: tuple[Any, ...],
        detached: bool = False,
    ) -> Any:
        """Runs one try. A `detached` one is left behind when the operation is stopped."""
        with live.lock:
            if operation.stopped.done:
                raise Dropped
            operation.is_timed = self._limit is not None
            scope = operation.inner = Scope(live.history, live.scheduler.advance, operation)
        state, begun = live.guarded_state and _guarded_state(live, operation), time.monotonic()
        contention.calls.add(operation)
        try:
            if self._limit is None and not detached:
                return await _inside(live, scope, function, args)
            return await self._in_time(live, operation, spawn(_inside(live, scope, function, args)))
        except asyncio.CancelledError as error:
            if operation.stopped.done:
                raise Dropped from None
            if operation.kind == pb.ENTRY_KIND_STEP and not _may_be_cancelled():
                raise RuntimeError("the step awaited a cancelled task") from error
            raise
        except TypeError as error:
            if _accepts(function, args):
                raise
            given = ", ".join(type(arg).__name__ for arg in args)
            problem = f"the function of '{operation.key}' is called with ({given}), but {error}"
            raise live.fail(FinalFailure(problem), scope) from None
        finally:
            contention.calls.discard(operation)
            if not scope.activity.watched:
                live.longest_call = max(live.longest_call, time.monotonic() - begun)
            if state and live.guarded_state and _guarded_state(live, operation) not in ("", state):
                live.scheduler.fail(FinalFailure(live.guarded_state[1]))
            with live.lock:
                incomplete, operation.inner = scope.incomplete, None
                if function is self.function and not incomplete and not scope.closed:
                    live.end_text(scope)
                scope.close()
            # The attempt ended inside the try, even if the code caught that.
            if incomplete:
                raise Dropped if operation.stopped.done else operation.scope.exit()

    async def _in_time(self, live: Invocation, operation: Operation, job: Job[Any]) -> Any:
        left, journal, scope = self._limit, live.journal, operation.inner
        while not await job.wait_or(operation.stopped, seconds=left):
            if self._limit is None or operation.stopped.done:
                if scope:
                    await live.finish(scope)
                raise Dropped
            # The time for which this try waits for the cluster does not count.
            with live.lock:
                if scope and scope.is_idle(True):
                    left = max(self._limit, 1)
                    continue
            resumed = max(journal.held_since, scope.waited_until if scope else 0)
            left = resumed + self._limit - time.monotonic()
            if left <= 0 or not (scope and (scope.activity.watched or scope.waited_until)):
                for straggler in (job, *(scope.activity.jobs if scope else ())):
                    self.stragglers.append(straggler)
                    if isinstance(straggler, Job):
                        straggler.cancel()
                raise TimeoutError(f"no result within {self._limit} s")
        return job.result()


def _may_be_cancelled() -> bool:
    return not is_blocking() and ((task := asyncio.current_task()) is None or task.cancelling() > 0)


def _guarded_state(live: Invocation, operation: Operation) -> str:
    """Empty unless the handler can do nothing but wait for this operation."""
    with live.lock:
        alone = live.guarded_state and operation.waiters and live.root.queue.open == {operation}
        alone = alone and not live.root.outside_wait()
    return live.guarded_state[0]() if alone and live.guarded_state else ""


def asks_for_later(error: Exception) -> RetryAfter | QuotaExceeded | None:
    first = unwrap(error)
    return first if isinstance(first, RetryAfter | QuotaExceeded) else None


def _detach(error: BaseException, handled: BaseException | None) -> None:
    """An exception that the handler was handling says nothing about this call."""
    for _ in range(_CONTEXTS_MAX):
        if error.__context__ is None or error.__context__ is handled:
            error.__context__ = None
            return
        error = error.__context__


def _accepts(function: Callable[..., Any], args: tuple[Any, ...]) -> bool:
    try:
        inspect.signature(function, follow_wrapped=False, annotation_format=Format.FORWARDREF).bind(
            *args
        )
    except (TypeError, ValueError) as error:
        # ValueError means that the function has no signature to inspect.
        return isinstance(error, ValueError)
    return True


class _Canceller:
    """Cancels the task of a try when its operation is stopped."""

    finished = False
    _thread: Job[Any] | None = None

    def __init__(self, root: Scope, scope: Scope) -> None:
        self._root, self._scope = root, scope
        self._task = None if is_blocking() else asyncio.current_task()

    def add_job(self, job: Job[Any]) -> None:
        self._thread = self._thread or job
        self._scope.activity.jobs.add(job)

    def __call__(self) -> None:
        if self._task:
            post(self._task.get_loop(), self._cancel, self._task)

    def _cancel(self, task: asyncio.Task[Any]) -> None:
        # A thread continues after a lost lease, so its result may still be recorded.
        if (thread := self._thread) and self._root.closed:
            if not thread.done:
                return thread.on_done(self)
            if thread.error or not inspect.isawaitable(thread.result()):
                return None
        if not self.finished:
            # The code may catch the cancellation and return part of its result.
            self._scope.incomplete |= self._scope.closed
            task.cancel()


async def _inside(
    live: Invocation, scope: Scope, function: Callable[..., Any], args: tuple[Any, ...]
) -> Any:
    assert scope.owner
    scope.owner.stopped.on_done(canceller := _Canceller(live.root, scope))
    handled = sys.exc_info()[1]
    scope.activity.in_call = True
    detours = scope.activity.detours = Detours(live, scope)

    def check_lease() -> None:
        if live.stop_if_expired():
            raise scope.exit()

    with live.inside(scope):
        try:
            result = await invoke(function, *args, on_job=canceller.add_job, before=check_lease)
            scope.succeeded = not scope.closed
            if scope.succeeded and not scope.running:
                # Only writes remain, so the end of the handler must not drop this result.
                scope.owner.racing = False
            return result
        except HandlerExit:
            scope.incomplete = True
            raise
        except Exception as error:
            _detach(error, handled)
            detours.failed(error)
            raise
        finally:
            canceller.finished = True
            scope.owner.stopped._forget(canceller)
            await live.finish(scope, not scope.succeeded)
