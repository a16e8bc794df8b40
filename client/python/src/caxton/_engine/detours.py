"""Gives the end of a plain timer or executor job a place among a scope's outcomes."""

import asyncio
import itertools
import json
import re
from collections.abc import Callable, Iterable
from concurrent import futures
from contextvars import Context, copy_context
from functools import partial
from typing import Any

from caxton._engine import places
from caxton._engine.completions import timeout_of
from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.early_deadlines import TOLERANCE_MILLIS, EarlyDeadlines
from caxton._engine.handler_timeouts import HandlerTimeouts
from caxton._engine.history import VOID
from caxton._engine.invocation import Invocation
from caxton._engine.job_races import JobRaces
from caxton._engine.joined_jobs import JoinedJob
from caxton._engine.loop_hooks import Race
from caxton._engine.markers import record_unordered
from caxton._engine.operations import start_local
from caxton._engine.pauses import admit
from caxton._engine.places import Detour, Expiry
from caxton._engine.polls import Polls, watch_node_polls
from caxton._engine.results import write
from caxton._engine.scope import Operation, Scope, Waiter
from caxton._engine.thread_hooks import has_branches, is_started_by_handler
from caxton._engine.thread_timeouts import BranchTimeout, extend, is_overtaken, keys_here
from caxton._engine.ticks import Ticks
from caxton._log import log, unwrap
from caxton._protocol import pb
from caxton._runtime.lazy import lazy
from caxton.errors import HandlerExit, OperationFailed, RetryAfter

_PREFIX = "caxton-timer-"

# Beyond these limits, timers share entries: see Ticks.
_CHAIN_MAX = 16
_RECORDED_MAX = 1000
_HOLD_SECONDS = 0.5
_PERMANENT = (
    "a timeout in run %s will expire in every retry, because '%s' followed it. "
    "To try a slow call again, use its timeout option"
)
_PASSIVE_KINDS = (pb.ENTRY_KIND_STEP, pb.ENTRY_KIND_VALUE)


