"""Reads from another thread's stack what that thread is waiting for."""

import dis
import sys
import threading
from collections.abc import Collection
from functools import lru_cache
from itertools import islice
from traceback import walk_stack
from types import CodeType, FrameType
from typing import Any

_WAITING_MODULES = ("threading", "caxton._runtime.promise")
# The functions that wait for particular threads or jobs, and the variables that hold those.
_JOINS = {
    ("threading", "join"): "self",
    ("concurrent.futures._base", "result"): "self",
    ("concurrent.futures._base", "exception"): "self",
    ("concurrent.futures._base", "wait"): "fs",
    ("concurrent.futures._base", "as_completed"): "fs",
}
_JOIN_FRAMES = 8
# Code holds the locks of these packages only briefly.
_BRIEF_LOCKS = ("caxton", "concurrent", "logging", "queue", "threading")


def is_waiting(thread: int) -> bool:
    """Whether it is in a wait of the standard library or the SDK."""
    frame = _top_frame(thread)
    return frame is not None and _module(frame) in _WAITING_MODULES


def awaited_by(thread: int, counts_timed: bool) -> list[Any] | None:
    """Returns the threads or futures that it joins, or None if it may continue by itself.

    The list is empty for a lock, semaphore, event or queue, which does not show who will end the
    wait. With a timeout, such a wait counts only if `counts_timed` is set.
    """
    if not (top := _top_frame(thread)):
        return None
    if _module(top) not in _WAITING_MODULES:
        is_brief = _module(top).partition(".")[0] in _BRIEF_LOCKS
        return [] if not is_brief and top.f_lasti in _acquisitions(top.f_code) else None
    names = top.f_locals if (_module(top), top.f_code.co_name) == ("threading", "wait") else {}
    if "waiter" in names and not (names["self"]._waiters and names["waiter"].locked()):
        return None  # It has been notified.
    for frame, _ in islice(walk_stack(top), _JOIN_FRAMES):
        if name := _JOINS.get((_module(frame), frame.f_code.co_name)):
            value = frame.f_locals.get(name)
            return list(value) if isinstance(value, Collection) else [value]
    return [] if "waiter" in names and (counts_timed or names["timeout"] is None) else None


def _top_frame(thread: int) -> FrameType | None:
    return None if thread == threading.get_ident() else sys._current_frames().get(thread)


def _module(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__"))


@lru_cache(maxsize=256)
def _acquisitions(code: CodeType) -> frozenset[int]:
    """Returns the offsets of `with` and `acquire()`. A plain lock has no frame of its own."""
    offsets, is_lock_call = set[int](), False
    for each in dis.get_instructions(code):
        is_call = each.opname.startswith(("CALL", "PRECALL"))
        if each.opname in ("SETUP_WITH", "BEFORE_WITH") or (is_lock_call and is_call):
            offsets.add(each.offset)
        if each.opname != "PRECALL":
            is_lock_call = each.argval == "acquire" or each.argrepr == "__enter__"
    return frozenset(offsets)
