"""Makes the timed waits of the handler's own thread or event loop end alike in every pass.

An expired wait is recorded with the jobs that it waited for. A replay holds back the next outcome
until that wait has expired again, and extends the waits that have no record. Only the first polls
of a loop are recorded, so a further entry marks where such a loop gave up.
"""

import asyncio
import itertools
import json
import math
import operator
import time
from collections import Counter
from collections.abc import Callable
from threading import Thread
from typing import Any, NamedTuple, Protocol

from caxton._engine.history import VOID, History
from caxton._engine.invocation import Invocation
from caxton._engine.job_order import was_seen_done
from caxton._engine.joined_jobs import (
    JoinedJobs,
    first_unfinished,
    identity_of,
    is_unfinished,
    names_of,
)
from caxton._engine.operations import start_remote
from caxton._engine.places import Expiry
from caxton._engine.scope import Operation
from caxton._engine.thread_hooks import is_started_by_handler
from caxton._engine.thread_timeouts import IN_A_ROW_MAX, extend, is_overtaken
from caxton._protocol import Message, pb
from caxton._runtime import is_blocking
from caxton.errors import HandlerExit

# Timeouts that follow another one have their own limit, because polling soon reaches it.
_REPEATS_MAX = 1000


class Timers(Protocol):
    """The other timers of the handler, which share a limit with these."""

    def can_record(self) -> bool: ...
    def is_full(self) -> bool: ...
    def add_join(self, operation: Operation, counts: bool) -> None: ...


class _Series:
    """The expired waits between two other outcomes."""

    def __init__(self, history: History, prefix: str, position: int) -> None:
        self._entries, self.position = history.entries, position
        self._stem = f"{prefix}{position}"
        self.keys: list[str] = []
        # How often the wait for each job has expired.
        self.counts: Counter[object] = Counter()

    def next_key(self) -> str:
        stem = f"{self._stem}-{len(self.keys)}-thread" if self.keys else f"{self._stem}-thread"
        keys = (f"{stem}{number or ''}" for number in itertools.count())
        return next(key for key in keys if key + VOID not in self._entries)

    def next_entry(self) -> Message | None:
        return self._entries.get(self.next_key())


class _Wait(NamedTuple):
    members: list[Any]
    # It is empty for an event or queue.
    identity: tuple[str, ...]
    # Waits with the same value count as one polling loop.
    subject: object


