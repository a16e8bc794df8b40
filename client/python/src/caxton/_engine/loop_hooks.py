"""Attributes an event loop's callbacks, tasks, timers and executor jobs to scopes.

asyncio cannot report that a set of tasks is idle, so the loop's scheduling methods are wrapped.
Outside a handler's context they only pass the call on.
"""

import asyncio
import math
import threading
from collections.abc import Callable
from contextvars import ContextVar
from functools import partial
from typing import Any, NamedTuple, Protocol

from caxton._engine.task_order import NumberedTask, order_sets
from caxton._runtime import Promise

_DEADLINES = ("_on_timeout", "_release_waiter", "_handle_timeout", "_timeout")


class Detour(NamedTuple):
    # Takes the continuation of a timer or job that has ended, and calls it in its turn.
    defer: Callable[[Callable[[], None]], None]
    # An earlier pass has already waited for it.
    over: bool


class Watcher(Protocol):
    watched: bool
    task_count: int
    jobs: set[Promise[Any]]
    started: list[threading.Thread]
    # Called when a timer or job starts.
    on_detour: Callable[[bool], Detour | None]
    on_thread_timeout: Callable[[float], None] | None
    closed: bool

    def stir(self, loop: Any, task: object) -> None: ...
    def add_timer(self, loop: asyncio.AbstractEventLoop, timer: object) -> None: ...
    def remove_timer(self, timer: object) -> None: ...


current_activity: ContextVar[Watcher | None] = ContextVar("caxton_activity", default=None)


def watch(loop: Any) -> None:
    order_sets(current_activity.get)
    # Each kind of loop implements one of its two timer methods with the other.
    timer = "call_at" if isinstance(loop, asyncio.BaseEventLoop) else "call_later"
    loop._caxton_call_soon = loop.call_soon
    for name, hook in [
        ("call_soon", _call_soon),
        (timer, _start_timer),
        ("create_task", _create_task),
        ("run_in_executor", _run_in_executor),
    ]:
        setattr(loop, name, partial(hook, loop, getattr(loop, name)))


def _call_soon(loop: Any, plain: Any, callback: Any, *args: Any, context: Any = None) -> Any:
    handle = plain(callback, *args, context=context)
    activity = current_activity.get() if context is None else context.get(current_activity)
    if activity is not None and activity.watched:
        activity.stir(loop, getattr(callback, "__self__", None))
    return handle


def _start_timer(loop: Any, plain: Any, /, *args: Any, **options: Any) -> Any:
    if not (activity := current_activity.get()) or not activity.watched or len(args) < 2:
        return plain(*args, **options)
    when, callback, *rest = args
    owner, name = getattr(callback, "__self__", None), getattr(callback, "__name__", "")
    now = loop.time() if isinstance(loop, asyncio.BaseEventLoop) else 0
    task: Any = asyncio.current_task(loop)
    # A task that only sleeps is a member of a race.
    limits = name in _DEADLINES or (task and getattr(task.get_coro(), "__name__", "") == "sleep")
    # The timer of a limiter object serves all runs.
    shared = owner is not None and not limits and "asyncio" not in type(owner).__module__
    detour = None if shared and not asyncio.isfuture(owner) else activity.on_detour(bool(limits))

    def resume() -> None:
        if timer.cancelled():
            return
        if detour and detour.over and name == "_timeout" and owner and hasattr(owner, "deadline"):
            # An AnyIO cancel scope compares its deadline with the clock.
            owner.deadline = -math.inf
        else:
            callback(*rest)

    def ring() -> None:
        activity.remove_timer(timer)
        activity.stir(loop, None)
        if detour:
            detour.defer(resume)
        else:
            callback(*rest)

    # uvloop returns no timer for a delay of 0.
    timer = plain(now + 0.001 if detour and detour.over else when, ring, **options)
    activity.add_timer(loop, timer)
    return timer


def _create_task(loop: Any, plain: Any, coro: Any, **options: Any) -> Any:
    if not (activity := current_activity.get()):
        return plain(coro, **options)
    number = activity.task_count = activity.task_count + 1
    if not loop.get_task_factory():
        return NumberedTask(number, coro, loop=loop, **options)
    task = plain(coro, **options)
    task._caxton_number = number
    # An eager task may wait before any of its callbacks has been scheduled.
    if activity.watched:
        activity.stir(loop, task)
    return task


def _run_in_executor(loop: Any, plain: Any, executor: Any, func: Any, *args: Any) -> Any:
    activity, future = current_activity.get(), plain(executor, func, *args)
    if not activity or not activity.watched or not (detour := activity.on_detour(False)):
        return future
    deferred = loop.create_future()

    def resume() -> None:
        if future.cancelled() or deferred.done():
            deferred.cancel()
        elif error := future.exception():
            deferred.set_exception(error)
        else:
            deferred.set_result(future.result())

    future.add_done_callback(lambda _: resume() if future.cancelled() else detour.defer(resume))
    deferred.add_done_callback(lambda _: future.cancel())
    return deferred
