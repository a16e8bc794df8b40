"""Lets notified threads continue one at a time, so that each pass gives them locks in one order."""

from __future__ import annotations

import threading
import time
from typing import Any, Protocol

# The notifying thread may keep the condition's lock while it waits for an outcome.
_WAKING_SECONDS_MAX = 2


class Threads(Protocol):
    notified_last: ConditionWait | None

    def follow(self, thread: int) -> None: ...


class ConditionWait:
    """Stands in for a condition during `Condition.wait`, and for its waiter during `notify`."""

    def __init__(self, condition: Any, threads: Threads) -> None:
        self._condition, self._threads = condition, threads
        self._is_owned, self._release_save = condition._is_owned, condition._release_save
        self._thread = threading.get_ident()
        self._previous: ConditionWait | None = None
        self._notifier, self._until = 0, 0.0
        self._unfinished = threading.Lock()
        self._unfinished.acquire()

    @property
    def _waiters(self) -> ConditionWait:
        return self

    def append(self, gate: Any) -> None:
        self._gate = gate
        self._condition._waiters.append(self)

    def remove(self, _: object) -> None:
        self._condition._waiters.remove(self)

    def release(self) -> None:
        self._previous, self._threads.notified_last = self._threads.notified_last, self
        self._notifier = threading.get_ident()
        self._until = time.monotonic() + _WAKING_SECONDS_MAX
        self._gate.release()

    def _acquire_restore(self, saved: object) -> None:
        try:
            if previous := self._previous:
                previous._unfinished.acquire(timeout=max(0, previous._until - time.monotonic()))
                self._threads.follow(previous._thread)
            self._threads.follow(self._notifier)
        finally:
            self._condition._acquire_restore(saved)

    def is_ending(self) -> bool:
        """Whether the thread has been notified, but has not run yet."""
        return time.monotonic() < self._until

    def finish(self) -> None:
        self._previous = None
        self._unfinished.release()
