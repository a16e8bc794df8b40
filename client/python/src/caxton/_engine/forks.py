"""Lets a process that a handler forks record steps and effects.

Only the forking thread exists in the child, so nothing that the parent had in progress ends there.
"""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable
from functools import cache
from typing import TYPE_CHECKING

from caxton._engine.divergence import DivergenceGuard
from caxton._engine.fork_failure import ForkFailure
from caxton._engine.gridlock import gridlock
from caxton._engine.history import History
from caxton._engine.order import DeliveryQueue, Stall
from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation, Scope, current_scope
from caxton._engine.spawns import watch_spawns
from caxton._engine.suspension import Host, Pin
from caxton._engine.thread_hooks import leave_handler, starter
from caxton._protocol import Message
from caxton._runtime import Promise, start_io, worker_loop
from caxton.errors import FinalFailure, HandlerExit, LeaseLost

if TYPE_CHECKING:
    from caxton._engine.invocation import Invocation

_ENDED = "the handler or step that forked it has ended. If runs share this pool, give each its own"
_WAITED = "only the handler's own process can wait durably. Move the wait out of the job"


class _ArrivalQueue(DeliveryQueue[Operation]):
    """A pool distributes its jobs differently in each pass, so no order is recorded or replayed."""

    def __init__(self, prefix: str, check: Callable[[Scope], None]) -> None:
        super().__init__(History(""), prefix)
        self._check = check

    def add(self, ticket: Operation, expected: bool) -> None:
        self._check(ticket.scope)
        super().add(ticket, False)

    def settle(self, ticket: Operation, number: int) -> None:
        self._history.complete_through(number)
        super().settle(ticket, number)


class _ChildScope(Scope):
    def __init__(self, scheduler: _ChildScheduler, inherited: Scope) -> None:
        super().__init__(inherited.history, scheduler.advance, inherited.owner)
        self.keys, self.said, self._ended = inherited.keys, inherited.said, scheduler.ended
        self.queue = _ArrivalQueue(self.prefix, scheduler.check_parent)
        inherited.closed = True

    def exit(self) -> RuntimeError:  # type: ignore[override]
        """HandlerExit would end a pool's process, and the pool would wait for its job forever."""
        return RuntimeError(f"a forked process cannot continue the run: {self._ended.error}")


class _ChildScheduler(Scheduler):
    can_wait = False

    def __init__(self, live: Invocation, keyed: Scope, failure: ForkFailure | None) -> None:
        super().__init__(live.journal, live.history, Host())
        self.root = _ChildScope(self, live.root)
        self.keyed = _ChildScope(self, keyed) if keyed.owner else self.root
        self._failure = failure

    def learn(self, entry: Message) -> None:
        # The missing numbers belong to other processes.
        self._history.complete_through(entry.outcome)
        super().learn(entry)

    def check_parent(self, scope: Scope) -> None:
        if self._journal.has_parent_ended():
            raise self.exit(LeaseLost(_ENDED, "LEASE_LOST"), scope)

    def exit(self, error: BaseException, scope: Scope) -> HandlerExit:
        if not scope.closed:
            self.close(error)
        return scope.exit()

    def fail(self, error: BaseException) -> None:
        self.close(error)

    def close(self, error: BaseException | None = None) -> None:
        if error and self._failure:
            self._failure.set(error)
        with self.lock:
            super().close(error)
            self.keyed.close()

    def send_started(self) -> None:
        """Waits for the write, because a pool may end this process as soon as the job returns."""
        self.advance()
        if written := self.exchange.written:
            over = threading.Event()
            written.on_done(over.set)
            self.closed.on_done(over.set)
            over.wait()
            if not written.done:
                raise self.root.exit()

    def _communicate(self, stalls: set[Stall], is_stuck: bool) -> None:
        if self.exchange.is_waiting():
            # The cluster keeps one list of waits for each run, which belongs to the parent.
            self.close(FinalFailure(_WAITED))
        elif self.exchange.has_items():
            start_io(self._send(self.exchange.take(False, None), Pin.NOTHING))
        elif self.exchange.stall:
            self._wake_in(self.exchange.stall[1] - time.monotonic())


def _forking_scope(live: Invocation) -> Scope:
    """Returns the scope whose code forks, also on a thread that it has started."""
    context = None if current_scope.get() else starter()
    return (context and context.get(current_scope)) or live.scope()


def _continue_run(live: Invocation) -> None:
    forking, error = _forking_scope(live), live.ended.error
    is_over = forking.closed or forking.returned or (live.ended.done and not forking.owner)
    # A process that replaces another in a pool needs the same keys.
    keyed = forking if hasattr(threading.current_thread(), "_caxton_refills") else live.scope()
    live.journal.held = Promise()
    live.journal.held.set(None)
    failure = None if is_over else forking.fork_failure
    live.scheduler = scheduler = _ChildScheduler(live, keyed, failure)
    live.lock, live.root, live.ended = scheduler.lock, scheduler.root, scheduler.ended
    live.divergence = DivergenceGuard(scheduler, live.grant.task_id)
    live.output.continue_in_child(live.lock)
    live.loop = live.observer = live.node_timeouts = live.guarded_state = None
    worker_loop.set(None)
    live.inside(scheduler.keyed)
    if is_over:
        scheduler.close(error or LeaseLost(_ENDED, "LEASE_LOST"))


@cache
def watch_forks(calling_invocation: Callable[[], Invocation | None]) -> None:
    def before() -> None:
        if live := calling_invocation():
            live.agent.share_expiry()
            live.journal.share()
            vars(_forking_scope(live)).setdefault("fork_failure", ForkFailure())

    def in_child() -> None:
        gridlock.reset()
        if live := calling_invocation():
            _continue_run(live)
        leave_handler()

    def is_in_handler() -> bool:
        return (live := calling_invocation()) is not None and not _forking_scope(live).owner

    watch_spawns(is_in_handler)
    if hasattr(os, "register_at_fork"):
        os.register_at_fork(before=before, after_in_child=in_child)
