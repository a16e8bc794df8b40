"""One call of a handler, which can outlast several grants of its task."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import math
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterator
from contextvars import ContextVar, Token
from typing import Any, TypeVar

from caxton._engine.arguments import ArgumentGuard
from caxton._engine.call_sites import branch_site, call_site
from caxton._engine.completions import watch_completions
from caxton._engine.continuation import Continuation, UnreadSignals
from caxton._engine.divergence import ACTING_KINDS, DivergenceGuard
from caxton._engine.forks import watch_forks
from caxton._engine.history import History
from caxton._engine.journal import Agent, Journal
from caxton._engine.keys import KEY_CHARACTERS_MAX, KeySpace, escape, kind_name
from caxton._engine.loop_hooks import current_activity
from caxton._engine.node_timeouts import NodeTimeouts
from caxton._engine.output import OutputWriter
from caxton._engine.places import START, place
from caxton._engine.private_loops import watch_private_loops
from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation, Scope, Waiter, current_scope
from caxton._engine.stuck_steps import ended_or_stuck
from caxton._engine.suspension import Host
from caxton._engine.thread_hooks import starter, watch_threads
from caxton._engine.thread_keys import owner_mark, owning_call
from caxton._engine.wait_hooks import watch_waits
from caxton._engine.witnesses import Witness, note_action
from caxton._log import defer_records, log
from caxton._protocol import Message, pb
from caxton._runtime import Promise, start_io, worker_loop
from caxton.errors import FinalFailure, HandlerExit, LeaseLost

T = TypeVar("T")


current_invocation: ContextVar[Invocation | None] = ContextVar("caxton_run", default=None)


def calling_invocation() -> Invocation | None:
    """Returns the invocation whose code is running, also in a thread that it has started."""
    context = None if current_invocation.get() else starter()
    return context.get(current_invocation) if context else current_invocation.get()


def _holds_run_lock() -> bool:
    live = calling_invocation()
    return bool(live and live.lock._is_owned())  # type: ignore[attr-defined]


# The I/O loop takes that lock too.
defer_records(_holds_run_lock)


class _Entered(list[Token[Any]]):
    def __enter__(self) -> None:
        pass

    def __exit__(self, *_: object) -> None:
        for token in self:
            token.var.reset(token)


class Invocation:
    def __init__(self, agent: Agent, subject: Message, grant: Message, host: Host) -> None:
        watch_threads()
        watch_waits()
        watch_completions(calling_invocation)
        watch_forks(calling_invocation)
        watch_private_loops(calling_invocation)
        self.agent = agent
        self.grant = grant
        # The user's function, whose closure outlives this pass.
        self.handler: object = None
        # Where the async steps of a blocking handler run.
        self.loop: asyncio.AbstractEventLoop | None = None
        self.history = History(grant.run_id, grant.queue)
        self.journal = Journal(agent, subject, self.history)
        self.scheduler = scheduler = Scheduler(self.journal, self.history, host)
        self.lock, self.root, self.ended = scheduler.lock, scheduler.root, scheduler.ended
        self.output = OutputWriter(self._send_part, self._write_in_background, self.lock)
        # The fields of a Commit that completes the task.
        self.commit: Message | None = None
        self.continuation: Continuation | None = None
        self.may_continue = False
        self.pooled_agents: list[Promise[None]] = []
        self.unread_signals = UnreadSignals()
        # The last observed outcome when the handler first read each started operation's failure.
        self.failures_read: dict[str, int] = {}
        # For each failed tool, the model call that has yet to respond, or "" if none has begun.
        self.unread: dict[str, str] = {}
        self.agent_streams: tuple[Witness, ...] = ()
        self.running_agents: dict[int, Witness] = {}
        # The effects that record changes to the handler's data, and the calls around them.
        self.tool_keys: set[str] = set()
        # Set by a framework that resumes in the middle of the handler, to separate its parts.
        self.framework_keys: Callable[[], KeySpace | None] | None = None
        self.node_timeouts: NodeTimeouts | None = None
        # The failed effects that a framework has reacted to, which a redrive must not repeat.
        self.handled: set[str] = set()
        # The effects that wait for a budget, by their charges.
        self.budget_lines: dict[object, Promise[None]] = {}
        # The recorded values that complete an input, a signal or a child's result.
        self.defaults: dict[str, Operation] = {}
        # What the handler has reported of its task's charges.
        self.spent: list[Message] = []
        # Describes state that only the handler itself may change, and gives the error otherwise.
        self.guarded_state: tuple[Callable[[], str], str] | None = None
        self._host, self.longest_call = host, 0.0
        self.arguments = ArgumentGuard(self.history, grant.task_id)
        self.divergence = DivergenceGuard(scheduler, grant.task_id)
        self.observer = host.observer(self)

    async def load(self) -> None:
        summary, entries = await self.journal.read_all()
        for entry in entries:
            self.agent.references.envelopes.require_entry(entry)
        self.history.load(entries, summary.outcomes)
        if summary.parts and not self.journal.older_cluster:
            self.output.load(await self.journal.read_parts(summary.parts))

    async def around(self, handler: Callable[[], Awaitable[T]]) -> T:
        """Calls the handler. If the attempt has ended, raises the reason instead of its outcome."""
        try:
            self.agent.references.envelopes.require(self.grant.payload)
            if self.history.run_id:
                await self.load()
            with self.inside(self.root):
                return await handler()
        finally:
            self.scheduler.close()
            if error := self.ended.error:
                raise error from error.__cause__

    async def complete(self, handler: Callable[[], Awaitable[T]]) -> T:
        """Calls the handler's code, and returns with a grant when all its writes are durable."""
        self.root.activity.enter()
        has_failed = True
        try:
            self.check()
            result = await handler()
            await self._run_forgotten_tasks()
            if self.divergence.extended:
                self.divergence.check_extension("")
            self.divergence.check_omissions()
            if self.observer:
                self.observer.returned(result)
            if not self.ended.done:
                self.end_text(self.root)
                has_failed = False
            return result
        finally:
            await self.finish(self.root, has_failed)
            with self.lock:
                self.scheduler.holds += 1
                self.scheduler.advance()
            await self.journal.held.wait()
            if self.output.written:
                await self.output.written.wait_or(self.scheduler.closed)

    async def _run_forgotten_tasks(self) -> None:
        """Tasks that never competed with another branch were meant to run, although unawaited."""
        root = self.root
        for ended in self.pooled_agents:
            await self.until(root, ended)
        if any(map(_is_unstarted, list(root.activity.tasks))) and not root.overlapped:
            self.scheduler.drained = Promise()
            await self.until(root, self.scheduler.drained)
        with self.lock:
            left = [
                each.key
                for each in root.queue.open
                if "caxton-" not in each.key
                and any(waiter.future and not waiter.future.done() for waiter in each.waiters)
            ]
        if left and not self.ended.done:
            log.warning(
                "run %s returned while a task was waiting for '%s', so the rest of that task is "
                "not run. Await or cancel every task",
                self.grant.task_id,
                min(left),
            )

    async def finish(self, scope: Scope, has_failed: bool = False) -> None:
        """Waits for running steps and effects, because a replay might not reach them."""
        scope.returned = True
        self._check_forks(scope)
        if not scope.activity.watched and not scope.running:
            return
        with self.lock:
            running = list(scope.running)
            for operation in running:
                if operation.racing:
                    operation.abandon()
        # A stopping worker has its own limit.
        has_failed &= self._host.stops_at() == math.inf
        ends = [
            ended_or_stuck(self.scheduler, each, self.grant.task_id) if has_failed else each.ended
            for each in running
        ]
        for ended in ends:
            await self.until(scope, ended)
        if scope.activity.watched and (written := self.scheduler.exchange.written):
            await self.until(scope, written)

    async def until(self, scope: Scope, promise: Promise[Any]) -> None:
        """Lets the run suspend while the scope's code waits for this."""

        def wake(waiter: Waiter) -> None:
            with self.lock:
                waiter.wake()

        while True:
            with self.lock:
                if promise.done or scope.closed:
                    return
                waiter = Waiter(scope)
                promise.on_done(lambda waiter=waiter: wake(waiter))  # type: ignore[misc]
            await self.suspend_caller(scope, waiter)

    async def suspend_caller(self, scope: Scope, waiter: Waiter) -> None:
        if not waiter.future:
            self.scheduler.advance(scope)
        try:
            await waiter.wait()
        except asyncio.CancelledError:
            with self.lock:
                scope.waiters.discard(waiter)
            raise

    def inside(self, scope: Scope) -> _Entered:
        """Sets the whole context, because a thread that the handler starts inherits none."""
        entered = _Entered(
            (
                current_scope.set(scope),
                current_activity.set(scope.activity),
                place.set(START),
                branch_site.set(0),
            )
        )
        if current_invocation.get() is not self:
            entered += current_invocation.set(self), worker_loop.set(self.loop)
        return entered

    @contextlib.contextmanager
    def holding(self) -> Iterator[Promise[None]]:
        """Prevents a suspension or ends one. The promise is set when the run has a grant."""
        self.scheduler.hold(0)
        try:
            yield self.journal.held
        finally:
            self.scheduler.release(0)

    def _write_in_background(self, write: Callable[[], Coroutine[Any, Any, None]]) -> None:
        hold = contextlib.ExitStack()
        hold.enter_context(self.holding())
        start_io(write()).on_done(hold.close)

    async def _send_part(self, part: Message) -> None:
        try:
            await self.journal.report(pb.RunItem(part=part), None)
        except Exception as error:
            self.scheduler.fail(error)

    def say(self, text: str) -> None:
        scope = self.scope()
        if current_invocation.get() is not self or scope.succeeded:
            context = None if current_invocation.get() else starter()
            if context and context.get(current_invocation):
                return context.copy().run(self.say, text)
            # The listener of a shared connection speaks for the call that is in progress.
            with self.lock:
                calls = [each.inner for each in self.root.running if each.inner]
            if calls and not self.root.activity.has_calling_thread():
                scope = min(calls, key=lambda call: call.prefix)
        self.check(scope)
        if not scope.returned:
            text = scope.half_said + text
            scope.half_said = text[-1] if "\ud800" <= text[-1:] <= "\udbff" else ""
            units = text.removesuffix(scope.half_said).encode("utf-16", "surrogatepass")
            data = units.decode("utf-16", "surrogatepass").encode(errors="replace")
            self.output.say(scope if scope.owner else self.key_space(), data)

    def end_text(self, scope: Scope) -> None:
        if scope.half_said:
            self.output.say(scope, scope.half_said.encode(errors="replace"))
        self.output.finish(scope)

    def check_time_for(self, operation: Operation, held: bool = False) -> None:
        """Starts no call that the end of the grace period would cut off."""
        needed = math.inf if held else 1.5 * self.longest_call
        if not operation.scope.owner and self._host.stops_at() < time.monotonic() + needed:
            raise self.fail(LeaseLost("the worker is stopping", "LEASE_LOST"), operation.scope)

    def prepare(self, continuation: Continuation) -> None:
        """Returns the signals that the handler has not read to the buffer."""
        unread, doubtful = self.unread_signals.find()
        if doubtful:
            raise FinalFailure(
                f"'{doubtful[0]}' received a signal after its task had lost a race, so nothing "
                "read it. Cancel the losing tasks, or use run.any"
            )
        with self.lock:
            continuation.seen = max(self.root.queue.position, self.root.queue.last_signal)
            for key in unread:
                self.scheduler.exchange.queue(pb.RunItem(key=key, unread=True))

    def stop(self, why: str) -> None:
        self.scheduler.close(LeaseLost(why, "LEASE_LOST"))

    def detach(self) -> None:
        """Breaks the reference cycles of a finished handler, which frees its history at once."""
        self._host = Host()
        self.scheduler.detach()
        self.output.detach()

    def scope(self) -> Scope:
        scope = current_scope.get()
        return scope if scope and scope.history is self.history else self.root

    def key_space(self) -> KeySpace:
        scope = self.scope()
        return scope if scope.owner or not self.framework_keys else self.framework_keys() or scope

    def stop_if_expired(self) -> bool:
        """After a pause of the process, the handler may wake before the I/O loop does."""
        if expired := time.monotonic() >= self.agent.expires:
            if not self.ended.done:
                log.warning("run %s stops because the worker's lease has ended", self.grant.task_id)
            self.stop("the worker's lease has ended")
        return expired

    def check(self, scope: Scope | None = None) -> None:
        scope = scope or self.scope()
        self.stop_if_expired()
        self._check_forks(scope)
        if scope.closed or (self.ended.done and (scope.incomplete or not scope.owner)):
            raise scope.exit()

    def _check_forks(self, scope: Scope) -> None:
        """A step may use an outer scope's pool. An effect's result is always worth keeping."""
        forking = scope
        while not (error := forking.fork_failure and forking.fork_failure.get()):
            if not forking.owner or forking.owner.kind != pb.ENTRY_KIND_STEP:
                return
            forking = forking.owner.scope
        self.fail(error, scope)

    def fail(self, error: BaseException, scope: Scope | None = None) -> HandlerExit:
        """Ends the attempt, whatever the handler does with the returned exception."""
        return self.scheduler.exit(error, scope or self.scope())

    def begin(self, prefix: str, given: Any, kind: int, *arguments: Any) -> Operation:
        scope = self.scope()
        if self.root.framework:
            self.root.framework.check_caller()
        space = self.key_space() if self.framework_keys else scope
        key = space.prefix + escape(f"{prefix}{given}")
        with self.lock:
            recorded = self.history.entries.get(key)
            if not isinstance(given, str) or not 1 <= len(key) <= KEY_CHARACTERS_MAX:
                problem = f"must be a string of 1 to {KEY_CHARACTERS_MAX} characters"
            elif key in space.keys:
                problem = "is used twice in one run. In a loop, use run.scope(i) or add a number"
            elif recorded and recorded.kind != kind:
                problem = (
                    f"was recorded as {kind_name(recorded.kind)}, but the handler now uses it as "
                    f"{kind_name(kind)}. Give the newer operation another key"
                )
            else:
                if recorded:
                    self.divergence.check_owner(key)
                space.keys.add(key)
                if scope.key_of:
                    try:
                        key = scope.key_of(key, kind, arguments)
                    except FinalFailure as rejection:
                        raise self.fail(rejection) from None
                operation = self.open(scope, key, kind)
                operation.rounds = space.rounds
                if kind in ACTING_KINDS or self.history.has_acted_in(key):
                    note_action(self.agent_streams)
                try:
                    if kind in ACTING_KINDS and not scope.owner and not self.framework_keys:
                        self.arguments.note(operation, arguments)
                        self.divergence.began_call(operation)
                    elif kind in ACTING_KINDS and scope.framework:
                        scope.framework.check(operation)
                    elif kind == pb.ENTRY_KIND_QUESTION:
                        self.arguments.note_question(operation, arguments[0].question.permits)
                    if self.node_timeouts:
                        self.node_timeouts.began(operation)
                except FinalFailure as rejection:
                    raise self.fail(rejection) from None
                if scope.activity.detours:
                    scope.activity.detours.began(key)
                self._follow_ticks(operation)
                if self.observer:
                    self.observer.began(operation, arguments)
                return operation
        raise self.fail(FinalFailure(f"key '{key}' {problem}"))

    def _follow_ticks(self, operation: Operation) -> None:
        """A step has no entry until it ends, so only its timers can lead a replay back to it."""
        scope, exchange = operation.scope, self.scheduler.exchange
        if scope.ticks:
            scope.ticks.began(operation.key)
        while step := scope.owner:
            scope = step.scope
            if scope.ticks and scope.ticks.precede(step.key):
                scope.ticks.record(scope.queue.position)
                exchange.urgent = exchange.written

    def open(self, scope: Scope, key: str, kind: int) -> Operation:
        if scope.returned and not self.ended.done:
            if kind in ACTING_KINDS:
                log.warning(
                    "run %s did not start '%s', because the handler or step around it had already "
                    "returned or failed. If it returned, await every task whose work must be done",
                    self.grant.task_id,
                    key,
                )
            raise HandlerExit("the handler or step that started this operation has returned")
        self.check(scope)
        with self.lock:
            if scope.queue.ends:
                self.divergence.restore_ends(key)
            if key in scope.queue.overtaken:
                self.divergence.arrived_late(scope, key)
            if self.divergence.extended and not (scope.owner or scope.branch() or "caxton-" in key):
                self.divergence.check_extension(key)
            scope.activity.enter()
            earlier = self.scheduler.operations.get(key)
            operation = self.scheduler.operations[key] = Operation(scope, key, kind)
            if earlier in scope.running:
                operation.earlier = earlier
            elif earlier and not earlier.ended.done:
                earlier.replaced = True
                for waiter in earlier.waiters:
                    waiter.wake()
            self.history.reached.add(key)
            scope.queue.add(operation, expected=bool(scope.owner) or not self.framework_keys)
            if (started := branch_site.get()) or current_scope.get() is not scope:
                operation.origin.site = call_site()
                operation.origin.site_is_complete = bool(started)
                if call := owning_call(self.history):
                    operation.origin.owner = owner_mark(call.key)
            if outer := scope.owner and scope.owner.origin:
                operation.origin.outer_turn = outer.outer_turn or outer.turn
            elif scope.framework:
                operation.origin.outer_turn = scope.framework.unseen_failure()
                scope.framework.began(key)
            if scope.has_joined_threads():
                operation.origin.after_threads = True
            if scope.queue.passed and not scope.owner and "caxton-" not in key:
                self.divergence.check_winner(key)
            if scope.queue.ends:
                self.divergence.check_ends(operation)
            return operation

    def check_choice(self, operation: Operation) -> None:
        self.arguments.check(operation)
        self.divergence.check_call(operation)


def _is_unstarted(task: asyncio.Task[Any]) -> bool:
    coroutine: Any = task.get_coro()
    return inspect.iscoroutine(coroutine) and inspect.getcoroutinestate(coroutine) == "CORO_CREATED"
