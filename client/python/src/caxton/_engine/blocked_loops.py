"""Keeps a run going while its async code blocks the event loop to wait for an outcome.

Outcomes are delivered in order, each after the code has reacted to the last. Tasks on a blocked
loop cannot react, so blocking callers then pass them, but keep their order among themselves.
A replay may not block at the same point, so this happens only if the loop waits for one of them.
"""

import asyncio
import math
import threading
import time
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from typing import Any, NamedTuple

from caxton._engine.branches import Branch
from caxton._engine.order import Stall
from caxton._engine.scope import Operation, Scope, Waiter
from caxton._engine.thread_hooks import Joiners
from caxton._engine.thread_waits import awaited_by, is_waiting
from caxton._protocol import pb
from caxton._runtime import post

# If a task waits for another thread, only the silence of its loop shows that.
_SILENT_SECONDS = 4
CHECK_SECONDS = 0.5
# A shorter sleep is not worth a replay.
_SHORT_SLEEP_SECONDS = 0.5
Loop = asyncio.AbstractEventLoop


class Caller(NamedTuple):
    """A thread that is inside an operation."""

    operation: Operation
    joiners: Joiners
    branch: Branch | None

    def node(self) -> Branch | None:
        return self.branch.root() if self.branch else None


class Blocker(NamedTuple):
    loop: Loop
    thread: int
    task: asyncio.Task[Any] | None
    # It waits for the code that these tasks or threads have started since that time.
    awaited: set[object]
    since: float
    # The future that it polls instead.
    polled: object = None

    def waits_for(self, caller: Caller) -> bool:
        return any(each() in self.awaited and begun >= self.since for each, begun in caller.joiners)


class BlockedLoops:
    """Its methods need the invocation's lock, except for `blocking`."""

    def __init__(self, operations: dict[str, Operation]) -> None:
        self.callers: dict[Waiter, Caller] = {}
        self._operations = operations
        self._blocked: list[Blocker] = []
        self._unanswered: dict[Loop, float] = {}
        self._asked = 0.0

    @contextmanager
    def blocking(self, polled: object = None) -> Iterator[None]:
        """Enter this around a blocking call that may be made on the thread of a loop."""
        if loop := asyncio._get_running_loop():
            thread, task = threading.get_ident(), asyncio.current_task()
            own = Blocker(loop, thread, task, {task or loop}, time.monotonic(), polled)
            self._blocked.append(own)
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
        found = []
        for each in self._blocked[:]:
            if each.polled:
                held = self._held([each.polled], each.task, counts_timed=False)
                found.append(each._replace(awaited=held, since=-math.inf))
            # Between the chunks of a blocking stream, a task can await or run other code.
            elif asyncio.current_task(each.loop) is each.task:
                found.append(each if is_waiting(each.thread) else each._replace(since=math.inf))
        for loop, since in list(self._unanswered.items()):
            thread, task = getattr(loop, "_thread_id", 0), asyncio.current_task(loop)
            if since + _SILENT_SECONDS < time.monotonic() and self._is_own(root, task):
                # A wrong guess is harmless if there is no other task to overtake.
                is_alone = task in root.activity.tasks and root.activity.has_one_task()
                if (members := awaited_by(thread, is_alone)) is not None:
                    held = self._held(members, task, is_alone) if members else {task}
                    found.append(Blocker(loop, thread, task, held, -math.inf))
                elif is_waiting(thread):
                    found.append(Blocker(loop, thread, task, set(), -math.inf))
        return found

    def seconds_until_unwinding(self, root: Scope, loop: Loop | None) -> float:
        """This is finite if the run blocks that loop, and has no call, thread or timer to lose."""
        activity, own = root.activity, [each for each in self._blocked[:] if each.loop is loop]
        if not own or len(self.callers) != 1 or activity.jobs or activity.has_timers():
            return math.inf
        if root.framework or activity.active_for() or not root.waiters:
            return math.inf
        if any(each.is_alive() for each in activity.started) or any(map(_is_needed, root.running)):
            return math.inf
        (caller,) = self.callers.values()
        is_sleep = caller.operation.kind == pb.ENTRY_KIND_SLEEP
        return own[-1].since + _SHORT_SLEEP_SECONDS - time.monotonic() if is_sleep else 0

    def holding(self, loop: Loop, root: Scope) -> list[tuple[Scope, str]]:
        """Returns the scope and key of each wait for which the run blocks this loop."""
        self.watch(root)
        blockers = [each for each in self.blockers(root) if each.loop is loop]
        return [
            (waiter.scope, caller.operation.key)
            for waiter, caller in self.callers.items()
            if any(each.waits_for(caller) for each in blockers)
        ]

    def _held(self, members: list[Any], task: object, counts_timed: bool) -> set[object]:
        """Returns the callers that these wait for, unless one of them may end by itself.

        If they only wait for locks and the like, it returns the task, for all that it has started.
        """
        if any(_is_unfinished(each) and not hasattr(each, "_caxton_runner") for each in members):
            return set()
        callers, seen = {waiter.thread for waiter in self.callers}, set[threading.Thread]()
        while members:
            for thread in set(_threads_of(members.pop())) - seen:
                seen.add(thread)
                if thread.ident not in callers:
                    if (further := awaited_by(thread.ident or 0, counts_timed)) is None:
                        return set()
                    members += further
        return {each for each in seen if each.ident in callers} or ({task} if seen else set())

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
        needed = {waiter: each for waiter, each in self.callers.items() if blocker.waits_for(each)}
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
            detours = scope.activity.detours
            if own[first].ready and not (detours and detours.awaits_thread_timeout()):
                scope.queue.take_early(own[first])
                first.is_early = True
                first.wake()
        else:
            for operation in own.values():
                scope.queue.admit_early(operation)


def _is_needed(call: Operation) -> bool:
    """An abandoned step records nothing, but cannot end while its loop is blocked."""
    if call.kind == pb.ENTRY_KIND_STEP and call.abandoned:
        return bool(call.inner and call.inner.running)
    return bool(call.inner or call.racing) or not call.is_idle(False)


def _is_unfinished(member: object) -> bool:
    # The engine replaces `done` on some futures, to record polls.
    return isinstance(member, Future) and not Future.done(member)


def _threads_of(member: Any) -> list[threading.Thread]:
    """A job that has not begun waits for any thread of its pool."""
    if _is_unfinished(member) and hasattr(member, "_caxton_runner"):
        return list(member._caxton_runner or member._caxton_pool_threads)
    return [member] if isinstance(member, threading.Thread) else []
