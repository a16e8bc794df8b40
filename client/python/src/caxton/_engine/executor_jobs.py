"""Follows the jobs that async code gives to an executor, as `asyncio.to_thread` does.

All runs share a loop's default executor, which has few threads. If waiting runs hold half of them,
the loop gets a new executor, and the old threads end with their jobs.
"""

import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from queue import Empty
from typing import Any, NamedTuple, TypeVar

from caxton._runtime import post

T = TypeVar("T")
_HELD_SECONDS = 0.1
# An executor with another name is the user's, and its size is a deliberate limit.
_DEFAULT_NAME = "asyncio"


class ExecutorJob(NamedTuple):
    # That of its detour, or "" if its end is not recorded.
    name: str
    # It is set only if the job uses the loop's default executor.
    loop: Any

    def run(self, function: Callable[..., T], *args: Any) -> T:
        _local.job = self
        try:
            return function(*args)
        finally:
            del _local.job


_local = threading.local()


def current_job() -> ExecutorJob | None:
    return getattr(_local, "job", None)


@contextmanager
def waiting_for_turn() -> Iterator[None]:
    """Enter this while the calling thread waits for an outcome or for the rest of a replay."""
    if not (job := current_job()) or not job.loop:
        yield
        return
    # The tasks of the job's own event loop can wait at the same time.
    begun = vars(threading.current_thread()).setdefault("_caxton_waits_begun", [])
    begun.append(now := time.monotonic())
    post(job.loop, job.loop.call_later, 2 * _HELD_SECONDS, _replace_if_held, job.loop)
    try:
        yield
    finally:
        begun.remove(now)


def _replace_if_held(loop: Any) -> None:
    old: Any = getattr(loop, "_default_executor", None)
    if not old or old._thread_name_prefix != _DEFAULT_NAME or old._shutdown:
        return
    begun = (getattr(each, "_caxton_waits_begun", [])[:1] for each in list(old._threads))
    held = sum(first[0] < time.monotonic() - _HELD_SECONDS for first in begun if first)
    if 2 * held < old._max_workers:
        return
    loop.set_default_executor(new := ThreadPoolExecutor(thread_name_prefix=_DEFAULT_NAME))
    with suppress(Empty):
        while True:
            new._work_queue.put(old._work_queue.get_nowait())
            new._adjust_thread_count()
    old.shutdown(wait=False)
