"""Shows which code ran when captured data changed: a tool's tasks, a thread or the handler."""

import asyncio
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack
from contextvars import Context, copy_context
from functools import cache, partial
from typing import Any

from anyio._backends._asyncio import AsyncIOBackend


def surround_callbacks(guards: Callable[[Context], list[AbstractContextManager[None]]]) -> None:
    """Runs each callback of the loop, such as a step of a task, in the guards for its context."""
    loop: Any = asyncio.get_running_loop()
    if hasattr(loop, "_caxton_surrounded"):
        return

    def guarded(callback: Any, context: Context | None) -> Any:
        if not (needed := guards(copy_context() if context is None else context)):
            return callback

        def run(*args: Any) -> None:
            with ExitStack() as stack:
                for each in needed:
                    stack.enter_context(each)
                callback(*args)

        # The engine tells tasks and deadlines by these.
        vars(run)["__self__"] = getattr(callback, "__self__", None)
        run.__name__ = getattr(callback, "__name__", "")
        return run

    # asyncio builds call_later on call_at, and uvloop does the reverse.
    timer = "call_at" if isinstance(loop, asyncio.BaseEventLoop) else "call_later"
    soon, later, loop._caxton_surrounded = loop.call_soon, getattr(loop, timer), True
    loop.call_soon = lambda callback, *args, context=None: soon(
        guarded(callback, context), *args, context=context
    )
    setattr(
        loop,
        timer,
        lambda time, callback, *args, context=None: later(
            time, guarded(callback, context), *args, context=context
        ),
    )


@cache
def surround_jobs(watched: Callable[[Callable[[], Any]], Callable[[], Any] | None]) -> None:
    """Lets `watched` replace the work that is handed to a thread."""
    pools: Any = ThreadPoolExecutor
    threads: Any = threading.Thread
    anyio: Any = AsyncIOBackend
    plain_submit, plain_start = pools.submit, threads.start
    plain_run = anyio.run_sync_in_worker_thread

    def submit(pool: Any, function: Any, /, *args: Any, **options: Any) -> Any:
        shares = type(pool).__name__ != "InterpreterPoolExecutor" and callable(function)
        if shares and (job := watched(partial(function, *args, **options))):
            return plain_submit(pool, job)
        return plain_submit(pool, function, *args, **options)

    def once(thread: Any, job: Callable[[], Any]) -> None:
        del thread.run  # A finished thread must not retain the run.
        job()

    def start(thread: Any) -> None:
        module = getattr(getattr(thread, "_target", None) or thread, "__module__", None) or ""
        pooled = module.startswith(("concurrent.", "anyio.", "caxton."))
        if not pooled and (job := watched(thread.run)):
            thread.run = partial(once, thread, job)
        plain_start(thread)

    def run(function: Any, args: Any, *rest: Any, **options: Any) -> Any:
        job = watched(partial(function, *args))
        return plain_run(job or function, () if job else args, *rest, **options)

    pools.submit, threads.start, anyio.run_sync_in_worker_thread = submit, start, staticmethod(run)
