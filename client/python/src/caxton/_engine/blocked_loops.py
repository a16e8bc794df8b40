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
from contextlib import contextmanager
from typing import Any, NamedTuple

from caxton._engine.branches import Branch
from caxton._engine.order import Stall
from caxton._engine.scope import Operation, Scope, Waiter
from caxton._engine.thread_hooks import Joiners
from caxton._engine.thread_waits import (
    awaited_by,
    is_unfinished_future,
    is_waiting,
    loop_waits,
    threads_of,
    waits_for_all,
    without_duplicates,
)
from caxton._protocol import pb
from caxton._runtime import post

# A wait for a lock, event or queue may be unrelated to the task's threads, and then ends soon.
_SILENT_SECONDS, _LONE_TASK_SECONDS = 4, 0.25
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
    # It waits for threads, and not for an operation of its own.
    is_join: bool = False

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
        loops = {*list(self._unanswered), *list(loop_waits)}
        return [*found, *filter(None, (self._joining_task(root, loop) for loop in loops))]

    def _joining_task(self, root: Scope, loop: Any) -> Blocker | None:
        now, wait = time.monotonic(), loop_waits.get(loop)
        thread, task = getattr(loop, "_thread_id", 0), asyncio.current_task(loop)
        is_silent = self._unanswered.get(loop, now) + _SILENT_SECONDS < now
        if not (is_silent or wait) or not self._is_own(root, task):
            return None
        # A wrong guess is harmless if there is no other task to overtake.
        is_alone = task in root.activity.tasks and root.activity.has_one_task()
        if wait and is_alone:
            begun, timeout = wait
            is_silent |= begun + min(_LONE_TASK_SECONDS, (timeout or math.inf) / 4) < now
        held = set[object]()
        if members := awaited_by(thread, is_alone):
            members = without_duplicates(members)
            # If it needs every job, a working one cannot end the wait.
            needs_all = is_alone or waits_for_all(thread)
            groups = [[each] for each in members] if needs_all else [members]
            held.update(*(self._held(each, task, is_alone) for each in groups))
            if not is_silent:
                held.discard(task)
        elif members is not None:
            held.update([task] if is_silent else [])
        if held or (is_silent and (members is not None or is_waiting(thread))):
            return Blocker(loop, thread, task, held, -math.inf, is_join=True)
        return None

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
        if any(is_unfinished_future(e) and not hasattr(e, "_caxton_runner") for e in members):
            return set()
        callers, seen = {waiter.thread for waiter in self.callers}, set[threading.Thread]()
        while members:
            for thread in set(threads_of(members.pop())) - seen:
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
        first = min(settled, key=lambda waiter: own[waiter].number or 0, default=None)
        number = (first and own[first].number) or math.inf
        # In a replay, another of the threads may not have reached its earlier operation yet.
        missing = own and all(each.is_join for each in blockers) and scope.queue.missing()
        if missing and missing.origin.turn <= number and scope.queue.holds_deadline(missing):
            return
        if first:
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
