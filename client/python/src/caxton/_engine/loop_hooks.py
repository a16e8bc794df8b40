"""Attributes an event loop's callbacks, tasks, timers and executor jobs to scopes.

asyncio cannot report that a set of tasks is idle, so the loop's scheduling methods are wrapped.
Outside a handler's context they only pass the call on.
"""

import asyncio
import gc
import math
import threading
from collections.abc import Callable, Iterable
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from contextvars import Context, ContextVar
from functools import partial
from typing import Any, Protocol

from caxton._engine.call_sites import branch_site, call_site
from caxton._engine.executor_jobs import ExecutorJob
from caxton._engine.node_deadlines import expire_on_loop
from caxton._engine.places import Detour, Expiry, Place, fork, place, waiting_site
from caxton._engine.task_order import NodeTask, NumberedTask, order_sets
from caxton._engine.wake_order import ConditionWait, Threads
from caxton._runtime import Promise

_DEADLINES = ("_on_timeout", "_release_waiter", "_handle_timeout", "_timeout")


# Takes members that have finished, and returns those that the code may see as finished.
Race = Callable[[list[Future[Any]]], list[Future[Any]]]


class Joined(Protocol):
    future: Callable[[], Future[Any] | None] | None

    def begin(self) -> None: ...
    def end(self) -> None: ...


class Recorder(Protocol):
    def start(self, detour: Detour) -> None: ...
    def end(self, detour: Detour) -> None: ...
    def began(self, key: str) -> None: ...
    def job_ends_after(self, name: str, outcome: float) -> None: ...
    def thread_expired(self, expiry: Expiry) -> bool: ...
    def thread_waits(self, members: list[Any], is_timed: bool) -> None: ...
    def awaits_thread_timeout(self) -> bool: ...
    def add_job(self, function: object, arguments: Iterable[object]) -> Joined | None: ...
    def race(self, members: set[Future[Any]]) -> Race | None: ...
    def branch_expired(self, expiry: Expiry) -> bool: ...
    def watch_polls(self, future: Future[Any], job: Place) -> None: ...
    def share_polls(self) -> None: ...
    def share_deferred(self) -> None: ...


class Watcher(Threads, Protocol):
    watched: bool
    task_count: int
    job_count: int
    jobs: set[Promise[Any]]
    started: list[threading.Thread]
    conditions: dict[int, ConditionWait]
    detours: Recorder | None
    # The sleeps and jobs of a step are part of its I/O, so only its deadlines are recorded.
    in_call: bool
    closed: bool
    collects_until: float
    waits_untimed: bool
    polls: bool
    has_expired: bool

    def is_reader(self) -> bool: ...
    def has_calling_thread(self) -> bool: ...
    def wake_thread(self, thread: int) -> None: ...
    def watch_thread(self) -> None: ...
    def yield_to(self, reader: int) -> None: ...
    def stir(self, loop: Any, task: object) -> None: ...
    def add_timer(self, loop: asyncio.AbstractEventLoop, timer: object) -> None: ...
    def remove_timer(self, timer: object) -> None: ...


