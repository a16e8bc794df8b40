"""Attributes threads and the jobs of thread pools to the scopes that started them.

They inherit no context. Outside a handler's context, the wrappers only pass the call on.
"""

import asyncio
import sys
import threading
import time
import weakref
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from contextvars import Context, ContextVar, copy_context
from functools import cache, partial, wraps
from itertools import islice
from traceback import walk_stack
from types import MethodType
from typing import Any

from caxton._engine.blocked import ThreadWatch
from caxton._engine.branches import Branch
from caxton._engine.call_sites import branch_site, call_site
from caxton._engine.job_order import give_number, next_end
from caxton._engine.loop_hooks import Joined, Watcher, current_activity
from caxton._engine.places import START, fork_thread, place
from caxton._runtime import Promise

# Whether the calling job or thread has started further ones.
has_branches: ContextVar[bool] = ContextVar("caxton_has_branches", default=False)
submitter: ContextVar[Context | None] = ContextVar("caxton_submitter", default=None)
_SUBMIT_FRAMES = 6
# The tasks and threads that have started some code, each with the time at which it did so.
Joiners = tuple[tuple[Callable[[], object], float], ...]
# Jobs that submit each other can form an endless chain.
_JOINERS_MAX = 30


def joiners(begun: float, is_awaited: bool = False) -> Joiners:
    """Returns them for code that the caller starts. Its own blocking call begins at infinity."""
    thread, loop = threading.current_thread(), asyncio._get_running_loop()
    outer: Joiners = getattr(thread, "_caxton_joiners", ())[-_JOINERS_MAX:]
    # A callback has no task, so its loop stands in for one.
    own = (thread, asyncio.current_task() or loop) if loop and not is_awaited else (thread,)
    return (*outer, *((weakref.ref(each), begun) for each in own))


def _enter_branch(function: object, branch: Branch) -> None:
    """A job in a copied context would otherwise count as part of the code that submits it."""
    run = function.func if isinstance(function, partial) else function
    if isinstance(copied := getattr(run, "__self__", None), Context):
        with suppress(RuntimeError):  # Another thread is using it.
            copied.run(place.set, copied.get(place, START)._replace(branch=branch))


def _is_submitted_by_loop() -> bool:
    frames = islice(walk_stack(sys._getframe(1)), _SUBMIT_FRAMES)
    return any(frame.f_code.co_name == "_run_in_executor" for frame, _ in frames)


def starter() -> Context | None:
    """Returns the context that submitted the calling thread's job, or started the thread."""
    return submitter.get() or getattr(threading.current_thread(), "_caxton_starter", None)


def is_started_by_handler() -> bool:
    """Unlike `starter`, this also knows a job that runs in a copied context."""
    return hasattr(threading.current_thread(), "_caxton_joiners")


def node_branch() -> Branch | None:
    """Plain threads and the jobs of a loop's executor have no branch of their own."""
    if branch := place.get().branch:
        return branch
    return context.get(place, START).branch if (context := starter()) else None


def handler_context() -> Context | None:
    return copy_context() if current_activity.get() else starter()


def _joined_job(activity: Watcher, function: object, args: Iterable[object]) -> Joined | None:
    """Only the handler's own thread or loop starts its jobs in the same order in every pass."""
    is_own = current_activity.get() and not activity.in_call and not is_started_by_handler()
    return activity.detours.add_job(function, args) if is_own and activity.detours else None


def _end_with(thread: Any, joined: Joined) -> None:
    def run(_: object) -> None:
        vars(thread).pop("run", None)
        joined.begin()
        try:
            plain()
        finally:
            joined.end()

    # Tracing libraries expect a bound method.
    plain, thread.run, thread._caxton_joined = thread.run, MethodType(run, thread), joined


def leave_handler() -> None:
    """A forked child's waits and threads are not part of the handler that forked it."""
    current_activity.set(None)
    submitter.set(None)
    vars(threading.current_thread()).pop("_caxton_starter", None)


@cache
def watch_threads() -> None:
    plain_submit: Callable[..., Future[Any]] = ThreadPoolExecutor.submit
    plain_start = threading.Thread.start

    @wraps(plain_submit)
    def submit(pool: Any, function: Callable[..., Any], /, *args: Any, **options: Any) -> Any:
        context = handler_context()
        activity = context.get(current_activity) if context else None
        # An interpreter pool pickles its jobs.
        if not activity or type(pool).__name__ == "InterpreterPoolExecutor":
            return plain_submit(pool, function, *args, **options)

        site = call_site()
        loop = asyncio._get_running_loop()
        is_awaited = bool(loop) and _is_submitted_by_loop()
        # Only a framework's node has branches for the pools that its async code uses itself.
        is_async = is_awaited or (loop and not place.get().branch)
        own = START if activity.in_call or is_async else fork_thread()
        has_branches.set(has_branches.get() or not activity.in_call)
        if own.branch:
            _enter_branch(function, own.branch)

        detours = None if own is START else activity.detours
        if detours:
            detours.share_polls()

        joined = None if is_awaited else _joined_job(activity, function, args)

        def run() -> Any:
            token, outer = submitter.set(context), branch_site.set(site)
            has_branches.set(False)
            place.set(own)
            runner.append(threading.current_thread())
            vars(runner[0])["_caxton_joiners"] = own_joiners
            if joined:
                joined.begin()
            try:
                result = function(*args, **options)
                if detours:
                    detours.share_polls()
                return result
            finally:
                if joined:
                    joined.end()
                ended.append(next_end())
                vars(runner.pop()).pop("_caxton_joiners", None)
                submitter.reset(token)
                branch_site.reset(outer)
                end()

        def end(_: Future[Any] | None = None) -> None:
            activity.jobs.discard(job)
            job.set(None)

        job: Promise[None] = Promise()
        own_joiners, runner = joiners(time.monotonic(), is_awaited), list[threading.Thread]()
        ended: list[int] = []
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
        vars(future).update(
            _caxton_runner=runner, _caxton_pool_threads=pool._threads, _caxton_joined=joined
        )
        vars(future)["_caxton_end"] = ended
        if joined:
            joined.future = weakref.ref(future)
        if not is_awaited:
            activity.job_count += 1
            give_number(future, activity.job_count)
        future.add_done_callback(end)
        if detours:
            detours.watch_polls(future, own)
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
        if pooled and thread._context is None and current_activity.get():
            # With `-X thread_inherit_context`, every later job would belong to this run.
            thread._context = Context()
        context = None if pooled else handler_context()
        if context and (activity := context.get(current_activity)) and not activity.closed:
            thread._caxton_starter, thread._caxton_joiners = context, joiners(time.monotonic())
            if module == "multiprocessing.pool" and current_activity.get():
                thread._caxton_refills = True
            has_branches.set(has_branches.get() or not activity.in_call)
            # A library may start its background thread in only one pass.
            if not (activity.in_call or thread.daemon):
                thread._caxton_place = fork_thread()
            # A subclass may use `_args` for something else.
            target, args = getattr(thread, "_target", None) or thread, getattr(thread, "_args", ())
            args = args if isinstance(args, tuple | list) else ()
            if not thread.ident and (joined := _joined_job(activity, target, args)):
                _end_with(thread, joined)
            activity.started.append(thread)
        plain_start(thread)

    ThreadPoolExecutor.submit = submit  # type: ignore[method-assign]
    threading.Thread.start = start  # type: ignore[method-assign, assignment]
