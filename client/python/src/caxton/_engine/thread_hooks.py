"""Attributes threads and the jobs of thread pools to the scopes that started them.

They inherit no context. Outside a handler's context, the wrappers only pass the call on.
"""

import asyncio
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import Context, ContextVar, copy_context
from functools import cache, wraps
from typing import Any, cast

from caxton._engine.blocked import ThreadWatch
from caxton._engine.call_sites import branch_site, call_site
from caxton._engine.loop_hooks import current_activity
from caxton._engine.places import START, Expiry, fork_thread, place
from caxton._engine.wake_order import ConditionWait
from caxton._runtime import Promise

# Whether the calling job or thread has started further ones.
has_branches: ContextVar[bool] = ContextVar("caxton_has_branches", default=False)
_submitter: ContextVar[Context | None] = ContextVar("caxton_submitter", default=None)


def starter() -> Context | None:
    """Returns the context that submitted the calling thread's job, or started the thread."""
    return _submitter.get() or getattr(threading.current_thread(), "_caxton_starter", None)


def _context() -> Context | None:
    return copy_context() if current_activity.get() else starter()


@cache
def watch_threads() -> None:
    plain_submit: Callable[..., Future[Any]] = ThreadPoolExecutor.submit
    plain_start = threading.Thread.start

    @wraps(plain_submit)
    def submit(pool: Any, function: Callable[..., Any], /, *args: Any, **options: Any) -> Any:
        context = _context()
        activity = context.get(current_activity) if context else None
        # An interpreter pool pickles its jobs.
        if not activity or type(pool).__name__ == "InterpreterPoolExecutor":
            return plain_submit(pool, function, *args, **options)

        site = call_site()
        own = START if activity.in_call or asyncio._get_running_loop() else fork_thread()
        has_branches.set(has_branches.get() or not activity.in_call)

        def run() -> Any:
            token, outer = _submitter.set(context), branch_site.set(site)
            has_branches.set(False)
            place.set(own)
            try:
                return function(*args, **options)
            finally:
                _submitter.reset(token)
                branch_site.reset(outer)
                end()

        def end(_: Future[Any] | None = None) -> None:
            activity.jobs.discard(job)
            job.set(None)

        job: Promise[None] = Promise()
        activity.jobs.add(job)
        if reader := threading.get_ident() if activity.is_reader() else 0:
            # All pools submit under one lock, and waiting for it is no sign of being idle.
            ThreadWatch.stop()
            activity.wake_thread(reader)
        try:
            future = plain_submit(pool, run)
        except BaseException:
            end()
            raise
        finally:
            if reader:
                activity.watch_thread()
        future.add_done_callback(end)
        if reader:
            future.add_done_callback(
                lambda _: activity.yield_to(reader) if activity.has_calling_thread() else None
            )
        return future

    @wraps(plain_start)
    def start(thread: Any) -> None:
        # The threads of a pool outlive the scope that made the pool grow.
        module = getattr(getattr(thread, "_target", None), "__module__", None)
        pooled = module == ThreadPoolExecutor.__module__ or thread.name.startswith("caxton-")
        context = None if pooled else _context()
        if context and (activity := context.get(current_activity)) and not activity.closed:
            thread._caxton_starter = context
            if not (activity.in_call or thread.daemon):
                has_branches.set(True)
                thread._caxton_place = fork_thread()
            activity.started.append(thread)
        plain_start(thread)

    _watch_waits()
    ThreadPoolExecutor.submit = submit  # type: ignore[method-assign]
    threading.Thread.start = start  # type: ignore[method-assign, assignment]


def _watch_waits() -> None:
    plain_wait = threading.Condition.wait

    def wait_in_order(condition: threading.Condition, timeout: float | None) -> bool:
        owner = current_activity.get()
        if not owner and (context := starter()):
            owner = context.get(current_activity)
            # A library's background thread is not part of the handler.
            owner = owner if owner and (_submitter.get() or owner.has_calling_thread()) else None
        if owner and owner.is_reader():
            ordered = owner.conditions[threading.get_ident()] = ConditionWait(condition, owner)
            try:
                if plain_wait(cast(threading.Condition, ordered), timeout):
                    owner.watch_thread()
                    return True
            finally:
                del owner.conditions[threading.get_ident()]
                ordered.finish()
            return False
        return plain_wait(condition, timeout)

    @wraps(plain_wait)
    def wait(condition: threading.Condition, timeout: float | None = None) -> bool:
        """Futures, events, queues and semaphores all wait here."""
        if wait_in_order(condition, timeout):
            return True
        context = _context() if timeout else None
        activity = context.get(current_activity) if context else None
        if not timeout or not activity or activity.in_call or not (detours := activity.detours):
            return False
        frame = sys._getframe(1)
        owner = frame.f_locals.get("self")
        is_event = isinstance(owner, threading.Event)
        caller = (is_event and frame.f_back) or frame

        def longer(seconds: float) -> bool:
            # A notification is lost if it arrives just as a wait expires.
            done = (
                owner.is_set()
                if isinstance(owner, threading.Event)
                else isinstance(owner, Future) and owner.done()
            )
            return done or wait_in_order(condition, seconds)

        several = (
            caller.f_code.co_name == "as_completed" and len(caller.f_locals.get("pending", ())) > 1
        )
        expiry = Expiry(condition, max(timeout, 0), longer, extensible=not several)
        if current_activity.get():
            return detours.thread_expired(expiry)
        # Other waits may be those of a limiter, which differ from pass to pass.
        joins = has_branches.get() and caller.f_globals.get("__name__") == Future.__module__
        if not joins or not activity.is_reader():
            return False
        if detours.branch_expired(expiry):
            return True
        if isinstance(owner, Future) and not owner.done() and not hasattr(owner, "_caxton_expired"):
            # Waiting for one future after another is no polling, so each gets a place.
            cast(Any, owner)._caxton_expired = fork_thread()
        return False

    threading.Condition.wait = wait  # type: ignore[method-assign, assignment]
