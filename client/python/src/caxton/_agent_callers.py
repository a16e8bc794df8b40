"""Shows which item a concurrent branch works on, which unrecorded I/O may have decided."""

import asyncio
import dis
import gc
import queue
import sys
from collections.abc import Iterator
from concurrent.futures import Future
from functools import lru_cache
from itertools import pairwise
from traceback import walk_stack
from types import CodeType, CoroutineType, FrameType
from typing import Any

_FRAMEWORKS = {"caxton", "pydantic_ai", "agents", "anyio"}
_LIBRARIES = {*_FRAMEWORKS, *sys.stdlib_module_names}
_ENGINE = ("caxton._runtime", "caxton._engine", "caxton._worker")
_FUTURES = (asyncio.Future, CoroutineType, Future)
_QUEUES = (asyncio.Queue, queue.Queue)
_GETS, _PUTS = {"get", "get_nowait"}, {"put", "put_nowait"}
# asyncio.as_completed yields calls of _wait_for_one.
_RACES = {"as_completed", "_wait_for_one", "FIRST_COMPLETED"}
_EXITS = ("RETURN_VALUE", "RETURN_CONST", "RAISE_VARARGS", "RERAISE")
_GOTOS = ("JUMP_FORWARD", "JUMP_BACKWARD", "JUMP_ABSOLUTE")


def current_item(is_branch: bool) -> tuple[list[tuple[str, object]], bool] | None:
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
    loops = [each for each in frames if _loop_names(each.f_code, each.f_lasti) is not None]
    if not is_branch and not any(map(_receives_items, loops)):
        return None
    values = []
    # A loop may pass its item on without naming it.
    called = [inner for inner, outer in pairwise(frames) if outer in loops]
    for frame in loops + called or frames[-1:]:
        code, variables = frame.f_code, frame.f_locals
        arguments = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        names = code.co_varnames + code.co_cellvars if frame in loops else arguments
        values += [
            (name, value)
            for name in names
            if type(value := variables.get(name)).__module__.partition(".")[0] not in _FRAMEWORKS
            # A loop's list is the work that remains or the results so far.
            and not (loops and isinstance(value, list))
        ]
    return values, bool(frames and not loops)


def received_futures(kind: type) -> Iterator[Any]:
    """Yields the futures in the job that a calling loop has taken from a queue."""
    thread = (frame for frame, _ in walk_stack(sys._getframe()))
    for frame in thread if kind is Future else _callers():
        code, module = frame.f_code, frame.f_globals.get("__name__", "")
        if module.partition(".")[0] in _LIBRARIES or _GETS.isdisjoint(code.co_names):
            continue
        # The creator of a future shares its own result, as a cache does.
        if {"Future", "create_future"}.isdisjoint(code.co_names):
            for job in map(frame.f_locals.get, _loop_names(code, frame.f_lasti) or ()):
                parts = job, *gc.get_referents(job, getattr(job, "__dict__", None))
                yield from (each for each in parts if type(each) is kind)


def _receives_items(frame: FrameType) -> bool:
    """Whether other tasks or threads decide the order of a loop's items."""
    code, variables = frame.f_code, frame.f_locals
    assigned = map(variables.get, _loop_names(code, frame.f_lasti) or ())
    futures = [each for each in assigned if isinstance(each, _FUTURES)]
    names = {*code.co_names, *(getattr(each, "__name__", "") for each in futures)}
    if futures and (names & _RACES or "wait" in _uses(code, "asyncio")):
        return True
    for name, value in variables.items():
        if isinstance(value, _QUEUES) and (uses := _uses(code, name)) & _GETS:
            shared = name in code.co_cellvars + code.co_freevars or "" in uses
            if shared or futures or not uses & _PUTS:
                return True
    return False


@lru_cache(maxsize=1024)
def _uses(code: CodeType, name: str) -> set[str]:
    """Returns the attributes of a variable that the code reads, and "" if it passes it on."""
    steps = (each for each in dis.Bytecode(code) if each.opname != "EXTENDED_ARG")
    return {
        after.argval if after.opname == "LOAD_ATTR" else ""
        for step, after in pairwise(steps)
        if "LOAD_" in step.opname
        and name in (step.argval if isinstance(step.argval, tuple) else [step.argval])
    }


def _callers() -> Iterator[FrameType]:
    task: Any = asyncio.current_task()
    frame: FrameType | None = sys._getframe()
    waiters = [callback for callback, _ in getattr(task, "_callbacks", None) or ()]
    blocks = any(getattr(each, "__name__", "") == "_run_until_complete_cb" for each in waiters)
    last = None if blocks or not task else getattr(task.get_coro(), "cr_frame", None)
    while frame:
        yield frame
        frame = None if frame is last else frame.f_back


@lru_cache(maxsize=1024)
def _loop_names(code: CodeType, offset: int) -> set[str] | None:
    """Returns the variables that the loops around `offset` assign, or None outside a loop."""
    bytecode = dis.Bytecode(code)
    steps, handlers = list(bytecode), getattr(bytecode, "exception_entries", ())
    edges = [(a.offset, b.offset) for a, b in pairwise(steps) if not _ends_block(a)]
    sends = {each.offset for each in steps if each.opname == "SEND"}
    for each in steps:
        # Each await also jumps backward, to its SEND.
        if each.opcode in dis.hasjrel + dis.hasjabs and each.argval not in sends:
            edges.append((each.offset, each.argval))
        edges += [(each.offset, h.target) for h in handlers if h.start <= each.offset < h.end]
    # A suspended frame is just past its SEND.
    paused = ("YIELD_VALUE", "RESUME")
    at = max((s.offset for s in steps if s.offset <= offset and s.opname not in paused), default=0)
    if not (loop := _reached(at, edges) & _reached(at, [(b, a) for a, b in edges])):
        return None
    stored = [s.argval for s in steps if s.offset in loop and s.opname.startswith("STORE_")]
    return {name for each in stored for name in (each if isinstance(each, tuple) else [each])}


def _ends_block(step: dis.Instruction) -> bool:
    return step.opname.startswith(_EXITS + _GOTOS)


def _reached(start: int, edges: list[tuple[int, int]]) -> set[int]:
    targets: dict[int, list[int]] = {}
    for source, target in edges:
        targets.setdefault(source, []).append(target)
    found = targets.pop(start, [])
    for each in found:
        found += targets.pop(each, [])
    return set(found)
