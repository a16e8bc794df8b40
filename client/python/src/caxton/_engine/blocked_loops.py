"""Keeps a run going while its async code blocks the event loop to wait for an outcome.

Outcomes are delivered in order, each after the code has reacted to the last. Tasks on a blocked
loop cannot react, so blocking callers then pass them, but keep their order among themselves.
"""

import asyncio
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from caxton._engine.order import Stall
from caxton._engine.scope import Operation, Scope, Waiter
from caxton._runtime import post

# If a task waits for another thread, only the silence of its loop shows that.
_SILENT_SECONDS = 4
CHECK_SECONDS = 0.5
Loop = asyncio.AbstractEventLoop


class BlockedLoops:
    """Its methods need the invocation's lock, except for `blocking`."""

    def __init__(self, operations: dict[str, Operation]) -> None:
        # The threads that are inside an operation.
        self.callers: dict[Waiter, Operation] = {}
        self._operations = operations
        self._blocked: list[Loop] = []
        self._unanswered: dict[Loop, float] = {}
        self._asked = 0.0

    @contextmanager
    def blocking(self) -> Iterator[None]:
        """Enter this around a blocking call that may be made on the thread of a loop."""
        if loop := asyncio._get_running_loop():
            self._blocked.append(loop)
        try:
            yield
        finally:
            if loop:
                self._blocked.remove(loop)

    def watch(self, root: Scope) -> None:
        """Call this at least every `CHECK_SECONDS` while a thread is held up."""
        if self._asked + CHECK_SECONDS <= (now := time.monotonic()):
            self._asked = now
            for loop in {task.get_loop() for task in list(root.activity.tasks)}:
                if loop.is_running() and loop not in self._unanswered:
                    self._unanswered[loop] = now
                    post(loop, self._unanswered.pop, loop, None)

    def loops(self, root: Scope) -> list[Loop]:
        """Returns those that the run's own code is blocking."""
        if not self._unanswered:
            return self._blocked[:]
        return self._blocked + [
            loop
            for loop, since in list(self._unanswered.items())
            if since + _SILENT_SECONDS < time.monotonic()
            and _waits_for_thread(loop)
            and self._is_own(root, asyncio.current_task(loop))
        ]

    def _is_own(self, root: Scope, task: asyncio.Task[Any] | None) -> bool:
        return task is not None and (
            task in root.activity.tasks
            or any(
                (each.job and each.job._task is task)
                or (each.inner and task in each.inner.activity.tasks)
                for each in self._operations.values()
            )
        )

    def is_stuck(self, scope: Scope, stall: Stall, loops: list[Loop], writes: int) -> bool:
        """Whether only these loops can end the stall."""

        def is_on_them(operation: Operation | None) -> bool:
            return bool(operation and operation.job and operation.job._loop in loops)

        if scope.activity.threads_active_for():
            return False
        if busy := scope.activity.busy_loops():
            return all(loop in loops for loop in busy)
        if stall is Stall.GAP:
            writers = (each for each in self._operations.values() if each.is_writing)
            return 0 < writes == sum(map(is_on_them, writers))
        return stall is Stall.LOADING and is_on_them(scope.queue.head())

    def release_caller(self, scope: Scope) -> None:
        own = {w: each for w, each in self.callers.items() if w in scope.waiters}
        settled = (waiter for waiter, each in own.items() if each.number)
        if first := min(settled, key=lambda waiter: own[waiter].number or 0, default=None):
            if own[first].ready:
                scope.queue.take_early(own[first])
                first.is_early = True
                first.wake()
        else:
            for operation in own.values():
                scope.queue.admit_early(operation)


def _waits_for_thread(loop: Loop) -> bool:
    """Any other slow call ends by itself, and passing it would only change the order."""
    frame = sys._current_frames().get(getattr(loop, "_thread_id", 0))
    return bool(frame and frame.f_globals.get("__name__") == "threading")
