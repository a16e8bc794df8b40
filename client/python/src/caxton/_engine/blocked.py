"""Finds out what an asyncio task or a thread waits for.

This reads private attributes. Anything unexpected counts as an outside wait, which only keeps the
run in its worker for longer.
"""

import sys
import time
from collections.abc import Callable
from types import FrameType
from typing import Any

_THREAD_WAITS = {
    ("threading", "wait", "acquire"),
    ("threading", "join", "join"),
    ("threading", "_wait_for_tstate_lock", "acquire"),
    ("threading", "_delete", "get_ident"),
    ("concurrent.futures.thread", "_worker", "get"),
    ("caxton._runtime.threads", "_serve", "get"),
}


class ThreadWatch:
    """A profile function that reports when the calling thread next waits or ends.

    Reading other threads' frames instead can deadlock Python 3.11.
    """

    def __init__(self, until: float, on_wait: Callable[[], None]) -> None:
        self._until, self._on_wait = until, on_wait
        if isinstance(sys.getprofile(), ThreadWatch | None):
            sys.setprofile(self)

    def __call__(self, frame: FrameType, event: str, called: Any) -> None:
        place = frame.f_globals.get("__name__"), frame.f_code.co_name
        waits = event == "c_call" and (*place, called.__name__) in _THREAD_WAITS
        if waits or time.monotonic() > self._until:
            sys.setprofile(None)
            self._on_wait()

    @staticmethod
    def stop() -> None:
        if isinstance(sys.getprofile(), ThreadWatch):
            sys.setprofile(None)


def waits_only_for(task: Any, own: set[object]) -> bool:
    if _is_own(getattr(task, "_fut_waiter", None), own):
        return True
    coroutine = task.get_coro()
    while frame := getattr(coroutine, "cr_frame", None):
        module = frame.f_globals.get("__name__")
        if module == "asyncio.taskgroups":
            return True
        if module == "asyncio.tasks" and frame.f_code.co_name in ("_wait", "_wait_for_one"):
            names = frame.f_locals
            futures = names.get("fs") or getattr(names.get("self"), "_todo", None)
            return futures is not None and all(_is_own(each, own) for each in list(futures))
        coroutine = coroutine.cr_await
    return False


def _is_own(future: Any, own: set[object]) -> bool:
    if future is None:
        return False
    if future in own or future.done():
        return True
    gathered = getattr(future, "_children", None)
    return gathered is not None and all(_is_own(each, own) for each in gathered)
