"""Starts operations, and lets the handler's code wait for their outcomes."""

import asyncio
import math
from collections.abc import Awaitable, Callable
from contextlib import nullcontext
from typing import Any

from caxton._engine.blocked_loops import Caller
from caxton._engine.executor_jobs import current_job, waiting_for_turn
from caxton._engine.invocation import Invocation
from caxton._engine.loop_hooks import current_activity
from caxton._engine.scheduler import LOCAL_KINDS
from caxton._engine.scope import Operation, Waiter
from caxton._engine.thread_hooks import joiners, node_branch
from caxton._engine.unwinding import wait_for_tools
from caxton._protocol import Message, pb
from caxton._runtime import is_blocking, spawn
from caxton.errors import CaxtonError, FinalFailure, HandlerExit, InvalidArgument, OperationFailed

Work = Callable[[], Awaitable[Any]]
_REPLACED = "a retry of the node has taken over this operation"


class Dropped(BaseException):
    """The operation ends without an outcome, because nothing would read it."""


def start_remote(live: Invocation, operation: Operation, item: Message | None) -> None:
    """Without an item, the entry exists. Waiting for the write would differ from a replay."""
    with live.lock:
        if item:
            try:
                live.check_choice(operation)
            except FinalFailure as moved:
                raise live.fail(moved) from None
            item.key = operation.key
            item.origin.CopyFrom(operation.origin)
            live.scheduler.exchange.queue(item)
        elif entry := live.history.settled(operation.key):
            live.scheduler.settle(operation, entry)


def start_local(live: Invocation, operation: Operation, work: Work) -> None:
    _register(live, operation)
    # The operation's own task is not part of the handler's code.
    token = current_activity.set(None)
    operation.job = spawn(_perform(live, operation, work))
    current_activity.reset(token)


async def call_local(live: Invocation, operation: Operation, work: Work) -> Any:
    if live.node_timeouts:
        # A call that the node will cancel again must not be made again.
        try:
            with live.node_timeouts.waiting(operation.key):
                await live.node_timeouts.hold(operation.key)
        except asyncio.CancelledError:
            if not (live.ended.done or operation.replaced):
                start_local(live, operation, work)
            abandon(live, operation)
            raise
        if operation.replaced:
            raise HandlerExit(_REPLACED)
        # If the attempt has ended meanwhile, a registered call would never be performed.
        live.check()
    if is_blocking():
        _register(live, operation)
        await observe(live, operation, meanwhile=lambda: _perform(live, operation, work))
    else:
        start_local(live, operation, work)
        await observe(live, operation, sole=True)
    return operation.ended.result()


def _register(live: Invocation, operation: Operation) -> None:
    with live.lock:
        operation.scope.running.add(operation)
        operation.after = live.scheduler.exchange.written
        if entry := live.history.settled(operation.key):
            live.scheduler.settle(operation, entry)
        else:
            operation.scope.queue.hold(operation)


async def _follow(live: Invocation, operation: Operation, earlier: Operation) -> None:
    """Two rounds that make one call at the same time would interrupt each other endlessly."""
    operation.waiting_for = earlier.ended
    await earlier.ended.wait()
    operation.waiting_for = operation.earlier = None
    _register(live, operation)


def explained(key: str, error: BaseException) -> BaseException:
    """Makes a rejection final if another attempt would get it again."""
    if isinstance(error, InvalidArgument):
        return FinalFailure(f"'{key}' was rejected: {error}")
    if isinstance(error, CaxtonError) and error.reason == "CAP_REACHED":
        return FinalFailure(
            f"{error}. To continue, raise the limit with 'caxton run cap' and then use "
            "'caxton run resume'."
        )
    return error


async def _perform(live: Invocation, operation: Operation, work: Work) -> None:
    """Lets a handler continue only from a recorded outcome, because a replay has no other."""
    scope, value, failure, recorded = operation.scope, None, None, False
    try:
        if operation.earlier:
            await _follow(live, operation, operation.earlier)
        if operation.save_notes:
            await operation.save_notes()
        value, recorded = await work(), True
    except OperationFailed as error:
        failure, recorded = error, True
        if scope.framework:
            scope.framework.failed(error)
    except Dropped:
        pass
    except GeneratorExit:
        raise
    except BaseException as error:
        live.fail(explained(operation.key, error), scope)
    with live.lock:
        scope.running.discard(operation)
        operation.ready = recorded
        if failure:
            operation.ended.fail(failure)
        else:
            operation.ended.set(value)
        if recorded:
            live.scheduler.settle(operation, live.history.entries[operation.key])
        else:
            scope.queue.remove(operation)
            operation.release_threads()
        live.scheduler.advance(scope)


