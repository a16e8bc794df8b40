"""Gives the races between a handler's own jobs the same winners in every pass.

The order of outcomes decides such a race only if each job ends soon after its last operation.
What `wait` and `as_completed` have reported is therefore recorded once the handler acts on it.
"""

import bisect
import itertools
import json
import math
import operator
import time
from collections import defaultdict
from concurrent.futures import Future
from typing import Any, NamedTuple

from caxton._engine.blocked import ThreadWatch
from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.invocation import Invocation
from caxton._engine.job_order import has_raised
from caxton._engine.joined_jobs import JoinedJob, JoinedJobs, job_of
from caxton._engine.markers import record_unordered
from caxton._engine.polls import wait_for_job
from caxton._protocol import pb

_PREFIX = "caxton-timer-race-"
_ENTRIES_MAX, _ROWS_PER_ENTRY = 1000, 1000
# A job that had failed and now takes this much longer is probably trying again.
_FAILING_SECONDS = 2
_DECISIONS = (*ACTING_KINDS, pb.ENTRY_KIND_QUESTION)

Job = Future[Any]


class _Row(NamedTuple):
    """Says that a job has been reported as finished."""

    name: str
    key: str
    seconds: float
    has_failed: bool
    # The last outcome that had been delivered.
    position: int
    # It was reported together with the previous job.
    is_tie: bool


class JobRaces:
    def __init__(self, live: Invocation, jobs: JoinedJobs) -> None:
        self._live, self._jobs, self._entries = live, jobs, 0
        self._ranks = itertools.count()
        self._unsaved: list[_Row] = []
        # The recorded reports. Those that this pass has made are empty.
        self._reports: list[list[_Row]] = []
        # The numbers of the reports with each name or key, and of those whose jobs have appeared.
        self._numbers: dict[str, list[int]] = defaultdict(list)
        self._due: list[int] = []
        self._decisions = [
            each.key for each in live.history.begun_in("") if each.kind in _DECISIONS
        ]
        while entry := live.history.entries.get(f"{_PREFIX}{self._entries}"):
            self._entries += 1
            for row in map(_Row._make, json.loads(entry.result)):
                if not row.is_tie:
                    self._reports.append([])
                self._reports[-1].append(row)
                for mark in (row.name, row.key):
                    self._numbers[mark].append(len(self._reports) - 1)

    def choose(self, members: set[Job], done: list[Job]) -> list[Job]:
        """Returns the members that the code may see as finished, now that these are."""
        new = {job: each for each in done if (job := job_of(each)) and job.rank == math.inf}
        others = [each for each in done if job_of(each) not in new]
        if not (winners := new and self._recorded_winners(members)):
            winners, position = new, self._live.root.queue.last_observed()
            self._unsaved += (
                _Row(job.name, job.first_key, job.seconds(), _failed(each), position, number > 0)
                for number, (job, each) in enumerate(new.items())
            )
        for job, each in winners.items():
            job.rank = next(self._ranks)
            members.discard(each)
        return [*others, *winners.values()]

    def record(self) -> None:
        """Call this when the handler begins an operation or a job."""
        rows, self._unsaved = self._unsaved, []
        for start in range(0, len(rows), _ROWS_PER_ENTRY):
            if self._entries < _ENTRIES_MAX:
                key, part = f"{_PREFIX}{self._entries}", rows[start : start + _ROWS_PER_ENTRY]
                record_unordered(self._live.scheduler.exchange, key, json.dumps(part).encode())
                self._entries += 1

    def _recorded_winners(self, members: set[Job]) -> dict[JoinedJob, Job]:
        """The reports that name no member belong to other races, or to code that has changed."""
        while self._jobs.new_marks:
            for number in self._numbers.pop(self._jobs.new_marks.popleft(), ()):
                at = bisect.bisect_left(self._due, -number, key=operator.neg)
                if self._due[at : at + 1] != [number]:
                    self._due.insert(at, number)
        for index in reversed(range(len(self._due))):
            rows = self._reports[self._due[index]]
            futures = [found[1] for found in map(self._find, rows) if found]
            if futures and members.isdisjoint(futures):
                continue
            number = self._due.pop(index)
            if futures:
                self._reports[number] = []
                if winners := dict(filter(None, (self._wait_for(row, members) for row in rows))):
                    return winners
        return {}

    def _find(self, row: _Row) -> tuple[JoinedJob, Job] | None:
        """A key outlasts more changes of the code than a name, but is known only later."""
        job = self._jobs.by_key.get(row.key) or self._jobs.by_name.get(row.name)
        if not job or job.rank < math.inf or not (future := job.future and job.future()):
            return None
        is_unknown = not job.first_key and not Future.done(future)
        return (job, future) if is_unknown or job.first_key == row.key else None

    def _wait_for(self, row: _Row, members: set[Job]) -> tuple[JoinedJob, Job] | None:
        live, activity = self._live, self._live.root.activity
        may_skip = row.has_failed and not self._has_decisions_ahead()
        end = time.monotonic() + 2 * row.seconds + _FAILING_SECONDS if may_skip else math.inf

        def is_over() -> bool:
            if not (found := self._find(row)) or found[1] not in members or time.monotonic() > end:
                return True
            return Future.done(found[1]) or self._is_too_late(found[0], row)

        while (found := self._find(row)) and not is_over():
            ThreadWatch.stop()
            with live.scheduler.blocked_loops.blocking(found[1]):
                live.scheduler.advance(live.root)
                wait_for_job(live, is_over, extra_seconds=2 * row.seconds)
            if activity.is_reader():
                activity.watch_thread()
        if not found or found[1] not in members:
            return None
        if not Future.done(found[1]) or (row.has_failed and not _failed(found[1])):
            activity.depends_on_timing = True
            return None
        return found

    def _has_decisions_ahead(self) -> bool:
        """Whether an earlier pass went on to a call or question that the race may have chosen."""
        with self._live.lock:
            while self._decisions and self._live.root.queue.has_begun(self._decisions[-1]):
                self._decisions.pop()
            return bool(self._decisions)

    def _is_too_late(self, job: JoinedJob, row: _Row) -> bool:
        """That is so if the replay has passed it, or if its operation is new or tries again."""
        with self._live.lock:
            if self._live.root.queue.passed:
                return True
            operation = self._live.scheduler.operations.get(job.last_key)
            if not operation or not operation.waiters:
                return False
            entry = self._live.history.entries.get(operation.key)
            return bool(operation.superseded or not entry or not 0 < entry.outcome <= row.position)


def _failed(job: Job) -> bool:
    return has_raised(job) or job.cancelled()