class Detours:
    """A replay ends a timer without waiting if it is certain which entry is that timer's."""

    _recorded = 0
    # How many of the expired waits of threads an operation has followed.
    _followed = 0
    # The same for an effect or child, which a retry must not replace with another.
    _acted_on = 0
    _early: EarlyDeadlines | None = None
    _polls: Polls | None = None
    _races: JobRaces | None = None
    # The deferred records of threads that may have passed their observations on.
    _deferred: tuple[Callable[[], None], ...] = ()
    # The turn that the last timer began, and how many timers in a row led to it.
    _chain = (0, 0)

    def __init__(self, live: Invocation, scope: Scope) -> None:
        self._live, self._scope = live, scope
        # The expired ones, each with the key of an operation that was in progress.
        self._deadlines: dict[Operation, str] = {}
        # The expired waits of threads.
        self._joins: list[Operation] = []
        self._replayed: dict[str, Detour] = {}

    def start(self, detour: Detour) -> None:
        places.locate(detour)
        if detour.deadline and self._scope.owner and not self._scope.activity.watched:
            self._early = self._early or EarlyDeadlines(self._scope)
            self._early.start(detour)
        if not self._scope.owner and self._chain[0] == self._scope.queue.position:
            detour.depth = self._chain[1]
        if detour.millis is not None:
            self._claim(detour, detour.name, _has_length if detour.deadline else None)
            self._ticks().started(detour)
        if detour.deadline and self._records and self._scope.queue.missing():
            self._replayed[detour.name] = detour

    def began(self, key: str) -> None:
        if early := self._early:
            self._early = None
            early.began(self._live.scheduler.operations[key])
        if self._scope.activity.has_expired and self._is_handler():
            self.thread_waits([], is_timed=False)
        self._followed = len(self._joins)
        if (self._joins or self._scope.activity.polls) and not is_started_by_handler():
            self._scope.activity.polls = False
            if self._live.scheduler.operations[key].kind in ACTING_KINDS:
                self._acted_on = self._followed
        shared, self._deferred = self._deferred, ()
        for record in shared + places.take_deferred():
            record()
        if self._polls:
            self._polls.record()
        if self._races and not is_started_by_handler():
            self._races.record()
        if self._scope.activity.job_threads:
            self._timeouts.jobs.began(key)
        if has_branches.get() and self._scope.queue.is_replay:
            self._branch_continued(key)
        around = places.reach(key)
        for detour in around:
            detour.guarded.append(key)
        if not self._scope.queue.is_replay:
            return
        # New code may have changed a timeout's length, or put another one around it.
        for fits in (_is_unchanged, _has_length, _has_nesting) if key in self._keys_by_mark else ():
            for detour in reversed(around):
                if not detour.claimed and asyncio._get_running_loop() is detour.loop:
                    self._claim(detour, key, fits)
        live, queue = self._live, self._scope.queue
        if (entry := live.history.entries.get(key)) and self._is_handler() and self._contents:
            self._timeouts.began(entry)
        if key not in live.history.entries and queue.missing() and not queue.reordered:
            acts = live.scheduler.operations[key].kind == pb.ENTRY_KIND_EFFECT
            queue.lost_timeout = acts and not self._scope.owner and self._timeouts.has_lost_one()
            queue.reordered = queue.lost_timeout or (
                acts and any(map(self._was_bypassed, self._records))
            )

    def _is_handler(self) -> bool:
        return not self._scope.owner and not is_started_by_handler()

    def job_ends_after(self, name: str, outcome: float) -> None:
        """A job that waits for a retried operation ends later than its entry says."""
        for key in self._keys_by_mark.get(name, ()):
            if self._live.history.entries[key].outcome < outcome:
                self._scope.queue.skip(key)

    def _branch_continued(self, key: str) -> None:
        entries, queue = self._live.history.entries, self._scope.queue
        turn = entries[key].origin.turn if key in entries else 0
        # The thread has got beyond any timeout that came too late to matter.
        for timer in itertools.takewhile(entries.get, keys_here(_PREFIX)):
            if entries[timer].outcome < turn and not queue.has_begun(timer):
                if entries[timer].outcome < queue.position and timer + VOID not in entries:
                    self._live.divergence.check_lost_timeout(key)
                queue.skip(timer)
            elif not (turn or queue.has_begun(timer) or timer + VOID in entries):
                has_acted = self._may_have_chosen(entries[timer].outcome, key)
                operation = self._live.scheduler.operations[key]
                operation.precedes_timeout |= has_acted and is_started_by_handler()

    def _may_have_chosen(self, timeout: int, key: str) -> bool:
        """Whether a call followed that outcome, either at once or for the same item as `key`."""
        turns, last_turns = self._acting_turns
        return timeout + 1 in turns or last_turns.get(_item(key), 0) > timeout

    @lazy
    def _acting_turns(self) -> tuple[set[int], dict[str, int]]:
        """Returns the turns of the recorded effects and children, and the last one of each item."""
        entries = self._live.history.begun_in(self._scope.prefix)
        calls = sorted(
            (each.origin.turn, each.key) for each in entries if each.kind in ACTING_KINDS
        )
        return {turn for turn, _ in calls}, {_item(key): turn for turn, key in calls}

    def _was_bypassed(self, key: str) -> bool:
        """Whether the code has met a deadline that once expired."""
        queue, beside = self._scope.queue, self._records[key]["beside"]
        delivered = queue.has_begun(beside) and beside not in self._live.scheduler.operations
        timer = self._replayed.get(self._records[key]["name"])
        return (delivered or bool(timer and timer.cancelled())) and not queue.has_begun(key)

    def _interrupted(self, detour: Detour) -> str:
        """Returns the operation that a deadline ends, or else the last one under it."""
        running = (key for key in detour.guarded if key in self._live.scheduler.operations)
        return next(running, detour.guarded[-1] if detour.guarded else "")

    def end(self, detour: Detour, held: bool = False) -> None:
        detour.ended, scope = True, self._scope
        if detour.claimed or detour.cancelled():
            return None
        if not self.can_record():
            return detour.resume()
        if not scope.activity.watched:
            is_held = self._early and self._early.holds(detour)
            return self._end_in(_HOLD_SECONDS, detour, held=True) if is_held else detour.resume()
        if self._claim(detour, self._interrupted(detour)) or self._claim(detour, detour.name):
            return None
        with self._live.lock:
            if detour.deadline and (missing := scope.queue.missing()):
                # Changed code can move a timer, but then it expires at the same point again.
                record = scope.queue.is_next(missing) and self._records.get(missing.key)
                if record and _has_length(record, detour) and self._is_reached(record):
                    return self._open(detour, missing.key)
                if scope.queue.holds_deadline(missing):
                    return self._end_in(_HOLD_SECONDS, detour, held=True)
            if held:
                # The time that the replay has taken does not count.
                return self._end_in((detour.millis or 0) / 1000, detour, held=False)
            if self._matters(detour):
                return self._open(detour, self._new_key(detour.name))
            if detour.millis is not None and scope.queue.open:
                self._ticks().ended(detour)
        return detour.resume()

    def failed(self, error: Exception) -> None:
        """A timeout that only made the code fail gets its full time again in the next try."""
        live, scope = self._live, self._scope
        if scope.ticks and self.can_record() and not isinstance(unwrap(error), RetryAfter):
            with live.lock:
                own = self._begun()
                for key in scope.ticks.since(max((each.origin.turn for each in own), default=0)):
                    self._withdraw(key)
        if not self.can_record():
            return
        first = unwrap(error)
        causes = (first, first.__cause__ or first.__context__)
        gave_up = not isinstance(first, RetryAfter | OperationFailed)
        timed_out = gave_up and any(isinstance(each, TimeoutError) for each in causes)
        with live.lock:
            if gave_up and not timed_out and not scope.queue.missing():
                for join in self._joins[self._followed :]:
                    self._withdraw(join.key)
            for join in self._joins[self._acted_on :] if timed_out else ():
                if join.delivered:
                    self._deadlines[join] = ""
                else:
                    self._withdraw(join.key)
            entries, is_queued = live.history.entries, live.scheduler.exchange.is_queued
            raised = filter(None, map(timeout_of, causes)) if timed_out else ()
            unordered = {key: at for key, at in raised if key in entries or is_queued(key)}
            seen = [entries[each.key].outcome for each in self._deadlines if each.delivered]
            if not (seen or unordered):
                return
            last = max([*seen, *unordered.values()])
            begun = self._begun()
            later = tuple(f"{each.key}/" for each in begun if each.origin.turn > last)
            acting = (e.key for e in (*entries.values(), *begun) if e.kind not in _PASSIVE_KINDS)
            # A step in a finally block does not depend on the timeout that passes through it.
            if later and (not timed_out or any(f"{key}/".startswith(later) for key in acting)):
                if timed_out:
                    log.warning(_PERMANENT, live.grant.task_id, later[0][:-1])
                return
            turn = min(last, max((each.origin.turn for each in begun), default=0))
            for each, beside in self._deadlines.items():
                if each.delivered and entries[each.key].outcome < turn:
                    continue
                if isinstance(first, RetryAfter) and live.history.settled(beside):
                    continue
                self._withdraw(each.key)
            for key in (key for key, at in unordered.items() if at >= turn):
                self._withdraw(key)
            for prefix in set(later):
                self._withdraw(prefix[:-1])

    def _begun(self) -> list[Any]:
        """Returns the code's own operations, including those that are not written yet."""
        scope = self._scope
        begun = (*scope.history.begun_in(scope.prefix), *scope.running, *scope.queue.open)
        return [each for each in begun if _PREFIX not in each.key]

    def _withdraw(self, key: str) -> None:
        record_unordered(self._live.scheduler.exchange, key + VOID)

    def watch_polls(self, future: futures.Future[Any], job: places.Place) -> None:
        if job.branch:
            watch_node_polls(future, job.branch)
        elif self.can_record():
            with self._live.lock:
                self._polls = self._polls or Polls(self._live)
            self._polls.watch(future, job)

    def share_deferred(self) -> None:
        if deferred := places.take_deferred():
            with self._live.lock:
                self._deferred += deferred

    def share_polls(self) -> None:
        self.share_deferred()
        if self._polls:
            self._polls.share()

    def branch_expired(self, expiry: Expiry) -> bool:
        """Returns whether the wait has got its result after all."""
        if not self.can_record() or not (timeout := BranchTimeout(self._live, _PREFIX)).key:
            return False
        rest = 0 if timeout.recorded else expiry.seconds
        if extend(expiry.wait, timeout.is_early, rest):
            return True
        if not timeout.recorded and is_overtaken(expiry.wait, self._scope.activity.active_for):
            return True
        if timeout.recorded or not self.is_full():
            self._recorded += 1
            self._joins.append(timeout.expire(expiry.condition, expiry.seconds))
        return False

    def thread_expired(self, expiry: Expiry) -> bool:
        """The same for the handler's own thread, which may poll for long."""
        # A framework's node has already noted the timeout, so the wait must not succeed now.
        return self.can_record() and self._timeouts.expired(expiry, self)

    def thread_waits(self, members: list[Any], is_timed: bool) -> None:
        self._scope.activity.has_expired = False
        self._timeouts.waits(members, is_timed, self)

    def awaits_thread_timeout(self) -> bool:
        return not self._scope.owner and self._timeouts.is_awaited()

    def add_job(self, function: object, arguments: Iterable[object]) -> JoinedJob | None:
        with self._live.lock:
            if not self.can_record():
                return None
            if self._races:
                self._races.record()
            return self._timeouts.jobs.add(function, arguments)

    def race(self, members: set[futures.Future[Any]]) -> Race | None:
        if not (self._is_handler() and self.can_record()):
            return None
        with self._live.lock:
            self._races = self._races or JobRaces(self._live, self._timeouts.jobs)
            return partial(self._races.choose, members)

    def add_join(self, operation: Operation, counts: bool) -> None:
        self._recorded += counts
        self._joins.append(operation)

    @lazy
    def _timeouts(self) -> HandlerTimeouts:
        return HandlerTimeouts(self._live, _PREFIX, self._contents)

    @lazy
    def _contents(self) -> dict[str, Any]:
        prefix = self._scope.prefix
        entries = self._live.history.begun_in(prefix)
        own = [each for each in entries if each.key.startswith(prefix + _PREFIX) and each.result]
        return {each.key: json.loads(each.result) for each in own}

    @lazy
    def _records(self) -> dict[str, Any]:
        return {key: each for key, each in self._contents.items() if "mark" in each}

    @lazy
    def _keys_by_mark(self) -> dict[str, list[str]]:
        keys: dict[str, list[str]] = {}
        for key, record in self._records.items():
            keys.setdefault(record["mark"], []).append(key)
        return keys

    def _claim(
        self, detour: Detour, mark: str, fits: Callable[[Any, Detour], bool] | None = None
    ) -> bool:
        for key in self._keys_by_mark.get(mark, ()):
            suits = not fits or fits(self._records[key], detour)
            if suits and not self._scope.queue.has_begun(key) and self.can_record():
                self._open(detour, key)
                return True
        return False

    def _matters(self, detour: Detour) -> bool:
        scope = self._scope
        if detour.guarded:
            return True
        if detour.deadline:
            contested = bool(scope.queue.open or not scope.owner)
            return contested and detour.depth < _CHAIN_MAX and not self.is_full()
        alone = not scope.queue.open and scope.activity.has_one_task()
        if alone and not scope.activity.has_timers():
            scope.queue.reacting = True
            return False
        return detour.depth < _CHAIN_MAX and not self.is_full()

    def _open(self, detour: Detour, key: str) -> None:
        live, scope, earlier = self._live, self._scope, self._records.get(key)

        async def record() -> None:
            if not earlier:
                await admit(live, operation)
                fields = {
                    "mark": guarded or detour.name,
                    "nesting": detour.nesting,
                    "name": detour.name,
                    "millis": detour.millis,
                }
                result = json.dumps({**fields, "beside": beside}).encode()
                await write(live, operation, pb.RunItem(step={"value": True, "result": result}))

        def delivered(_: object = None) -> None:
            self._chain = scope.queue.position, detour.depth + 1
            # Otherwise the attempt has ended, or the entry is that of a timer in removed code.
            detour.claimed = operation.delivered and self._is_reached(earlier)
            if detour.claimed:
                detour.resume()
            elif detour.ended:
                self.end(detour) if operation.delivered else detour.resume()

        try:
            with live.lock:
                others = (each.key for each in scope.queue.open if _PREFIX not in each.key)
                guarded = self._interrupted(detour)
                beside = guarded or (next(others, "") if detour.deadline else "")
                operation = live.open(scope, key, pb.ENTRY_KIND_VALUE)
                operation.origin.lag_millis = detour.millis or operation.origin.lag_millis
                operation.waiters.append(waiter := Waiter(scope))
        except HandlerExit:
            return detour.resume() if detour.ended else None
        detour.claimed, self._recorded = True, self._recorded + 1
        if detour.deadline:
            self._deadlines[operation] = earlier["beside"] if earlier else beside
        assert waiter.future
        waiter.future.add_done_callback(delivered)
        start_local(live, operation, record)

    def _is_reached(self, record: Any) -> bool:
        return not (record and record["beside"]) or self._scope.queue.has_begun(record["beside"])

    def _new_key(self, name: str) -> str:
        keys = (f"{self._scope.prefix}{_PREFIX}{name}-{n}" for n in itertools.count(1))
        entries, queue = self._live.history.entries, self._scope.queue
        return next(key for key in keys if key not in entries and not queue.has_begun(key))

    def _end_in(self, seconds: float, detour: Detour, held: bool) -> None:
        Context().run(detour.loop.call_later, seconds, copy_context().run, self.end, detour, held)

    def _ticks(self) -> Ticks:
        live, scope = self._live, self._scope
        if not scope.ticks:
            prefix, write = scope.prefix + _PREFIX, live.scheduler.exchange.queue
            scope.ticks = Ticks(live.history, prefix, scope.activity, write)
        return scope.ticks

    def is_full(self) -> bool:
        return self._recorded >= _RECORDED_MAX

    def can_record(self) -> bool:
        live, scope = self._live, self._scope
        over = scope.returned or scope.closed or (live.ended.done and not scope.owner)
        return not (over or live.journal.older_cluster or live.framework_keys)


def _item(key: str) -> str:
    """Returns the numbers in a key, or else the key itself."""
    return " ".join(re.findall("[0-9]+", key)) or key


def _is_unchanged(record: Any, detour: Detour) -> bool:
    return _has_length(record, detour) and _has_nesting(record, detour)


def _has_nesting(record: Any, detour: Detour) -> bool:
    return bool(record["nesting"] == detour.nesting)


def _has_length(record: Any, detour: Detour) -> bool:
    return bool(abs((record["millis"] or 0) - (detour.millis or 0)) <= TOLERANCE_MILLIS)
