"""After each event of an invocation, delivers what it can and decides what to tell the cluster."""

import asyncio
import math
import threading
import time

from caxton._engine import markers, stuck_steps, suspension
from caxton._engine.blocked_loops import CHECK_SECONDS, BlockedLoops
from caxton._engine.exchange import Exchange
from caxton._engine.gridlock import POLL_SECONDS, gridlock
from caxton._engine.history import History, is_settled
from caxton._engine.journal import Journal
from caxton._engine.order import Stall
from caxton._engine.scope import Operation, Scope
from caxton._engine.suspension import Pin
from caxton._protocol import Message, pb
from caxton._runtime import Promise, io_loop, is_blocking, post, start_io
from caxton.errors import HandlerExit, LeaseLost, RetryAfter, UnreadablePayload

LOCAL_KINDS = (pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_STEP, pb.ENTRY_KIND_VALUE)
_REOPENED_KINDS = (pb.ENTRY_KIND_QUESTION, pb.ENTRY_KIND_SIGNAL)
# A message handler and a stopping worker have no stream on which the cluster reports changes.
_UNNOTIFIED_SECONDS = 0.2
_ROOM_SECONDS = 0.5


class Suspended(Exception):
    """The run waits, and its handler does not stay in the worker."""


class Scheduler:
    """Any thread may call it. It never runs user code."""

    # Whether this process may wait for outcomes that the cluster records.
    can_wait = True

    def __init__(self, journal: Journal, history: History, host: suspension.Host) -> None:
        self.lock = threading.RLock()
        self.root = Scope(history, self.advance)
        self.exchange = Exchange(journal, history, self.lock, self.learn)
        # The operations whose outcomes have not been delivered.
        self.operations: dict[str, Operation] = {}
        self.blocked_loops = BlockedLoops(self.operations)
        # Fails with the exception that ends the attempt.
        self.ended: Promise[None] = Promise()
        self.closed: Promise[None] = Promise()
        # If given, it is set when no step or effect is running or about to begin.
        self.drained: Promise[None] | None = None
        # The writes that need the grant, and those among them that may return an outcome.
        self.holds = self.writes = 0
        # The reason and the end of each wait that only the worker knows.
        self.pauses: list[tuple[str, float]] = []
        self._journal, self._history, self._host = journal, history, host
        self._unsettled: set[Scope] = set()
        self._parked = False
        self._idle_since = self._asked = 0.0
        self._alarm = math.inf

    def learn(self, entry: Message) -> None:
        self._history.learn(entry)
        operation = self.operations.get(entry.key)
        if operation and is_settled(entry):
            self.settle(operation, entry)

    def settle(self, operation: Operation, entry: Message) -> None:
        """Gives the operation its place. A step or effect reports itself when it is ready."""
        try:
            self._journal.agent.references.envelopes.require_entry(entry)
        except UnreadablePayload as error:
            return self.fail(error)
        if operation.earlier:
            return
        queue = operation.scope.queue
        if operation.kind in _REOPENED_KINDS and self.exchange.is_queued(entry.key):
            return  # It may be about to be asked again with other terms, or to be unread.
        queue.settle(operation, self._history.number(entry))
        self._unsettled.add(operation.scope)
        if operation.kind not in LOCAL_KINDS and not operation.ended.done:
            operation.ended.set(None)
            if self._journal.agent.references.is_reference(entry.result):
                start_io(self._load(operation, entry.result))
            else:
                operation.data, operation.ready = entry.result, True

    async def _load(self, operation: Operation, reference: bytes) -> None:
        try:
            operation.data = await self._journal.agent.references.load(reference)
        except Exception as error:
            operation.data = error
            if isinstance(error, UnreadablePayload):
                self.fail(error)
        operation.ready = True
        self.advance(operation.scope)

    def exit(self, error: BaseException, scope: Scope) -> HandlerExit:
        """Ends the attempt, and returns the exception that unwinds the scope's code."""
        with self.lock:
            exit = scope.exit()
            if not scope.closed:
                self.fail(error)
                scope.wake_all()
        return exit

    def fail(self, error: BaseException) -> None:
        """Ends the attempt. The steps and effects that are running finish and record first."""
        with self.lock:
            self.ended.fail(error)
            # The next worker continues the races, so their steps get the grace period too.
            for operation in self.root.running if self._host.stops_at() < math.inf else ():
                operation.racing = False
            self.root.wake_all()
            self.advance()

    def close(self, error: BaseException | None = None) -> None:
        with self.lock:
            if error:
                self.ended.fail(error)
            self.root.close()
            if self.can_wait:
                self._journal.end_for_forks()
            if not self._journal.held.done:
                self._journal.held.fail(LeaseLost("the run is suspended", "LEASE_LOST"))
            self.operations.clear()
            self._unsettled.clear()
            self.closed.set(None)

    def detach(self) -> None:
        self._host = suspension.Host()
        self.root.activity.detach()
        self.exchange.learn = self._history.learn

    def hold(self, writes: int) -> None:
        with self.lock:
            self.holds += 1
            self.writes += writes
            if not self._journal.held.done:
                self.advance()

    def release(self, writes: int, advance: bool = True) -> None:
        with self.lock:
            self.holds -= 1
            self.writes -= writes
            if advance:
                self.advance()

    def send_started(self) -> None:
        """A task's writes are sent when it next waits, but a thread may never wait."""
        if is_blocking():
            self.advance()

    def notified(self) -> None:
        with self.lock:
            self.exchange.stale |= self.exchange.is_waiting() or self.exchange.in_flight
            self.advance()

    async def resumed(self, outcomes: Message) -> None:
        await self.exchange.receive(outcomes)
        with self.lock:
            self._parked, self.exchange.stall = False, None
            self._journal.held_since = time.monotonic()
            self._journal.held.set(None)
            self.notified()

    def advance(self, changed: Scope | None = None) -> None:
        with self.lock:
            if self.root.closed:
                return
            if changed:
                self._unsettled.add(changed)
            if not self.writes:
                # The missing numbers belong to outcomes that have been replaced.
                self._history.complete_through(self.exchange.through)
            scopes = {scope: self._deliver(scope) for scope in list(self._unsettled)}
            stalls = set(scopes.values()) - {Stall.IDLE}
            if self.drained and not (stalls or self.root.running) and self.root.is_idle(False):
                self.drained.set(None)
            is_stuck = self._pass_blocked_loops(scopes, bool(stalls))
            if not self.exchange.in_flight:
                self._communicate(stalls, is_stuck)

    def _pass_blocked_loops(self, scopes: dict[Scope, Stall], is_stalled: bool) -> bool:
        """Returns whether the code blocks a loop, and nothing else holds up a delivery."""
        blocked = self.blocked_loops
        # A framework's threads also wait for their writes outside of operations.
        has_threads = blocked.callers or self.root.framework
        is_held_up = has_threads and (is_stalled or self.exchange.has_items())
        if is_held_up and self.root.activity.tasks:
            blocked.watch(self.root)
            self._wake_in(CHECK_SECONDS)
        if not (blockers := blocked.blockers(self.root)):
            return False
        loops = [each.loop for each in blockers]
        stalled = {scope: stall for scope, stall in scopes.items() if stall is not Stall.IDLE}
        stuck = [
            s for s, stall in stalled.items() if blocked.is_stuck(s, stall, loops, self.writes)
        ]
        for scope in () if self.ended.done else stuck:
            blocked.release_caller(scope, blockers)
        return len(stuck) == len(stalled)

    def _deliver(self, scope: Scope) -> Stall:
        queue = scope.queue
        while not scope.closed and not (self.ended.done and scope is self.root):
            if seconds := scope.activity.active_for():
                if not queue.is_empty() or scope.waiters:
                    self._wake_in(seconds)
                elif seconds < math.inf:
                    break
                return Stall.LOADING
            position = queue.position
            if scope.ticks and scope.ticks.replay_next(position):
                continue
            operation = queue.next(scope.outside_wait)
            while queue.new_steps:
                start_io(stuck_steps.limit_insertion(self, queue.new_steps.pop()))
            if operation is Stall.IDLE:
                break
            if operation is Stall.BEHIND:
                self._wait_for_branch(scope)
            elif operation is Stall.EARLY:
                self._wake_in(POLL_SECONDS)
            if isinstance(operation, Stall):
                return operation
            if scope.ticks:
                scope.ticks.record(position)
            if (jobs := scope.activity.job_threads) and not operation.is_timeout:
                # This outcome overtakes a job that has not finished with its own.
                scope.activity.depends_on_timing |= any(list(jobs.values()))
            self._idle_since, operation.delivered = 0, True
            if self.operations.get(operation.key) is operation:
                del self.operations[operation.key]
            if operation.abandoned and operation.kind == pb.ENTRY_KIND_SIGNAL:
                self.exchange.queue(pb.RunItem(key=operation.key, unread=True))
            for callback in operation.on_delivery:
                callback()
            for waiter in operation.waiters:
                waiter.wake()
            scope.overlapped = bool(scope.waiters)
        if scope.closed and not self._journal.older_cluster:
            self._return_signals(scope)
        self._unsettled.discard(scope)
        gridlock.leave(queue.number)
        return Stall.IDLE

    def _return_signals(self, scope: Scope) -> None:
        """A step or effect that has ended delivers nothing, even to its cancelled waits."""
        for each in scope.queue.open:
            has_signal = each.kind == pb.ENTRY_KIND_SIGNAL and each.abandoned and each.number
            # A later try may have begun the same wait.
            if has_signal and self.operations.get(each.key) is each:
                del self.operations[each.key]
                self.exchange.queue(pb.RunItem(key=each.key, unread=True))

    def _wait_for_branch(self, scope: Scope) -> None:
        self._wake_in(min(POLL_SECONDS, scope.queue.deadline - time.monotonic()))
        may_yield = scope is self.root and not scope.framework and not scope.returned
        if may_yield and (delay := scope.queue.yield_for()):
            problem = "replays take turns at a shared limiter"
            self.ended.fail(RetryAfter(delay, problem, charged=False))
            scope.wake_all()

    def _communicate(self, stalls: set[Stall], is_stuck: bool) -> None:
        exchange, failed = self.exchange, self.ended.done
        # The queue must not be created before the history has been loaded.
        if self.operations and not failed and (marker := self.root.queue.marker):
            if Stall.CHANGED in stalls:
                self.ended.fail(again := RetryAfter(0, f"'{marker}' is new", charged=False))
                exchange.discard()
                markers.record_passed(exchange, marker, self._history.seen + 1)
                return self.fail(again)
            if Stall.GAP not in stalls:
                return  # What the handler starts meanwhile may follow from another order.
        has_items, waiting = exchange.has_items(), exchange.is_waiting()
        withdraws = exchange.withdrawn and not (failed or self.root.returned)
        asks = withdraws or (Stall.GAP in stalls and not self.writes)
        if self._parked:
            if self.holds or has_items or asks or failed or (exchange.stale and not stalls):
                self._host.wanted()
            return
        if failed and not has_items and not self.holds and not stalls:
            if not self.root.framework and all(each.is_idle(True) for each in self.root.running):
                return self.close()
        elif not (has_items or asks or waiting or self.pauses or exchange.stall):
            return
        if exchange.stall:
            self._wake_in(exchange.stall[1] - time.monotonic())
        can_delay = not is_stuck and (not exchange.urgent or exchange.urgent.done)
        if has_items and can_delay and self.root.activity.active_for() == math.inf:
            return  # The handler may start more in this turn.
        suspend, pin = (None, Pin.NOTHING) if stalls or failed or self.holds else self._terms()
        if (
            waiting
            and not suspend
            and (self._journal.older_cluster or not self._host.is_notified())
        ):
            exchange.stale |= time.monotonic() >= self._asked + _UNNOTIFIED_SECONDS
            self._wake_in(_UNNOTIFIED_SECONDS)
        listed = (is_stuck or not stalls) and (waiting or bool(suspend))
        if has_items or asks or suspend or (listed and exchange.stale):
            self._asked = time.monotonic()
            start_io(self._send(exchange.take(listed, suspend, is_stuck), pin))

    def _terms(self) -> tuple[Message | None, Pin]:
        root, stall = self.root, self.exchange.stall
        pauses = [*self.pauses, stall] if stall else self.pauses
        finished = root.returned and not stall and not root.running
        if finished or not (pauses or self.exchange.is_waiting()):
            return None, Pin.NOTHING
        left = self.blocked_loops.seconds_until_unwinding(root, self._host.shared_loop())
        if left < math.inf and not self.pauses:
            if left > 0:
                self._wake_in(left)
                return None, Pin.NOTHING
            # Only unwinding lets the other handlers on that loop run.
            return suspension.terms(root, 0, Pin.NOTHING, pauses), Pin.NOTHING
        if not root.is_idle(bool(stall)):
            return None, Pin.NOTHING
        size = None if self._journal.older_cluster else self._host.cache_size()
        pin = suspension.pin_of(root, bool(self.pauses))
        if pin is Pin.CALL and size is not None and not self._host.has_room_for_call():
            self._wake_in(_ROOM_SECONDS)
            return None, pin
        if pin is not Pin.NOTHING and size is None:
            self._idle_since = self._idle_since or time.monotonic()
            end = self._idle_since + suspension.linger_seconds(root, self.exchange.awaited())
            if (left := end - time.monotonic()) > 0:
                self._wake_in(left)
                return None, Pin.NOTHING
        terms = suspension.terms(root, size, pin, pauses)
        terms.prompt = terms.cached and self._host.expects_slot()
        return terms, pin

    async def _send(self, items: list[Message], pin: Pin) -> None:
        cached = items[0].awaits.suspend.cached
        try:
            suspended = await self.exchange.send(items)
        except Exception as error:
            self._journal.held.set(None)
            return self.close(error)
        with self.lock:
            self.exchange.in_flight, self._parked = False, suspended
            if not suspended:
                self._journal.held.set(None)
            elif cached:
                self._host.parked(pin)
            else:
                return self.close(Suspended())
            self.advance()

    def _wake_in(self, seconds: float) -> None:
        if (at := time.monotonic() + seconds) < self._alarm:
            self._alarm = at
            post(io_loop(), lambda: asyncio.get_running_loop().call_later(seconds, self._ring, at))

    def _ring(self, at: float) -> None:
        with self.lock:
            if self._alarm == at:
                self._alarm = math.inf
                self.advance()
