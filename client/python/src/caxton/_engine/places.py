"""Names a timer by its place in its own branch, which does not depend on the other branches."""

from __future__ import annotations

import asyncio
import zlib
from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import dataclass
from typing import NamedTuple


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
    # The first operation that its branch began under a deadline.
    guards: str = ""
    # How many timers in a row led to it.
    depth: int = 0
    # It has an entry, whose delivery resumes it.
    claimed: bool = False
    ended: bool = False


class Place(NamedTuple):
    """A branch's last operation, and what the branch has started since."""

    after: str = ""
    tasks: int = 0
    # These are counted apart, because a limiter may sleep in only one of the passes.
    sleeps: int = 0
    deadlines: int = 0
    unused: tuple[Detour, ...] = ()


place: ContextVar[Place] = ContextVar("caxton_place", default=Place())  # noqa: B039


def _digest(text: str) -> str:
    return f"{zlib.crc32(text.encode()):08x}"


def fork() -> Place:
    """Moves to the place of a new task, and returns that at which its parent continues."""
    here = place.get()
    place.set(Place(_digest(f"{here.after} {here.tasks}"), unused=here.unused))
    return here._replace(tasks=here.tasks + 1)


def locate(detour: Detour) -> None:
    here = place.get()
    if detour.deadline:
        detour.name = _digest(f"{here.after} deadline {here.deadlines}")
        unused = (each for each in here.unused if not (each.guards or each.cancelled()))
        place.set(here._replace(deadlines=here.deadlines + 1, unused=(*unused, detour)))
    else:
        detour.name = _digest(f"{here.after} sleep {here.sleeps}")
        place.set(here._replace(sleeps=here.sleeps + 1))


def reach(key: str) -> list[Detour]:
    """Moves past an operation, and returns the deadlines under which it is the first."""
    first = [each for each in place.get().unused if not (each.guards or each.cancelled())]
    place.set(Place(key))
    return first