class HandlerTimeouts:
    _repeats = 0
    _has_skipped = False
    _current: _Series | None = None
    # The last wait if it has expired, and the members that were unfinished then.
    _last: tuple[_Wait, list[Any]] | None = None

    def __init__(self, live: Invocation, prefix: str, contents: dict[str, Any]) -> None:
        """`contents` has the values of the handler's timer entries."""
        self._live, self._prefix, self._queue = live, prefix, live.root.queue
        self._recorded = {key: each for key, each in contents.items() if "awaited" in each}
        entries = live.history.entries
        running = ((entries[key], each["running"]) for key, each in self._recorded.items())
        self.jobs = JoinedJobs(live, running)
        # When a poll for each job first had no record. None stands for all events and queues.
        self._unrecorded: dict[object, float] = {}
        self._polls: Counter[object] = Counter()

    def expired(self, expiry: Expiry, timers: Timers) -> bool:
        """Returns whether the wait has got its result after all."""
        identity = identity_of(expiry.members)
        wait = _Wait(expiry.members, identity, expiry.job or identity)
        if self._ends_in_time(wait, expiry, timers):
            return True
        if not is_started_by_handler():
            with self._live.lock:
                self._polls[identity] += 1
                self._last = wait, list(filter(is_unfinished, wait.members))
                self._live.root.activity.has_expired = True
        return False

    def waits(self, members: list[Any], is_timed: bool, timers: Timers) -> None:
        """Call this at the first wait or operation after an expired wait."""
        with self._live.lock:
            last, self._last = self._last, None
            if not last or (is_timed and self._continues(last[0], members)):
                return
            wait, late = last
            since = min(self._unrecorded.get(each, math.inf) for each in wait.members or [None])
            if self._gives_up_next():
                self._open(None, 0, timers)
            # A poll for a job that has ended succeeds without a wait.
            elif since < math.inf and not any(map(was_seen_done, late)):
                self._gave_up(wait, late, time.monotonic() - since, timers)
            self._unrecorded.pop(None, None)

    def _gave_up(self, wait: _Wait, late: list[Any], seconds: float, timers: Timers) -> None:
        # Nothing shows whether the code has seen the end of a plain thread.
        is_unclear = any(isinstance(each, Thread) and not each.is_alive() for each in late)
        if is_recorded := not is_unclear and self._is_new() and not timers.is_full():
            record = {**self._describe(wait), "running": names_of(late), "gave_up": True}
            self._open(record, seconds, timers)
        self._live.root.activity.depends_on_timing |= not (is_recorded and wait.identity)

    def _continues(self, last: _Wait, members: list[Any]) -> bool:
        """A loop may also poll several jobs in turn."""
        identity = identity_of(members)
        return last.identity == identity or bool(identity and self._polls[identity] >= IN_A_ROW_MAX)

    def _ends_in_time(self, wait: _Wait, expiry: Expiry, timers: Timers) -> bool:
        if extend(expiry.wait, lambda: self._holds(wait, timers), min(expiry.seconds, 1)):
            return True
        with self._live.lock:
            is_recorded = self._is_recorded(wait)
            if not (is_recorded or self._is_worth_recording(wait, timers)):
                is_beyond_limit = self._has_rival(wait) and not self._has_room(wait, timers)
                if is_beyond_limit and not is_started_by_handler():
                    for each in wait.members or [None]:
                        self._unrecorded.setdefault(each, time.monotonic())
                self._series().counts[wait.subject] += 1
                return False
        # Nothing can hold back a job that is about to send a message.
        is_reacting = self._live.root.activity.has_other_active_thread
        if not (wait.identity or is_recorded) and is_overtaken(expiry.wait, is_reacting):
            return True
        with self.jobs.last_look(wait.members, expiry.wait) as is_in_time:
            if not is_in_time:
                self._record(wait, expiry.seconds, timers)
        return is_in_time

    def began(self, entry: Message) -> None:
        """The handler has begun a recorded operation."""
        # A step gets its index only at its end, and a task's effect when its loop next runs.
        if entry.kind == pb.ENTRY_KIND_STEP or entry.origin.inserted_at:
            return
        if entry.kind == pb.ENTRY_KIND_EFFECT and not is_blocking():
            self._skip_lost(lambda timeout: bool(timeout.origin.turn < entry.origin.turn))
        else:
            self._skip_lost(lambda timeout: bool(timeout.index < entry.index))

    def is_awaited(self) -> bool:
        """Whether a wait once expired before the next outcome, and may do so again."""
        entry, is_timed = self._series().next_entry(), not self._live.root.activity.waits_untimed
        if not entry or self._queue.has_begun(entry.key):
            return False
        return self._queue.may_catch_up(counts_lag=is_timed)

    def has_lost_one(self) -> bool:
        """Whether the code has got past a recorded timeout that has not expired again."""
        entries, turn = self._live.history.entries, self._queue.last_observed() + 1

        def is_past(key: str) -> bool:
            # A wait can still follow in this turn as long as its late job has not ended.
            may_follow = (late := self._recorded[key]["late"]) and late not in self.jobs.ended
            return bool(entries[key].origin.turn + bool(may_follow) <= turn)

        past = filter(is_past, self._recorded)
        return self._has_skipped or not all(map(self._queue.has_begun, past))

    def _holds(self, wait: _Wait, timers: Timers) -> bool:
        """Whether an earlier pass got this wait's result in time."""
        live, queue = self._live, self._queue
        with live.lock:
            self._skip_lost(lambda _: bool(wait.identity) and self._needs_later_outcome(wait))
            if self._gives_up_next() or not timers.can_record():
                return False
            series, activity = self._series(), live.root.activity
            if self._is_recorded(wait):
                # Another of its jobs may need longer than before for its last part.
                running = self._recorded[series.next_key()]["running"]
                is_slower = len(self.jobs.outside_operations(wait.members)) > len(running)
                return is_slower and queue.may_catch_up(counts_lag=False)
            is_first = not series.keys and not series.next_entry()
            if is_first and activity.is_reader() and live.divergence.holds_timeout():
                return True
            # A wait without jobs may be a mere sleep.
            has_threads = asyncio._get_running_loop() and activity.has_unfinished_threads()
            if not (wait.identity or has_threads) or not self._has_room(wait, timers):
                return False
            if not (missing := queue.missing()):
                return False
            # If the handler's own operation comes before the jobs' outcomes, it did not get them.
            is_next = not missing.origin.site and missing.origin.turn <= queue.last_observed() + 1
            if is_next and not series.next_entry() and self.jobs.are_held_up(wait.members):
                return False
            return queue.holds_deadline(missing)

    def _awaited_next(self) -> list[str] | None:
        """Returns the identity of the wait whose recorded timeout comes next, if there is one."""
        key = self._series().next_key()
        is_ahead = key in self._recorded and not self._queue.has_begun(key)
        return self._recorded[key]["awaited"] if is_ahead and not self._gives_up_next() else None

    def _gives_up_next(self) -> bool:
        key = self._series().next_key()
        return "gave_up" in self._recorded.get(key, ()) and not self._queue.has_begun(key)

    def _skip_lost(self, is_past: Callable[[Message], bool]) -> None:
        """Skips the timeouts of events and queues whose messages have come in time."""
        while (key := self._series().next_key()) in self._recorded:
            if self._recorded[key]["awaited"] or not is_past(self._live.history.entries[key]):
                return
            self._queue.skip(key)
            self._series().keys.append(key)
            self._has_skipped = True
            self._live.scheduler.advance(self._live.root)

    def _is_recorded(self, wait: _Wait) -> bool:
        if (awaited := self._awaited_next()) is None:
            return False
        if not (awaited and wait.identity):
            return not (awaited or wait.identity)
        # A wait that came before that timeout cannot need an outcome that came after it.
        is_same = any(map(operator.eq, awaited, wait.identity, strict=False))
        return is_same or self._needs_later_outcome(wait)

    def _needs_later_outcome(self, wait: _Wait) -> bool:
        """A poll beyond the limit does not count, because it expired without a record."""
        had_room = self._series().counts[wait.subject] < IN_A_ROW_MAX
        return had_room and self.jobs.are_held_up(wait.members)

    def _has_room(self, wait: _Wait, timers: Timers) -> bool:
        series = self._series()
        is_full = self._repeats >= _REPEATS_MAX if series.keys else timers.is_full()
        return not is_full and series.counts[wait.subject] < IN_A_ROW_MAX

    def _has_rival(self, wait: _Wait) -> bool:
        has_threads = self._live.root.activity.has_unfinished_threads
        return bool(wait.identity or self._queue.open or has_threads())

    def _is_new(self) -> bool:
        queue, series = self._queue, self._series()
        return not (queue.missing() or series.next_entry() or queue.has_begun(series.next_key()))

    def _is_worth_recording(self, wait: _Wait, timers: Timers) -> bool:
        return self._has_rival(wait) and self._is_new() and self._has_room(wait, timers)

    def _record(self, wait: _Wait, seconds: float, timers: Timers) -> None:
        with self._live.lock:
            # An outcome may have been delivered meanwhile.
            is_recorded = self._is_recorded(wait)
            if is_recorded or self._is_worth_recording(wait, timers):
                self._series().counts[wait.subject] += 1
                self._open(None if is_recorded else self._describe(wait), seconds, timers)

    def _describe(self, wait: _Wait) -> dict[str, Any]:
        return {
            "awaited": wait.identity,
            "running": self.jobs.outside_operations(wait.members),
            "late": first_unfinished(wait.members),
        }

    def _open(self, record: dict[str, Any] | None, seconds: float, timers: Timers) -> None:
        """Begins the next entry of the series, which exists already if there is no record."""
        live, series = self._live, self._series()
        if not timers.can_record():
            return
        key = series.next_key()
        gives_up = "gave_up" in record if record else self._gives_up_next()
        is_repeat = bool(series.keys) and not gives_up
        series.keys.append(key)
        self._repeats += is_repeat
        try:
            operation = live.open(live.root, key, pb.ENTRY_KIND_VALUE)
        except HandlerExit:
            return
        operation.ready, operation.is_timeout = True, True
        operation.origin.lag_millis = min(int(1000 * seconds), 1 << 30)
        timers.add_join(operation, counts=not is_repeat)
        step = {"value": True, "result": json.dumps(record).encode()}
        start_remote(live, operation, pb.RunItem(step=step) if record else None)
        live.scheduler.advance(live.root)
        if live.root.activity.is_reader():
            live.root.activity.watch_thread()

    def _series(self) -> _Series:
        position = self._queue.last_result
        if not self._current or self._current.position != position:
            self._current = _Series(self._live.history, self._prefix, position)
        return self._current
