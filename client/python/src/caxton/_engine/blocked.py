"""Finds out what an asyncio task or a thread waits for.

This reads private attributes. Anything unexpected counts as an outside wait, which only keeps the
run in its worker for longer.
"""

import sys
from typing import Any

_THREAD_WAITS = {
    ("threading", "wait"),
    ("threading", "join"),
    ("threading", "_wait_for_tstate_lock"),
    ("concurrent.futures.thread", "_worker"),
    ("caxton._runtime.threads", "_serve"),
}


def thread_waits(thread: int) -> bool:
    frame = sys._current_frames().get(thread)
    return not frame or (frame.f_globals.get("__name__"), frame.f_code.co_name) in _THREAD_WAITS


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
