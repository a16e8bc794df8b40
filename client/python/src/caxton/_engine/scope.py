"""The tree of operations that are in progress in one invocation of a handler."""

from __future__ import annotations

import asyncio
import math
import threading
import time
from collections.abc import Awaitable, Callable, Sequence
from contextvars import ContextVar
from typing import Any, Protocol

from caxton._engine.activity import Activity
from caxton._engine.call_sites import branch_site
from caxton._engine.executor_jobs import waiting_for_turn
from caxton._engine.fork_failure import ForkFailure
from caxton._engine.history import History
from caxton._engine.keys import KeySpace
from caxton._engine.order import DeliveryQueue, Ticket
from caxton._engine.ticks import Ticks
from caxton._protocol import pb
from caxton._runtime import Job, Promise, is_blocking
from caxton._runtime.lazy import lazy
from caxton.charge import Charge
from caxton.errors import HandlerExit, OperationFailed

_LOCK_SECONDS_MAX = 60

current_scope: ContextVar[Scope | None] = ContextVar("caxton_scope", default=None)


class Framework(Protocol):
    """Code that records its own progress, and would repeat calls if it were unwound."""

    def is_working(self) -> bool:
        """Whether any of it does more than wait for the cluster."""

    def check_caller(self) -> None:
        """Raises if the calling code must begin no operation."""

    def check(self, operation: Operation) -> None:
        """Raises FinalFailure if this effect or child must not begin."""

    def failed(self, error: OperationFailed) -> None:
        """Notes the exception that the code gets for a recorded failure."""

    def began(self, key: str) -> None:
        """Notes an operation that is outside any step or effect."""

    def of_other_tasks(self) -> set[str]:
        """Returns the keys of the records that tasks beside the calling one have made."""

    def has_unreached(self, ignored: set[str]) -> bool:
        """Whether its own records show that the calling code once got further."""

    def unseen_failure(self) -> int:
        """The outcome number of a failure to which the calling code cannot be reacting, or 0."""


class Scope(KeySpace):
    """The handler itself, or one try of a step or effect, whose key prefixes nested keys."""

    # The scope's code has returned, so stray tasks must start nothing more.
    returned = False
    closed = False
    # Its code returned a result in time.
    succeeded = False
    # The attempt ended inside this scope, so what its code returns is not its outcome.
    incomplete = False
    # Whether another branch was waiting at the last delivery.
    overlapped = False
    # When a wait for the cluster last ended inside it.
    waited_until = 0.0
    # The first half of a surrogate pair, with which the last streamed text ended.
    half_said = ""
    ticks: Ticks | None = None
    fork_failure: ForkFailure | None = None
    framework: Framework | None = None
    # Gives an operation the key under which an earlier call of this code made it.
    key_of: Callable[[str, int, tuple[Any, ...]], str] | None = None

    def __init__(
        self, history: History, on_quiet: Callable[[Scope], None], owner: Operation | None = None
    ) -> None:
        super().__init__(owner.key + "/" if owner else "")
        self.history = history
        self.owner = owner
        if owner:
            self.key_of = owner.scope.key_of
        self.activity = Activity(lambda: on_quiet(self))
        # The steps, effects and values that have no outcome yet.
        self.running: set[Operation] = set()
        self.waiters: set[Waiter] = set()

    @lazy
    def queue(self) -> DeliveryQueue[Operation]:
        return DeliveryQueue(self.history, self.prefix)

    def exit(self) -> HandlerExit:
        self.incomplete = True
        return HandlerExit("Caxton is ending this call of the handler; do not catch this")

    def outside_wait(self) -> float:
        """How long something other than an outcome may hold up a branch; 0 if nothing can."""
        if self.returned:
            return 0
        if self.activity.has_timers():
            return math.inf
        futures: set[object] = {waiter.future for waiter in self.waiters}
        longest = math.inf if self.activity.polls and not self.owner else _LOCK_SECONDS_MAX
        return longest if self.owner or self.activity.may_advance(futures) else 0

    def is_idle(self, writes_stalled: bool) -> bool:
        """Whether its code, and all code inside it, only waits for the cluster."""
        return (
            bool(self.waiters)
            and all(operation.is_idle(writes_stalled) for operation in self.running)
            and not self.activity.active_for()
            and not (self.framework and self.framework.is_working())
        )

    def may_be_ahead(self) -> bool:
        """Threads take a lock in any order, so one of them can be ahead without any divergence."""
        if self.queue.lost_timeout and asyncio._get_running_loop():
            return False
        joins_them = threading.get_ident() == self.activity.first_thread
        return self.activity.has_threads() and not (joins_them and self.queue.reordered)

    def branch(self) -> int:
        """Identifies the code that started the calling task or thread. It is 0 for the scope."""
        return branch_site.get() or int(current_scope.get() is not self)

    def has_joined_threads(self) -> bool:
        """Whether the calling thread has begun the only operation, after those of its threads."""
        alone = self.activity.has_threads() and len(self.queue.open) == 1
        own = threading.get_ident() == self.activity.first_thread
        return alone and own and not self.activity.has_unfinished_threads()

    def is_stopped(self) -> bool:
        return self.owner is not None and self.owner.stopped.done

    def note_wait(self) -> None:
        self.waited_until = time.monotonic()
        if self.owner:
            self.owner.scope.note_wait()

    def wake_all(self) -> None:
        for waiter in list(self.waiters):
            waiter.wake()

    def close(self) -> None:
        self.closed = True
        for operation in list(self.running):
            operation.stopped.set(None)
            if operation.inner:
                operation.inner.close()
        self.activity.close()
        self.wake_all()


