"""Attributes an event loop's callbacks, tasks, timers and executor jobs to scopes.

asyncio cannot report that a set of tasks is idle, so the loop's scheduling methods are wrapped.
Outside a handler's context they only pass the call on.
"""

import asyncio
import threading
from collections.abc import Callable
from contextvars import ContextVar
from functools import partial
from typing import Any, Protocol

from caxton._engine.task_order import NumberedTask, order_sets
from caxton._runtime import Promise

# Takes the continuation of a timer or job that has ended, and calls it in its turn.
Defer = Callable[[Callable[[], None]], None]


class Watcher(Protocol):
    watched: bool
    task_count: int
    jobs: set[Promise[Any]]
    started: list[threading.Thread]
    # Called when a timer or job starts.
    on_detour: Callable[[], Defer | None]

    def stir(self, loop: Any, task: object) -> None: ...
    def add_timer(self, loop: asyncio.AbstractEventLoop, timer: object) -> None: ...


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
    defer = activity.on_detour()

    def resume() -> None:
        if not timer.cancelled():
            callback(*rest)

    def ring() -> None:
        activity.stir(loop, None)
        if defer:
            defer(resume)
        else:
            callback(*rest)

    activity.add_timer(loop, timer := plain(when, ring, **options))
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
    if not activity or not activity.watched or not (defer := activity.on_detour()):
        return future
    deferred = loop.create_future()

    def resume() -> None:
        if future.cancelled() or deferred.done():
            deferred.cancel()
        elif error := future.exception():
            deferred.set_exception(error)
        else:
            deferred.set_result(future.result())

    future.add_done_callback(lambda _: resume() if future.cancelled() else defer(resume))
    deferred.add_done_callback(lambda _: future.cancel())
    return deferred
