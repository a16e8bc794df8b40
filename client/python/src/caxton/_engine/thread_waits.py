"""Reads from another thread's stack what that thread is waiting for."""

import dis
import sys
import threading
from collections.abc import Collection
from concurrent.futures import ALL_COMPLETED, Future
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
_JOIN_FRAMES = 16
_UNFINISHED = ("PENDING", "RUNNING")
# Code holds the locks of these packages only briefly.
_BRIEF_LOCKS = ("caxton", "concurrent", "logging", "queue", "threading")


# The loops that a handler is blocking in a wait of `threading`, with its start and timeout.
loop_waits: dict[object, tuple[float, float | None]] = {}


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
    if _module(top) == "caxton._engine.joined_jobs":
        return []  # A replay keeps this job from ending.
    if _module(top) not in _WAITING_MODULES:
        is_brief = _module(top).partition(".")[0] in _BRIEF_LOCKS
        return [] if not is_brief and top.f_lasti in _acquisitions(top.f_code) else None
    names = top.f_locals if (_module(top), top.f_code.co_name) == ("threading", "wait") else {}
    if "waiter" in names and not (names["self"]._waiters and names["waiter"].locked()):
        return None  # It has been notified.
    if (members := joined_in(top)) is not None:
        return members
    return [] if "waiter" in names and (counts_timed or names["timeout"] is None) else None


def joined_in(top: FrameType) -> list[Any] | None:
    """Returns the threads or futures for which the function with this frame is waiting."""
    if not (frame := _join_frame(top)):
        return None
    value = frame.f_locals.get(_JOINS[_module(frame), frame.f_code.co_name])
    return list(value) if isinstance(value, Collection) else [value]


def waits_for_all(thread: int) -> bool:
    frame = (top := _top_frame(thread)) and _join_frame(top)
    return bool(frame and frame.f_locals.get("return_when") == ALL_COMPLETED)


def is_unfinished_future(member: object) -> bool:
    """Unlike `done`, this takes no lock, whose holder may be waiting for one of the caller's."""
    return isinstance(member, Future) and member._state in _UNFINISHED


def threads_of(member: Any) -> list[threading.Thread]:
    """A job that has not begun waits for any thread of its pool."""
    if is_unfinished_future(member) and hasattr(member, "_caxton_runner"):
        return list(member._caxton_runner or member._caxton_pool_threads)
    return [member] if isinstance(member, threading.Thread) else []


def without_duplicates(members: list[Any]) -> list[Any]:
    """Finished jobs wait for nothing, and the queued ones of a pool for the same threads."""
    try:
        # This runs after every event of the run, so it avoids a call for each job.
        found = {
            id(each._caxton_runner or each._caxton_pool_threads): each
            for each in members
            if each._state in _UNFINISHED
        }
    except AttributeError:
        return members
    return list(found.values())


def _join_frame(top: FrameType) -> FrameType | None:
    frames = (frame for frame, _ in islice(walk_stack(top), _JOIN_FRAMES))
    return next((f for f in frames if (_module(f), f.f_code.co_name) in _JOINS), None)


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