async def observe(
    live: Invocation, operation: Operation, sole: bool = False, meanwhile: Work | None = None
) -> None:
    """Returns when it is this outcome's turn. Cancelling the `sole` caller abandons it."""
    try:
        if not (timeouts := live.node_timeouts):
            return await _observe(live, operation, meanwhile)
        with timeouts.waiting(operation.key):
            await timeouts.hold(operation.key)
            await _observe(live, operation, meanwhile)
            await timeouts.let_deadlines_pass(operation.key)
        timeouts.observed(operation.key)
    except asyncio.CancelledError:
        if sole:
            abandon(live, operation)
        raise


async def _observe(live: Invocation, operation: Operation, meanwhile: Work | None) -> None:
    scope, exchange, loops = live.scope(), live.scheduler.exchange, live.scheduler.blocked_loops
    remote = operation.kind not in LOCAL_KINDS
    with live.lock:
        live.check(scope)
        if operation.delivered:
            return
        if operation.replaced:
            raise HandlerExit(_REPLACED)
        if operation.scope.closed:
            problem = f"'{operation.key}' was started inside a step or effect that has ended"
            raise live.fail(FinalFailure(problem))
        if remote and scope.is_stopped() and is_blocking():
            raise scope.exit()
        if job := current_job():
            delay_job(live, operation, live.history.settled(operation.key))
        if operation.scope is scope and scope.queue.ends:
            operation.note_caller()
        operation.racing = False
        operation.waiters.append(waiter := Waiter(scope))
        if not waiter.future:
            loops.callers[waiter] = Caller(operation, joiners(math.inf), node_branch())
        if remote:
            exchange.watch(operation.key, operation.kind, 1)
    try:
        # A job's own event loop holds that job's thread too.
        of_task = waiting_for_turn if remote and job else nullcontext
        with of_task() if waiter.future else loops.blocking():
            if meanwhile:
                live.scheduler.advance(scope)
                await meanwhile()
            await live.suspend_caller(scope, waiter)
    finally:
        with live.lock:
            loops.callers.pop(waiter, None)
            operation.waiters.remove(waiter)
            if remote:
                exchange.watch(operation.key, operation.kind, -1)
                scope.note_wait()
                if operation.scope.closed and operation.kind == pb.ENTRY_KIND_SIGNAL:
                    operation.abandoned |= not live.history.settled(operation.key)
                if exchange.withdrawn:
                    live.scheduler.advance()
    if not (operation.delivered or waiter.is_early):
        if scope.returned or operation.replaced:
            raise HandlerExit("the handler or step has returned" if scope.returned else _REPLACED)
        exit = scope.exit()
        await wait_for_tools(live, scope, operation)
        raise exit
    if waiter.is_early and not asyncio._get_running_loop():
        # The next outcome must not take longer than a short timeout of the blocked loop.
        scope.activity.watch_thread()
    if scope.queue.passed:
        scope.queue.passed.observer = scope.branch()
    if live.observer:
        live.observer.observed(operation)


def delay_job(live: Invocation, operation: Operation, recorded: Message | None) -> None:
    """Notes that the calling executor job, if any, ends after this recorded or future outcome."""
    job, detours = current_job(), operation.scope.activity.detours
    # An operation that new code has added must not change the winner of a race.
    if not (entry := live.history.entries.get(operation.key)) or entry.origin.inserted_at:
        return
    # An async caller may give up, but its loop outlasts an effect.
    waits = is_blocking() or operation.kind == pb.ENTRY_KIND_EFFECT
    if job and detours and waits and operation.scope is live.scope():
        detours.job_ends_after(job.name, recorded.outcome if recorded else math.inf)


def abandon(live: Invocation, operation: Operation) -> None:
    """The operation's only caller was cancelled, other than by the end of the attempt."""
    if live.ended.done:
        return
    with live.lock:
        operation.abandon()
        operation.scope.queue.abandon(operation)
        if operation.kind == pb.ENTRY_KIND_SIGNAL and operation.delivered:
            live.scheduler.exchange.queue(pb.RunItem(key=operation.key, unread=True))
