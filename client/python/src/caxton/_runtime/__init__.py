"""Lets one coroutine serve both async and blocking callers.

Shared logic awaits only promises. On an event loop a promise suspends the task. Under `run_sync`
it blocks the thread instead, so the coroutine finishes without a loop.
"""

from caxton._runtime.jobs import (
    Job,
    in_thread,
    invoke,
    is_async,
    on_io,
    spawn,
    spawn_thread,
    start_io,
    worker_loop,
)
from caxton._runtime.promise import Promise, sleep
from caxton._runtime.sync import blocking, blocking_iter, is_blocking, run_sync
from caxton._runtime.threads import handler_loop, io_loop, post

__all__ = [
    "Job",
    "Promise",
    "blocking",
    "blocking_iter",
    "handler_loop",
    "in_thread",
    "invoke",
    "io_loop",
    "is_async",
    "is_blocking",
    "on_io",
    "post",
    "run_sync",
    "sleep",
    "spawn",
    "spawn_thread",
    "start_io",
    "worker_loop",
]
