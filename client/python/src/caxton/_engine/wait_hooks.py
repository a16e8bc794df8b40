"""Orders the waits of a handler's threads, and reports the ones whose time is up."""

import asyncio
import queue
import sys
import threading
import time
from concurrent.futures import Future
from functools import cache, wraps
from itertools import islice
from traceback import walk_stack
from types import FrameType
from typing import Any, cast

from caxton._engine.loop_hooks import Watcher, current_activity
from caxton._engine.node_deadlines import ends_in_time
from caxton._engine.places import Expiry, current_branch, fork_thread, waiting_site
from caxton._engine.thread_hooks import (
    handler_context,
    has_branches,
    is_started_by_handler,
    starter,
    submitter,
)
from caxton._engine.thread_waits import joined_in, loop_waits
from caxton._engine.wake_order import ConditionWait

_START_FRAMES = 3


@cache
def watch_waits() -> None:
    plain_wait, plain_join = threading.Condition.wait, threading.Thread.join

    def wait_in_order(condition: threading.Condition, timeout: float | None) -> bool:
        owner = current_activity.get()
        if not owner and (context := starter()):
            owner = context.get(current_activity)
            # A library's background thread is not part of the handler.
            owner = owner if owner and (submitter.get() or owner.has_calling_thread()) else None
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
        own = _begin_wait(timeout, None)
        try:
            if wait_in_order(condition, timeout):
                return True
            return bool(timeout and wait_expired(condition, timeout, sys._getframe(1)))
        finally:
            if own:
                _end_wait(own)

    def wait_expired(condition: threading.Condition, timeout: float, frame: FrameType) -> bool:
        if not (activity := handlers_activity()):
            return False
        owner = frame.f_locals.get("self")
        is_event = isinstance(owner, threading.Event)
        is_get = isinstance(owner, queue.Queue) and frame.f_code.co_name == "get"
        caller = (is_event and frame.f_back) or frame

        def longer(seconds: float) -> bool:
            # A notification is lost if it arrives just as a wait expires.
            return _is_ready(owner, is_get) or wait_in_order(condition, seconds)

        job = owner if isinstance(owner, Future) else None
        expiry = Expiry(condition, max(timeout, 0), longer, job, joined_in(sys._getframe()) or [])
        # Other waits may be those of a limiter, which differ from pass to pass.
        joins = is_event or is_get or caller.f_globals.get("__name__") == Future.__module__
        return _expired(activity, expiry, joins)

    @wraps(plain_join)
    def join(thread: threading.Thread, timeout: float | None = None) -> None:
        def longer(seconds: float | None) -> bool:
            plain_join(thread, seconds)
            return not thread.is_alive()

        own = _begin_wait(timeout, thread)
        try:
            if longer(timeout) or not timeout or not (activity := handlers_activity()):
                return
            if thread in activity.started:
                with (condition := threading.Condition()):
                    expiry = Expiry(condition, max(timeout, 0), longer, thread, [thread])
                    _expired(activity, expiry, True)
        finally:
            if own:
                _end_wait(own)

    threading.Condition.wait = wait  # type: ignore[method-assign, assignment]
    threading.Thread.join = join  # type: ignore[method-assign, assignment]


def _begin_wait(timeout: float | None, thread: threading.Thread | None) -> Watcher | None:
    """Returns the activity if the caller is the code of a handler or step itself."""
    if not (activity := current_activity.get()):
        return None
    # A pool makes these two kinds of waits only in some passes.
    if timeout != 0 and not _is_starting_thread() and not is_started_by_handler():
        if activity.has_expired and activity.detours:
            members = [thread] if thread else joined_in(sys._getframe()) or []
            activity.detours.thread_waits(members, timeout is not None)
        activity.polls = timeout is not None
    activity.collects_until, activity.waits_untimed = 0, timeout is None
    if loop := asyncio._get_running_loop():
        loop_waits[loop] = time.monotonic(), timeout
    return activity


def _is_starting_thread() -> bool:
    frames = islice(walk_stack(sys._getframe(2)), _START_FRAMES)
    return any(f.f_code.co_name == "start" and f.f_globals is vars(threading) for f, _ in frames)


def _end_wait(activity: Watcher) -> None:
    activity.waits_untimed = False
    loop_waits.pop(asyncio._get_running_loop(), None)


def handlers_activity() -> Watcher | None:
    context = handler_context()
    activity = context.get(current_activity) if context else None
    return activity if activity and not activity.in_call else None


def _is_ready(awaited: Any, is_get: bool = False) -> bool:
    if isinstance(awaited, threading.Event):
        return awaited.is_set()
    if isinstance(awaited, threading.Thread):
        return not awaited.is_alive()
    return Future.done(awaited) if isinstance(awaited, Future) else is_get and awaited._qsize() > 0


def _expired(activity: Watcher, expiry: Expiry, joins: bool) -> bool:
    """Returns whether the wait has got its result after all."""
    if not (detours := activity.detours):
        return False
    if joins and (branch := current_branch()):
        if ends_in_time(branch, expiry.wait):
            return True
        branch.expire(waiting_site(), sees_done=True)
    if current_activity.get():
        return detours.thread_expired(expiry)
    if not (joins and has_branches.get() and activity.is_reader()):
        return False
    if detours.branch_expired(expiry):
        return True
    if (job := expiry.job) and not _is_ready(job) and not hasattr(job, "_caxton_expired"):
        # Waiting for one job after another is no polling, so each gets a place.
        cast(Any, job)._caxton_expired = fork_thread()
    return False
