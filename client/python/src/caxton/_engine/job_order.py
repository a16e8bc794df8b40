"""Gives the futures of a handler's jobs the same order in every pass.

`concurrent.futures` keeps them in sets, whose order normally depends on memory addresses.
"""

import itertools
import math
from collections import deque
from collections.abc import Iterable, Iterator
from concurrent.futures import Future
from typing import Any

_ends = itertools.count()


class NumberedFuture(Future[Any]):
    _caxton_hash: int | None = None

    def __hash__(self) -> int:
        return self._caxton_hash or super().__hash__()

    def done(self) -> bool:
        return note_look(self)

    def running(self) -> bool:
        return not note_look(self) and super().running()

    def result(self, timeout: float | None = None) -> Any:
        try:
            return super().result(timeout)
        finally:
            if timeout is not None:
                note_look(self)

    def exception(self, timeout: float | None = None) -> BaseException | None:
        try:
            return super().exception(timeout)
        finally:
            if timeout is not None:
                note_look(self)


class RankedSet(set[Any]):
    """Code that takes one member of a tie must get the same one in every pass."""

    def __init__(self, members: Iterable[Any] = ()) -> None:
        self._ranks = {member: rank for rank, member in enumerate(members)}
        self._unpopped = deque(self._ranks)
        super().__init__(self._ranks)

    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=lambda each: self._ranks.get(each, math.inf)))

    def pop(self) -> Any:
        while self._unpopped:
            if (first := self._unpopped.popleft()) in self:
                self.remove(first)
                return first
        return super().pop()


def give_number(future: Any, number: int) -> None:
    """The low bits decide its place in a set. The high bits separate the jobs of other runs."""
    if type(future) is Future:
        hashed = number | (id(future) >> 4 & 0xFFFFF) << 40
        vars(future).update(_caxton_number=number, _caxton_hash=hashed)
        future.__class__ = NumberedFuture


def note_look(future: Future[Any]) -> bool:
    """The code has asked whether this job is done."""
    is_done = vars(future)["_caxton_seen"] = Future.done(future)
    return is_done


def was_seen_done(future: object) -> bool:
    return getattr(future, "_caxton_seen", False)


def has_raised(future: Any) -> bool:
    return future._exception is not None


def next_end() -> int:
    return next(_ends)


def by_start(future: object) -> float:
    return getattr(future, "_caxton_number", math.inf)


def by_end(future: object) -> tuple[float, ...]:
    """Those that a race has reported come first, whenever they have ended in this pass."""
    rank = getattr(getattr(future, "_caxton_joined", None), "rank", math.inf)
    return rank, *(getattr(future, "_caxton_end", None) or [math.inf]), by_start(future)