current_activity: ContextVar[Watcher | None] = ContextVar("caxton_activity", default=None)
# Replaces the loop's default executor, which all runs share.
own_executor: ContextVar[Executor | None] = ContextVar("caxton_executor", default=None)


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
    if not (activity := current_activity.get()) or activity.closed or len(args) < 2:
        return plain(*args, **options)
    when, callback, *rest = args
    owner, name = getattr(callback, "__self__", None), getattr(callback, "__name__", "")
    now = loop.time() if isinstance(loop, asyncio.BaseEventLoop) else 0
    task: Any = asyncio.current_task(loop)
    # A task that only sleeps is a member of a race.
    races = task and getattr(task.get_coro(), "__name__", "") == "sleep"
    limits = name in _DEADLINES or races
    if not limits and not activity.watched:
        return plain(*args, **options)
    # The timer of a limiter object serves all runs.
    own = owner is None or asyncio.isfuture(owner) or "asyncio" in type(owner).__module__
    detours = activity.detours if limits or (own and not activity.in_call) else None
    branch = place.get().branch if limits else None
    if branch and races:
        branch = branch.parent
    site, over = waiting_site() if branch and not races else "", False

    def resume() -> None:
        nonlocal over
        if detour.cancelled():
            return
        over = True
        timer.cancel()
        if not detour.ended and name == "_timeout" and owner and hasattr(owner, "deadline"):
            # An AnyIO cancel scope compares its deadline with the clock.
            owner.deadline = -math.inf
        else:
            callback(*rest)

    def ring() -> None:
        if branch:
            expire_on_loop(branch, loop, expire)
        else:
            expire()

    def expire() -> None:
        activity.remove_timer(timer)
        if activity.watched:
            activity.stir(loop, None)
        if branch:
            if detour.cancelled():
                return
            if name == "_release_waiter":
                # The waiting task looks at its futures right after this callback.
                loop.call_soon(partial(branch.expire, site, sees_done=True))
            else:
                branch.expire(site)
        if detours:
            detours.end(detour)
        else:
            callback(*rest)

    activity.add_timer(loop, timer := plain(when, ring, **options))
    millis = round(max(0, min(1000 * (when - now), 1 << 30)))
    detour: Detour = Detour(loop, resume, lambda: over or timer.cancelled(), millis, bool(limits))
    if branch:
        branch.add_deadline(when - now, detour.cancelled)
    if detours:
        detours.start(detour)
    return timer


_collecting_thread = 0


def _note_collection(phase: str, _: object) -> None:
    global _collecting_thread
    _collecting_thread = threading.get_ident() if phase == "start" else 0


gc.callbacks.append(_note_collection)


def _create_task(loop: Any, plain: Any, coro: Any, **options: Any) -> Any:
    # A finalizer's task belongs to no run.
    if _collecting_thread == threading.get_ident():
        return Context().run(plain, coro, **options)
    if not (activity := current_activity.get()):
        return plain(coro, **options)
    number = activity.task_count = activity.task_count + 1
    origin = call_site()
    parent, site = fork(getattr(coro, "__qualname__", ""), origin), branch_site.set(origin)
    try:
        if not loop.get_task_factory():
            kind = NodeTask if parent.branch else NumberedTask
            return kind(number, coro, loop=loop, **options)
        task = plain(coro, **options)
    finally:
        place.set(parent)
        branch_site.reset(site)
    task._caxton_number = number
    # An eager task may wait before any of its callbacks has been scheduled.
    if activity.watched:
        activity.stir(loop, task)
    return task


def _run_in_executor(loop: Any, plain: Any, executor: Any, func: Any, *args: Any) -> Any:
    # A library's background task can outlive the run that started it, and that run's executor.
    if not executor and not getattr(own := own_executor.get(), "_shutdown", True):
        executor = own
    if not (activity := current_activity.get()):
        return plain(executor, func, *args)

    def submit(name: str) -> Any:
        # Other executors pickle their jobs.
        is_local = not executor or isinstance(executor, ThreadPoolExecutor)
        if not is_local or type(executor).__name__ == "InterpreterPoolExecutor":
            return plain(executor, func, *args)
        return plain(executor, ExecutorJob(name, None if executor else loop).run, func, *args)

    if not activity.watched or activity.in_call or not (detours := activity.detours):
        return submit("")
    deferred = loop.create_future()

    def resume() -> None:
        if future.cancelled() or deferred.done():
            deferred.cancel()
        elif error := future.exception():
            deferred.set_exception(error)
        else:
            deferred.set_result(future.result())

    detours.start(detour := Detour(loop, resume, deferred.done))
    future = submit(detour.name)
    future.add_done_callback(lambda _: resume() if future.cancelled() else detours.end(detour))
    deferred.add_done_callback(lambda _: future.cancel())
    return deferred
