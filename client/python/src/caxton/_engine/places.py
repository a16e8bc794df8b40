"""Names a timer by its place in its own branch, which does not depend on the other branches."""

from __future__ import annotations

import asyncio
import linecache
import sys
import threading
import zlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from itertools import dropwhile, takewhile
from traceback import walk_stack
from types import FrameType, MappingProxyType
from typing import Any, NamedTuple

from caxton._engine.branches import Branch
from caxton._engine.variables import Variable, callers_variables

_LIBRARIES = {"asyncio", "concurrent", "anyio", "caxton", "langgraph", "langchain_core"}
_PATH_MAX = 16


@dataclass(eq=False)
class Detour:
    """A plain timer or an executor job."""

    loop: asyncio.AbstractEventLoop
    resume: Callable[[], None]
    cancelled: Callable[[], bool]
    # A job has no length.
    millis: int | None = None
    # It limits something else.
    deadline: bool = False
    name: str = ""
    # The operations that began under a deadline, and the number of deadlines around it.
    guarded: list[str] = field(default_factory=list)
    nesting: int = 0
    # How many timers in a row led to it.
    depth: int = 0
    # It has an entry, whose delivery resumes it.
    claimed: bool = False
    ended: bool = False


class Expiry(NamedTuple):
    """A thread's wait whose time is up."""

    condition: threading.Condition
    seconds: float
    # Continues it for so many seconds, and returns whether it has got its result.
    wait: Callable[[float], bool]
    # The future or thread that it waits for, if it is a single one.
    job: object
    # All futures or threads that it waits for. An event or queue does not show them.
    members: list[Any]


class Place(NamedTuple):
    """A branch's last operation, and what the branch has started since."""

    after: str = ""
    tasks: int = 0
    # These are counted apart, because a limiter may sleep in only one of the passes.
    sleeps: int = 0
    deadlines: int = 0
    enclosing: tuple[Detour, ...] = ()
    # The number of each job that led to this thread, and of its own next one.
    thread: tuple[int, ...] = (0,)
    # The timeouts of the thread since its last operation or job.
    expiries: int = 0
    # Set only inside a framework's node.
    branch: Branch | None = None
    # The function and number of each task that leads here from the start of that node.
    path: tuple[tuple[str, int], ...] = ()
    # For each function, how many tasks this one has started there, and the last site and batch.
    started: Mapping[str, tuple[int, int, list[Branch]]] = MappingProxyType({})
    # The variables of the code in that node which has started this task.
    variables: tuple[Variable, ...] = ()
    # The functions that record what it has observed, if an operation follows.
    deferred: tuple[Callable[[], None], ...] = ()


START = Place()
place: ContextVar[Place] = ContextVar("caxton_place", default=START)


def _digest(text: str) -> str:
    return f"{zlib.crc32(text.encode()):08x}"


def fork(function: str, site: int) -> Place:
    """Moves to the place of a new task, and returns that at which its parent continues."""
    here = place.get()
    after, branch = _digest(f"{here.after} {here.tasks}"), here.branch and Branch(here.branch)
    path, started, variables = here.path, here.started, here.variables
    if branch:
        variables = callers_variables(variables)
        number, earlier_site, batch = started.get(function, (0, site, []))
        # A finished batch of tasks may be skipped next time, so it must not shift this one.
        has_ended = earlier_site != site and batch[-1].has_ended()
        if has_ended and not any(each.has_called for each in batch):
            number, batch = 0, []
        batch.append(branch)
        path = (*path, (function, number))[-_PATH_MAX:]
        started = {**started, function: (number + 1, site, batch)}
        branch.path = path
    new = Place(after, enclosing=here.enclosing, branch=branch, path=path, variables=variables)
    place.set(new._replace(deferred=here.deferred) if here.deferred else new)
    return here._replace(tasks=here.tasks + 1, started=started)


def fork_thread() -> Place:
    """Returns the place of a new thread or job."""
    here = place.get()
    path = here.thread
    if path == START.thread:
        path = getattr(threading.current_thread(), "_caxton_place", START).thread
    place.set(here._replace(thread=(*path[:-1], path[-1] + 1), expiries=0))
    branch = current_branch()
    return Place(thread=(*path, 0), branch=branch and Branch(branch))


def current_branch() -> Branch | None:
    return place.get().branch or getattr(threading.current_thread(), "_caxton_place", START).branch


def _is_users(frame: FrameType) -> bool:
    package = frame.f_globals.get("__name__", "").partition(".")[0]
    return package not in _LIBRARIES and package != "threading"


def waiting_site() -> str:
    """Names the user's lines that wait by their text, which a deployment rarely changes."""
    frames = (frame for frame, _ in walk_stack(sys._getframe(1)))
    own = takewhile(_is_users, dropwhile(lambda frame: not _is_users(frame), frames))
    lines = [linecache.getline(f.f_code.co_filename, f.f_lineno or 0).strip() for f in own]
    return _digest(str(lines))


def note_poll(caller: FrameType, awaited: Branch | None) -> None:
    """In a framework's node, a `done()` that returns False to the user counts as a timeout."""
    if awaited and _is_users(caller) and (branch := current_branch()):
        branch.expire(waiting_site(), awaited)


@contextmanager
def in_node() -> Iterator[None]:
    outer = place.get()
    place.set(
        outer._replace(branch=Branch(outer.branch), path=(), started=START.started, variables=())
    )
    try:
        yield
    finally:
        place.set(
            place.get()._replace(
                branch=outer.branch,
                path=outer.path,
                started=outer.started,
                variables=outer.variables,
            )
        )


def pass_on_variables() -> None:
    """Call this before a library copies the context for its threads."""
    here = place.get()
    place.set(here._replace(variables=callers_variables(here.variables)))


def defer_record(record: Callable[[], None]) -> None:
    here = place.get()
    place.set(here._replace(deferred=(*here.deferred, record)))


def take_deferred() -> tuple[Callable[[], None], ...]:
    if (here := place.get()).deferred:
        place.set(here._replace(deferred=()))
    return here.deferred


def count_expiry() -> None:
    here = place.get()
    place.set(here._replace(expiries=here.expiries + 1))


def thread_name() -> str:
    """This does not change if new code adds or removes an operation."""
    return _digest(f"thread {place.get().thread}")


def locate(detour: Detour) -> None:
    here = place.get()
    if detour.deadline:
        detour.name = _digest(f"{here.after} deadline {here.deadlines}")
        detour.nesting = len(outer := _pending(here))
        place.set(here._replace(deadlines=here.deadlines + 1, enclosing=(*outer, detour)))
    else:
        detour.name = _digest(f"{here.after} sleep {here.sleeps}")
        place.set(here._replace(sleeps=here.sleeps + 1))


def reach(key: str) -> tuple[Detour, ...]:
    """Moves past an operation, and returns the deadlines around it."""
    around = _pending(here := place.get())
    place.set(
        here._replace(after=key, tasks=0, sleeps=0, deadlines=0, enclosing=around, expiries=0)
    )
    return around


def _pending(here: Place) -> tuple[Detour, ...]:
    return here.enclosing and tuple(each for each in here.enclosing if not each.cancelled())
