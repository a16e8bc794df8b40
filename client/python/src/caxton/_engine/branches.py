"""Tells which operations a timer in a framework's node has given up on."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import math
import time
from collections.abc import Callable, Iterator

from caxton._runtime import Promise

_numbers = itertools.count()


class Wait:
    """An operation that a node has begun."""

    # When its outcome was observed, and when a timer or a cancellation first preceded that.
    observed = expired = math.inf
    # It was a timer, and not only a cancellation.
    timed = False
    released = False

    def __init__(self, key: str, branch: Branch) -> None:
        self.key, self.branch = key, branch
        self.number, self.begun = next(_numbers), time.monotonic()
        self.changed: Promise[None] = Promise()

    def notify(self) -> None:
        changed, self.changed = self.changed, Promise()
        changed.set(None)


class Branch:
    """A node, or one of its tasks or threads."""

    def __init__(self, parent: Branch | None) -> None:
        self.parent, self.number = parent, next(_numbers)
        self.root: Branch | None = parent and (parent.root or parent)
        self.begun = time.monotonic()
        # What it and its descendants wait for, each with the branch that waits.
        self._waits: set[tuple[Wait, Branch]] = set()
        # The waits that it has given up on, each with the moment.
        self._late: dict[Wait, int] = {}
        # Each tells whether one of its deadlines is over.
        self._deadlines: list[Callable[[], bool]] = []

    def _lineage(self) -> Iterator[Branch]:
        branch: Branch | None = self
        while branch:
            yield branch
            branch = branch.parent

    @contextlib.contextmanager
    def waiting(self, wait: Wait) -> Iterator[None]:
        for branch in self._lineage():
            branch._waits.add((wait, self))
        try:
            yield
        except asyncio.CancelledError:
            for branch in self._lineage():
                branch._give_up(wait)
            raise
        finally:
            for branch in self._lineage():
                branch._waits.discard((wait, self))

    def add_deadline(self, is_over: Callable[[], bool]) -> None:
        self._deadlines = [*(each for each in self._deadlines if not each()), is_over]

    def expire(self) -> None:
        for wait, waiter in list(self._waits):
            inner = itertools.takewhile(lambda each: each is not self, waiter._lineage())
            # Holding up a wait that has its own deadline could make that one expire.
            if all(is_over() for each in inner for is_over in each._deadlines):
                wait.timed = True
                self._give_up(wait)

    def _give_up(self, wait: Wait) -> None:
        self._late.setdefault(wait, next(_numbers))
        wait.expired = min(wait.expired, time.monotonic())
        wait.notify()

    def take_late(self, before: int) -> set[Wait]:
        """Returns the waits whose lateness can have led to an operation with this number."""
        late: set[Wait] = set()
        for branch in self._lineage():
            for wait, moment in list(branch._late.items()):
                if moment < before:
                    late.add(wait)
                    del branch._late[wait]
            before = branch.number
        return late
