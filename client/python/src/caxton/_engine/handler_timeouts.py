"""Makes the timed waits of the handler's own thread or event loop end alike in every pass.

An expired wait is recorded with the jobs that it waited for. A replay holds back the next outcome
until that wait has expired again, and extends the waits that have no record.
"""

import asyncio
import itertools
import json
from collections import Counter
from typing import Any, Protocol

from caxton._engine.history import VOID, History
from caxton._engine.invocation import Invocation
from caxton._engine.joined_jobs import JoinedJobs, name_of
from caxton._engine.operations import start_remote
from caxton._engine.places import Expiry
from caxton._engine.scope import Operation
from caxton._engine.thread_timeouts import IN_A_ROW_MAX, extend, is_overtaken
from caxton._protocol import Message, pb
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
        self._entries, self._position = history.entries, position
        self._stem = f"{prefix}{position}"
        self.keys: list[str] = []
        # How often the wait for each job has expired.
        self.counts: Counter[object] = Counter()

    def continues_after(self, position: int) -> bool:
        """Whether the outcome with this number is the one before the series, or one of its own."""
        own = filter(None, map(self._entries.get, reversed(self.keys)))
        return position == self._position or any(each.outcome == position for each in own)

    def next_key(self) -> str:
        stem = f"{self._stem}-{len(self.keys)}-thread" if self.keys else f"{self._stem}-thread"
        keys = (f"{stem}{number or ''}" for number in itertools.count())
        return next(key for key in keys if key + VOID not in self._entries)

    def next_entry(self) -> Message | None:
        return self._entries.get(self.next_key())


class HandlerTimeouts:
    _repeats = 0
    _has_skipped = False
    _current: _Series | None = None

    def __init__(self, live: Invocation, prefix: str, records: dict[str, Any]) -> None:
        """`records` has the contents of the handler's timer entries."""
        self._live, self._prefix, self._queue = live, prefix, live.root.queue
        self._records = {key: each for key, each in records.items() if "awaited" in each}
        entries = live.history.entries
        running = ((entries[key], each["running"]) for key, each in self._records.items())
        self.jobs = JoinedJobs(live, running)

    def expired(self, expiry: Expiry, timers: Timers) -> bool:
        """Returns whether the wait has got its result after all."""
        name = name_of(expiry.members)
        if extend(expiry.wait, lambda: self._holds(expiry, name, timers), min(expiry.seconds, 1)):
            return True
        with self._live.lock:
            is_recorded = self._is_recorded(expiry, name)
            if not (is_recorded or self._is_worth_recording(expiry, name, timers)):
                self._series().counts[expiry.job or name] += 1
                return False
        # Nothing can hold back a job that is about to send a message.
        is_reacting = self._live.root.activity.has_other_active_thread
        if not (name or is_recorded) and is_overtaken(expiry.wait, is_reacting):
            return True
        if self.jobs.stop_for(expiry.members, expiry.wait):
            return True
        self._record(expiry, name, timers)
        return False

    def is_awaited(self) -> bool:
        """Whether a wait once expired before the next outcome, and may do so again."""
        entry, queue = self._series().next_entry(), self._queue
        return bool(entry and not queue.has_begun(entry.key) and queue.may_begin(entry))

    def has_lost_one(self) -> bool:
        """Whether the code has got past a recorded timeout that has not expired again."""
        entries, turn = self._live.history.entries, self._queue.last_observed() + 1
        due = (key for key in self._records if entries[key].origin.turn <= turn)
        return self._has_skipped or not all(map(self._queue.has_begun, due))

    def _holds(self, expiry: Expiry, name: str, timers: Timers) -> bool:
        """Whether an earlier pass got this wait's result in time."""
        live, queue = self._live, self._queue
        with live.lock:
            if self._is_recorded(expiry, name) or not timers.can_record():
                return False
            series, is_on_loop = self._series(), bool(asyncio._get_running_loop())
            is_first = not series.keys and not series.next_entry()
            if is_first and live.root.activity.is_reader() and live.divergence.holds_timeout():
                return True
            # A wait without jobs may be a mere sleep.
            has_jobs = name or (is_on_loop and live.root.activity.has_unfinished_threads())
            if not has_jobs or not self._has_room(expiry, name, timers):
                return False
            return bool(missing := queue.missing()) and queue.holds_deadline(missing)

    def _is_recorded(self, expiry: Expiry, name: str) -> bool:
        """Whether the next recorded timeout is that of this wait. Skips those that are past."""
        series = self._series()
        while (entry := series.next_entry()) and not self._queue.has_begun(entry.key):
            awaited = self._records.get(entry.key, {}).get("awaited", name)
            if awaited == name:
                return True
            if not self.jobs.is_in_operation(expiry.members):
                break  # This wait may come first.
            if awaited:
                return True  # Such a timeout always recurs, so new code has renamed its jobs.
            self._queue.skip(entry.key)
            series.keys.append(entry.key)
            self._has_skipped = True
            self._live.scheduler.advance(self._live.root)
        return False

    def _has_room(self, expiry: Expiry, name: str, timers: Timers) -> bool:
        series = self._series()
        is_full = self._repeats >= _REPEATS_MAX if series.keys else timers.is_full()
        return not is_full and series.counts[expiry.job or name] < IN_A_ROW_MAX

    def _is_worth_recording(self, expiry: Expiry, name: str, timers: Timers) -> bool:
        queue, series = self._queue, self._series()
        is_contested = name or queue.open or self._live.root.activity.has_unfinished_threads()
        is_new = not (queue.missing() or series.next_entry() or queue.has_begun(series.next_key()))
        return bool(is_contested) and is_new and self._has_room(expiry, name, timers)

    def _record(self, expiry: Expiry, name: str, timers: Timers) -> None:
        live = self._live
        with live.lock:
            # An outcome may have been delivered meanwhile.
            is_recorded = self._is_recorded(expiry, name)
            is_needed = is_recorded or self._is_worth_recording(expiry, name, timers)
            if not is_needed or not timers.can_record():
                return
            series = self._series()
            key, is_repeat = series.next_key(), bool(series.keys)
            series.keys.append(key)
            series.counts[expiry.job or name] += 1
            self._repeats += is_repeat
            try:
                operation = live.open(live.root, key, pb.ENTRY_KIND_VALUE)
            except HandlerExit:
                return
            operation.ready, operation.origin.lag_millis = True, int(1000 * expiry.seconds)
            timers.add_join(operation, counts=not is_repeat)
            record = {"awaited": name, "running": self.jobs.running(expiry.members)}
            item = pb.RunItem(step={"value": True, "result": json.dumps(record).encode()})
            start_remote(live, operation, None if is_recorded else item)
            live.scheduler.advance(live.root)
        if live.root.activity.is_reader():
            live.root.activity.watch_thread()

    def _series(self) -> _Series:
        position = self._queue.last_observed()
        if not (self._current and self._current.continues_after(position)):
            self._current = _Series(self._live.history, self._prefix, position)
        return self._current