class Operation(Ticket):
    # The try that is running, and an effect's EffectCall for it.
    inner: Scope | None = None
    call: object = None
    # The task or thread that performs it, unless its caller does.
    job: Job[None] | None = None
    is_writing = False
    # Its tries have a timeout.
    is_timed = False
    # Makes a framework's notes durable before the call.
    save_notes: Callable[[], Awaitable[None]] | None = None
    # The write of a fact that a replay needs once it skips this operation's code.
    note: Promise[None] | None = None
    # The same operation in a framework's earlier round, if that had not finished.
    earlier: Operation | None = None
    # A later round has taken over this wait.
    replaced = False
    # What it waits for between tries, if that may suspend the run.
    waiting_for: Promise[Any] | None = None
    # The write of the last wait or child that was started before it.
    after: Promise[None] | None = None
    on_delivery: tuple[Callable[[], None], ...] = ()
    # A step that entered a race. The run can end or suspend without its result.
    racing = False
    rounds = 1
    # What each try of an effect reserves.
    charges: Sequence[Charge] = ()
    # An effect that a person settles if its outcome is unknown.
    held = False
    # The undecided races in which it takes part.
    contests = 0
    # Its caller was cancelled, so nothing will read its outcome.
    abandoned = False
    delivered = False
    # The stored result, after any reference to an object store has been resolved.
    data: bytes | Exception = b""

    def __init__(self, scope: Scope, key: str, kind: int) -> None:
        super().__init__(key)
        self.scope = scope
        self.kind = kind
        self.waiters: list[Waiter] = []
        self.stopped: Promise[None] = Promise()
        # Set when it has an outcome, or will not get one in this invocation.
        self.ended: Promise[Any] = Promise()

    def note_caller(self) -> None:
        self.branch, self.thread = self.scope.branch(), threading.get_ident()

    def is_awaited(self) -> bool:
        return bool(self.waiters or self.contests)

    def abandon(self) -> None:
        """An effect that may have acted continues until its outcome is known."""
        self.abandoned, self.racing = True, False
        entry = self.scope.history.entries.get(self.key)
        if self.kind != pb.ENTRY_KIND_EFFECT or not entry or entry.state == pb.EFFECT_STATE_FAILED:
            self.stop()

    def stop(self) -> None:
        self.stopped.set(None)
        for nested in list(self.inner.running) if self.inner else ():
            nested.abandon()
        for nested in self.inner.queue.open - self.inner.running if self.inner else ():
            nested.release_threads()

    def release_threads(self) -> None:
        """The code of a stopped step must not wait for this, and a thread cannot be cancelled."""
        for waiter in self.waiters if self.scope.is_stopped() else ():
            if not waiter.future:
                waiter.wake()

    def is_idle(self, writes_stalled: bool) -> bool:
        if self.racing and not self.contests:
            return True
        if self.inner:
            return self.inner.is_idle(writes_stalled)
        if self.after and not self.after.done:
            return writes_stalled
        return bool(self.waiting_for and not self.waiting_for.done and not self.stopped.done)


class Waiter:
    """A task or thread of a scope's code that is inside an operation."""

    # It has got its outcome before that was delivered; see `blocked_loops`.
    is_early = False

    def __init__(self, scope: Scope) -> None:
        self.scope = scope
        self.future: asyncio.Future[None] | None = None
        if is_blocking():
            self.thread, self._gate = threading.get_ident(), threading.Lock()
            self._gate.acquire()
            scope.activity.block()
        else:
            self.future = asyncio.get_running_loop().create_future()
            scope.activity.enter()
        scope.waiters.add(self)

    def wake(self) -> None:
        if self in self.scope.waiters:
            self.scope.waiters.remove(self)
            if self.future:
                self.scope.activity.wake_task(self.future)
            else:
                self.scope.activity.wake_thread(self.thread)
                self._gate.release()

    async def wait(self) -> None:
        if self.future:
            await self.future
        else:
            if not self._gate.acquire(blocking=False):
                with waiting_for_turn():
                    self._gate.acquire()
            self.scope.activity.unblock()
