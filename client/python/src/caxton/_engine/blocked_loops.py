"""Keeps a run going while its async code blocks the event loop to wait for an outcome.

Outcomes are delivered in order, each after the code has reacted to the last. Tasks on a blocked
loop cannot react, so blocking callers get theirs ahead of their turn, in a replay too.
"""

import asyncio
import time
from collections.abc import Iterator
from contextlib import contextmanager

from caxton._engine.scope import Operation, Scope, Waiter
from caxton._runtime import post

# If the loop waits for another thread or for a lock, only its silence shows that.
_SILENT_SECONDS = 4
CHECK_SECONDS = 0.5


class BlockedLoops:
    """Its methods need the invocation's lock, except for `blocking`."""

    def __init__(self) -> None:
        # The threads that are inside an operation.
        self.callers: dict[Waiter, Operation] = {}
        self._blockers: set[object] = set()
        self._unanswered: dict[asyncio.AbstractEventLoop, float] = {}
        self._asked = 0.0

    @contextmanager
    def blocking(self, waiter: Waiter | None = None) -> Iterator[None]:
        """Enter this around a blocking call that may be made on the thread of a loop.

        Without a waiter, the call may wait for any of the run's threads.
        """
        blocker = waiter or object()
        if asyncio._get_running_loop():
            self._blockers.add(blocker)
        try:
            yield
        finally:
            self._blockers.discard(blocker)

    def any(self) -> bool:
        return bool(self._blockers or (self._unanswered and self._is_silent()))

    def _is_silent(self) -> bool:
        return any(
            loop.is_running() and since + _SILENT_SECONDS < time.monotonic()
            for loop, since in list(self._unanswered.items())
        )

    def watch(self, root: Scope, is_stalled: bool) -> bool:
        """Returns whether it must be called again in `CHECK_SECONDS`."""
        if not (is_stalled and root.activity.tasks):
            return False
        if self._asked + CHECK_SECONDS <= (now := time.monotonic()):
            self._asked = now
            for loop in {task.get_loop() for task in list(root.activity.tasks)}:
                if loop.is_running() and loop not in self._unanswered:
                    self._unanswered[loop] = now
                    post(loop, self._unanswered.pop, loop, None)
        return True

    def release_callers(self, is_behind: bool) -> None:
        """A replay that is behind has its own time limit, after which it admits new operations."""
        blockers = set(self._blockers)
        needs_all = self._is_silent() or not all(isinstance(each, Waiter) for each in blockers)
        for waiter, operation in list(self.callers.items()):
            if not needs_all and waiter not in blockers:
                continue
            if operation.ready:
                waiter.is_early = True
                waiter.wake()
            elif not is_behind:
                operation.scope.queue.admit_early(operation)
