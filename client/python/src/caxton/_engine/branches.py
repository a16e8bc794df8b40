"""Tells which operations the code of a framework's node has given up waiting for."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import math
import threading
import time
import weakref
from collections.abc import Callable, Iterator
from typing import Any

from caxton._runtime import Promise

_numbers = itertools.count()


class Wait:
    """An operation, task or subgraph that a node has begun."""

    # How many timeouts and cancellations have preceded its outcome.
    expiries = 0
    # When the last of them came, and when the outcome was observed.
    expired = observed = math.inf
    # Where the code waited in those that were timeouts.
    sites: frozenset[str] = frozenset()
    # How many tasks lie between it and the outermost branch that has timed out.
    depth = 0
    # A deadline inside that branch's job, which had not expired by the last timeout.
    deadline = math.inf
    # Its branch can run other code meanwhile, as the reader of a subgraph's stream does.
    streams = False
    # It is an effect or a child, or a task or subgraph that may contain one.
    acts = False
    # It had succeeded when it began, and no timeout has to precede it.
    is_replayed = False
    # It had failed when it began.
    retries = False
    # The same operation in the previous round of its node.
    earlier: Wait | None = None
    # It has been held back for as long as necessary.
    released = False

    def __init__(self, key: str, branch: Branch, rounds: int) -> None:
        self.key, self.branch, self.rounds = key, branch, rounds
        self.observer = branch
        self.number, self.begun = next(_numbers), time.monotonic()
        self.changed: Promise[None] = Promise()
        self._lock = threading.Lock()

    def start(self, depth: int) -> float:
        """Returns the start of the task this far above it, which a timeout may count from."""
        tasks = itertools.islice(self.branch.lineage(), depth)
        return min((each.begun for each in tasks), default=self.begun)

    def follows(self, other: Wait, shared: bool) -> bool:
        """Whether it can be a reaction to that outcome. A `shared` one is known to all branches."""
        informed, begun = set(other.observer.lineage()), self.begun
        for branch in () if shared else self.branch.lineage():
            if branch in informed:
                break
            begun = branch.begun
        return begun > other.observed

    def notify(self) -> None:
        with self._lock:
            changed, self.changed = self.changed, Promise()
        changed.set(None)


class Branch:
    """A node, or one of its tasks or threads."""

    def __init__(self, parent: Branch | None) -> None:
        self.parent, self.number = parent, next(_numbers)
        self.begun = time.monotonic()
        self.task: weakref.ref[asyncio.Task[Any]] | None = None
        # It or a descendant has made a call that the next execution of its node makes too.
        self.has_called = False
        # The key of the task or subgraph whose node it is.
        self.unit = ""
        # The first key that it or a descendant has waited for, and the first that is its own.
        # Each is followed by that descendant's depth, so that nested tasks have different names.
        self.first_wait = self.first_call = ""
        # When one of its jobs last ended, and how many of its timers have expired since.
        self._joined: tuple[float, int] = parent._joined if parent else (-math.inf, 0)
        # That of its place, if it is an asyncio task.
        self.path: tuple[tuple[str, int], ...] = ()
        # What it and its descendants wait for, each with the branch that waits.
        self._waits: set[tuple[Wait, Branch]] = set()
        # The waits that it has given up on, each with the moment.
        self._late: dict[Wait, int] = {}
        # In the root: the functions that record a timeout, each with its branch, moment and round.
        self._deferred: dict[Callable[[], None], tuple[Branch, int, int]] = {}
        # For each of its deadlines that is expiring now, a promise that the code has reacted,
        # and the loop that will keep it.
        self.expiring: dict[Promise[None], asyncio.AbstractEventLoop] = {}
        # When it or a descendant last observed the outcome of an operation.
        self.last_observed = -math.inf
        # The future of the task that it stands for.
        self.future: Any = None
        # The time of each of its deadlines, and whether that is over.
        self._deadlines: list[tuple[float, Callable[[], bool]]] = []

    def lineage(self) -> Iterator[Branch]:
        branch: Branch | None = self
        while branch:
            yield branch
            branch = branch.parent

    def units(self) -> set[str]:
        return {each.unit for each in self.lineage() if each.unit}

    def has_ended(self) -> bool:
        return bool(self.task) and (not (task := self.task and self.task()) or task.done())

    def root(self) -> Branch:
        """Stands for one execution of a node of the outermost graph."""
        return [*self.lineage()][-1]

    @contextlib.contextmanager
    def waiting(self, wait: Wait) -> Iterator[None]:
        for depth, branch in enumerate(self.lineage()):
            branch._waits.add((wait, self))
            if not branch.first_call:
                name = f"{wait.key} {depth}"
                branch.first_wait = branch.first_wait or name
                branch.first_call = name if branch in wait.branch.lineage() else ""
        try:
            yield
        except asyncio.CancelledError:
            _give_up(wait, *self.lineage())
            raise
        finally:
            for branch in self.lineage():
                branch._waits.discard((wait, self))

    def add_deadline(self, seconds: float, is_over: Callable[[], bool]) -> None:
        pending = (each for each in self._deadlines if not each[1]())
        self._deadlines = [*pending, (time.monotonic() + seconds, is_over)]

    def note_end(self, _: object) -> None:
        if self.parent:
            self.parent._joined = time.monotonic(), 0

    def reacts_to_job(self, since: float) -> bool:
        """Whether it acts on the end of a job. One more timeout may have told it of that end."""
        ended, timeouts = self._joined
        return since < ended and timeouts <= 1

    def is_replaying(self) -> bool:
        """Such an outcome has met its deadline before, however slowly it arrives now."""
        return any(wait.is_replayed for wait, _ in list(self._waits))

    def expire(self, site: str, awaited: Branch | None = None, sees_done: bool = False) -> None:
        """Notes that its wait for this descendant, or for any, has timed out.

        With `sees_done`, the code still gets the futures that have only just finished.
        """
        if not awaited:
            self._joined = self._joined[0], self._joined[1] + 1
        for wait, waiter in list((awaited or self)._waits):
            inner = itertools.takewhile(lambda each: each is not self, waiter.lineage())
            is_timely = sees_done and waiter.future is not None and waiter.future.done()
            if not is_timely and not (wait.streams and waiter is self):
                pending = (at for each in inner for at, is_over in each._deadlines if not is_over())
                wait.deadline = min(pending, default=math.inf)
                wait.sites |= {site}
                if self in (lineage := list(wait.branch.lineage())):
                    wait.depth = max(wait.depth, lineage.index(self))
                _give_up(wait, self)

    def defer_record(self, record: Callable[[], None], rounds: int) -> None:
        self.root()._deferred[record] = self, next(_numbers), rounds

    def record_deferred(self, rounds: int) -> None:
        """Records the node's timeouts that can have led to this branch's next call."""
        deferred = self.root()._deferred
        for record, (owner, moment, own_rounds) in list(deferred.items()):
            apart = set(self.lineage()) - set(owner.lineage())
            is_earlier_job = any(each.number < moment for each in apart)
            if own_rounds >= rounds and not is_earlier_job:
                del deferred[record]
                record()

    def take_late(self, before: int) -> set[Wait]:
        """Returns the late waits that can have led to an operation with this number."""
        late: set[Wait] = set()
        for branch in self.lineage():
            for wait, moment in list(branch._late.items()):
                if moment < before:
                    late.add(wait)
                    del branch._late[wait]
            before = branch.number
        return late


def _give_up(wait: Wait, *branches: Branch) -> None:
    for branch in branches:
        branch._late.setdefault(wait, next(_numbers))
    wait.expiries += 1
    wait.expired = min(wait.observed, time.monotonic())
    wait.notify()
