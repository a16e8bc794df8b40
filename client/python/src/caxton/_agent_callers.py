"""Shows which item a concurrent branch works on, which unrecorded I/O may have decided."""

import asyncio
import dis
import queue
import sys
from collections.abc import Iterator
from concurrent.futures import Future
from functools import lru_cache
from itertools import pairwise
from types import CodeType, CoroutineType, FrameType
from typing import Any

_FRAMEWORKS = {"caxton", "pydantic_ai", "agents", "anyio"}
_LIBRARIES = {*_FRAMEWORKS, *sys.stdlib_module_names}
_ENGINE = ("caxton._runtime", "caxton._engine", "caxton._worker")
_CHANNELS = (asyncio.Future, asyncio.Queue, CoroutineType, Future, queue.Queue)


def current_item(is_branch: bool) -> tuple[list[object], bool] | None:
    """Returns the variables that hold the item, and whether they are all that decides it.

    A branch without a loop got its item as an argument. Sequential code has no item.
    """
    frames = []
    for frame in _callers():
        module = frame.f_globals.get("__name__", "")
        if module.startswith(_ENGINE):
            is_branch &= module.endswith("thread_hooks")
            break
        if module.partition(".")[0] not in _LIBRARIES:
            frames.append(frame)
    loops = [each for each in frames if _is_in_loop(each.f_code, each.f_lasti)]
    if not is_branch and not any(
        isinstance(value, _CHANNELS) for each in loops for value in each.f_locals.values()
    ):
        return None
    values = []
    # A loop may pass its item on without naming it.
    called = [inner for inner, outer in pairwise(frames) if outer in loops]
    for frame in loops + called or frames[-1:]:
        code, variables = frame.f_code, frame.f_locals
        arguments = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        names = code.co_varnames + code.co_cellvars if frame in loops else arguments
        values += [variables.get(name) for name in names]
    values = [v for v in values if type(v).__module__.partition(".")[0] not in _FRAMEWORKS]
    # A loop's list is the work that remains or the results so far.
    return [v for v in values if not (loops and isinstance(v, list))], bool(frames and not loops)


def _callers() -> Iterator[FrameType]:
    task: Any = asyncio.current_task()
    frame: FrameType | None = sys._getframe()
    waiters = [callback for callback, _ in getattr(task, "_callbacks", None) or ()]
    blocks = any(getattr(each, "__name__", "") == "_run_until_complete_cb" for each in waiters)
    last = None if blocks or not task else getattr(task.get_coro(), "cr_frame", None)
    while frame:
        yield frame
        frame = None if frame is last else frame.f_back
    # Before Python 3.12, wait_for runs its argument in another task.
    for future in (each for waiter in waiters for each in getattr(waiter, "args", ())):
        for wake, _ in future._callbacks or () if isinstance(future, asyncio.Future) else ():
            if isinstance(parent := getattr(wake, "__self__", None), asyncio.Task):
                yield from _suspended(parent.get_coro())


def _suspended(coroutine: object) -> Iterator[FrameType]:
    if isinstance(coroutine, CoroutineType) and coroutine.cr_frame:
        yield from _suspended(coroutine.cr_await)
        yield coroutine.cr_frame


@lru_cache(maxsize=1024)
def _is_in_loop(code: CodeType, offset: int) -> bool:
    # Each await also jumps backward, without an interrupt or after a throw.
    return any(
        "JUMP" in jump.opname
        and "NO_INTERRUPT" not in jump.opname
        and before.opname != "CLEANUP_THROW"
        and jump.argval <= offset < jump.offset
        for before, jump in pairwise(dis.get_instructions(code))
    )
