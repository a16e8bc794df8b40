"""Keeps a run going while its async code blocks the event loop to wait for an outcome.

Outcomes are delivered in order, each after the code has reacted to the last. Tasks on a blocked
loop cannot react, so blocking callers then pass them, but keep their order among themselves.
A replay may not block at the same point, so this happens only where the run would deadlock.
"""

import asyncio
import math
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

from caxton._engine.branches import Branch
from caxton._engine.order import Stall
from caxton._engine.scope import Operation, Scope, Waiter
from caxton._engine.thread_hooks import Joiners
from caxton._runtime import post

# If a task waits for another thread, only the silence of its loop shows that.
_SILENT_SECONDS = 4
CHECK_SECONDS = 0.5
Loop = asyncio.AbstractEventLoop
# A replayed race polls for its winner in the second one.
_WAITING_MODULES = ("threading", "caxton._runtime.promise")


class Caller(NamedTuple):
    """A thread that is inside an operation."""

    operation: Operation
    joiners: Joiners
    branch: Branch | None

    def node(self) -> Branch | None:
        return self.branch.root() if self.branch else None


class Blocker(NamedTuple):
    loop: Loop
    task: asyncio.Task[Any] | None
    # It may be waiting for the threads and blocking calls that it has started since then.
    since: float

    def has_started(self, caller: Caller) -> bool:
        return any(task() is self.task and begun >= self.since for task, begun in caller.joiners)


class BlockedLoops:
    """Its methods need the invocation's lock, except for `blocking`."""

    def __init__(self, operations: dict[str, Operation]) -> None:
        self.callers: dict[Waiter, Caller] = {}
        self._operations = operations
        self._blocked: list[Blocker] = []
        self._unanswered: dict[Loop, float] = {}
        self._asked = 0.0

    @contextmanager
    def blocking(self) -> Iterator[None]:
        """Enter this around a blocking call that may be made on the thread of a loop."""
        if loop := asyncio._get_running_loop():
            self._blocked.append(own := Blocker(loop, asyncio.current_task(), time.monotonic()))
        try:
            yield
        finally:
            if loop:
                self._blocked.remove(own)

    def watch(self, root: Scope) -> None:
        """Call this at least every `CHECK_SECONDS` while a thread is held up."""
        if self._asked + CHECK_SECONDS <= (now := time.monotonic()):
            self._asked = now
            for loop in {task.get_loop() for task in list(root.activity.tasks)}:
                if loop.is_running() and loop not in self._unanswered:
                    self._unanswered[loop] = now
                    post(loop, self._unanswered.pop, loop, None)

    def blockers(self, root: Scope) -> list[Blocker]:
        """Returns the run's own tasks that are blocking a loop."""
        # A task can await something else between the chunks of a blocking stream.
        found = [each for each in self._blocked[:] if asyncio.current_task(each.loop) is each.task]
        for loop, since in list(self._unanswered.items()):
            is_silent = since + _SILENT_SECONDS < time.monotonic() and _waits_for_thread(loop)
            if is_silent and self._is_own(root, task := asyncio.current_task(loop)):
                found.append(Blocker(loop, task, -math.inf))
        return found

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

    def _may_pass(self, scope: Scope, blocker: Blocker) -> dict[Waiter, Operation]:
        """Returns the scope's callers that the blocker may wait for, and their fellow threads."""
        needed = {
            waiter: each for waiter, each in self.callers.items() if blocker.has_started(each)
        }
        is_inside = any(scope.prefix.startswith(f"{e.operation.key}/") for e in needed.values())
        # A finished step or node does not block again, so it must not change the order outside it.
        is_own = blocker.task in scope.activity.tasks
        nodes = {each.node() for w, each in needed.items() if is_own and w in scope.waiters}
        return {
            waiter: each.operation
            for waiter, each in self.callers.items()
            if waiter in scope.waiters and (is_inside or waiter in needed or each.node() in nodes)
        }

    def release_caller(self, scope: Scope, blockers: list[Blocker]) -> None:
        own = dict(pair for each in blockers for pair in self._may_pass(scope, each).items())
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
    return bool(frame and frame.f_globals.get("__name__") in _WAITING_MODULES)
