"""Lets a process that a handler forks record steps and effects.

Only the forking thread exists in the child, so nothing that the parent had in progress ends there.
"""

from __future__ import annotations

import os
from collections.abc import Callable
from functools import cache
from typing import TYPE_CHECKING

from caxton._engine.divergence import DivergenceGuard
from caxton._engine.gridlock import gridlock
from caxton._engine.history import History
from caxton._engine.order import DeliveryQueue, Stall
from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation, Scope, current_scope
from caxton._engine.suspension import Host, Pin
from caxton._engine.thread_hooks import leave_handler
from caxton._protocol import Message
from caxton._runtime import Promise
from caxton.errors import FinalFailure

if TYPE_CHECKING:
    from caxton._engine.invocation import Invocation


class _ArrivalQueue(DeliveryQueue[Operation]):
    """A pool distributes its jobs differently in each pass, so no order is recorded or replayed."""

    def add(self, ticket: Operation, expected: bool) -> None:
        super().add(ticket, False)

    def settle(self, ticket: Operation, number: int) -> None:
        self._history.complete_through(number)
        super().settle(ticket, number)


class _ChildScope(Scope):
    def __init__(self, scheduler: Scheduler, inherited: Scope) -> None:
        super().__init__(inherited.history, scheduler.advance, inherited.owner)
        self.keys, self.said, self._ended = inherited.keys, inherited.said, scheduler.ended
        self.queue = _ArrivalQueue(History(""), self.prefix)
        inherited.closed = True

    def exit(self) -> RuntimeError:  # type: ignore[override]
        """HandlerExit would end a pool's process, and the pool would wait for its job forever."""
        return RuntimeError(f"a forked process cannot continue the run: {self._ended.error}")


class _ChildScheduler(Scheduler):
    def __init__(self, live: Invocation) -> None:
        super().__init__(live.journal, live.history, Host())
        forking = live.scope()
        self.root = _ChildScope(self, live.root)
        self.forking = _ChildScope(self, forking) if forking.owner else self.root

    def learn(self, entry: Message) -> None:
        # The missing numbers belong to other processes.
        self._history.complete_through(entry.outcome)
        super().learn(entry)

    def fail(self, error: BaseException) -> None:
        self.close(error)

    def close(self, error: BaseException | None = None) -> None:
        with self.lock:
            super().close(error)
            self.forking.close()

    def _terms(self) -> tuple[None, Pin]:
        return None, Pin.NOTHING

    def _communicate(self, stalls: set[Stall]) -> None:
        # The cluster keeps one list of waits for each run, which belongs to the parent.
        if self.exchange.is_waiting():
            return self.close(FinalFailure("only the handler's own process can wait durably"))
        super()._communicate(stalls)


def _continue_run(live: Invocation) -> None:
    live.journal.held = Promise()
    live.journal.held.set(None)
    live.scheduler = scheduler = _ChildScheduler(live)
    current_scope.set(scheduler.forking)
    live.lock, live.root, live.ended = scheduler.lock, scheduler.root, scheduler.ended
    live.divergence = DivergenceGuard(scheduler, live.grant.task_id)
    live.output.continue_in_child(live.lock)
    live.observer = live.node_timeouts = live.guarded_state = None


@cache
def watch_forks(calling_invocation: Callable[[], Invocation | None]) -> None:
    def before() -> None:
        if live := calling_invocation():
            live.agent.share_expiry()

    def in_child() -> None:
        if (live := calling_invocation()) and not live.ended.done and not live.scope().closed:
            _continue_run(live)
        leave_handler()
        gridlock.reset()

    if hasattr(os, "register_at_fork"):
        os.register_at_fork(before=before, after_in_child=in_child)
