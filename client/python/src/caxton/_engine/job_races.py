"""Gives the races between a handler's own jobs the same winners in every pass.

The order of outcomes decides such a race only if each job ends soon after its last operation.
What `wait` and `as_completed` have reported is therefore recorded once the handler acts on it.
"""

import itertools
import json
import math
from collections.abc import Iterable
from concurrent.futures import Future
from functools import partial
from typing import Any, NamedTuple

from caxton._engine.blocked import ThreadWatch
from caxton._engine.invocation import Invocation
from caxton._engine.joined_jobs import JoinedJob, JoinedJobs, job_of
from caxton._engine.loop_hooks import Race
from caxton._engine.markers import record_unordered
from caxton._engine.polls import wait_for_job

_PREFIX = "caxton-timer-race-"
_ENTRIES_MAX, _ROWS_PER_ENTRY = 1000, 1000

Members = dict[JoinedJob, Future[Any]]


class _Row(NamedTuple):
    """Says that a job has been reported as finished."""

    name: str
    key: str
    seconds: float
    # The last outcome that had been delivered.
    position: int
    # It was reported together with the previous job.
    is_tie: bool


class JobRaces:
    def __init__(self, live: Invocation, jobs: JoinedJobs) -> None:
        self._live, self._jobs, self._entries = live, jobs, 0
        self._ranks = itertools.count()
        self._unsaved: list[_Row] = []
        # The recorded reports that this pass has not made yet, with the next one last.
        self._reports: list[list[_Row]] = []
        while entry := live.history.entries.get(f"{_PREFIX}{self._entries}"):
            self._entries += 1
            for row in map(_Row._make, json.loads(entry.result)):
                if row.is_tie:
                    self._reports[-1].append(row)
                else:
                    self._reports.append([row])
        self._reports.reverse()

    def among(self, futures: Iterable[Future[Any]]) -> Race:
        return partial(self._choose, {job: each for each in futures if (job := job_of(each))})

    def _choose(self, members: Members, done: list[Future[Any]]) -> list[Future[Any]]:
        new = [job for job in map(job_of, done) if job and job.rank == math.inf]
        others = [each for each in done if not (job := job_of(each)) or job.rank < math.inf]
        if not new or not (winners := self._recorded_winners(members)):
            winners, position = new, self._live.root.queue.last_observed()
            self._unsaved += (
                _Row(job.name, job.first_key, job.seconds(), position, is_tie=number > 0)
                for number, job in enumerate(new)
            )
        for job in winners:
            job.rank = next(self._ranks)
        return [*others, *map(members.pop, winners)]

    def record(self) -> None:
        """Call this when the handler begins an operation or a job."""
        rows, self._unsaved = self._unsaved, []
        for start in range(0, len(rows), _ROWS_PER_ENTRY):
            if self._entries < _ENTRIES_MAX:
                key, part = f"{_PREFIX}{self._entries}", rows[start : start + _ROWS_PER_ENTRY]
                record_unordered(self._live.scheduler.exchange, key, json.dumps(part).encode())
                self._entries += 1

    def _recorded_winners(self, members: Members) -> list[JoinedJob]:
        """The reports that name no member belong to other races, or to code that has changed."""
        for index in reversed(range(len(self._reports))):
            if any(self._member(row, members) for row in self._reports[index]):
                found = (self._wait_for(row, members) for row in self._reports.pop(index))
                if winners := list(dict.fromkeys(filter(None, found))):
                    return winners
        return []

    def _member(self, row: _Row, members: Members) -> JoinedJob | None:
        """A key outlasts more changes of the code than a name, but is known only later."""
        job = self._jobs.by_key.get(row.key) or self._jobs.by_name.get(row.name)
        if not job or job not in members or job.rank < math.inf:
            return None
        is_unknown = not job.first_key and not Future.done(members[job])
        return job if is_unknown or job.first_key == row.key else None

    def _wait_for(self, row: _Row, members: Members) -> JoinedJob | None:
        live, activity = self._live, self._live.root.activity

        def is_over() -> bool:
            job = self._member(row, members)
            return not job or Future.done(members[job]) or self._is_too_late(job, row)

        while (job := self._member(row, members)) and not is_over():
            ThreadWatch.stop()
            with live.scheduler.blocked_loops.blocking(members[job]):
                live.scheduler.advance(live.root)
                wait_for_job(live, is_over, extra_seconds=2 * row.seconds)
            if activity.is_reader():
                activity.watch_thread()
        if job and not Future.done(members[job]):
            activity.depends_on_timing = True
            return None
        return job

    def _is_too_late(self, job: JoinedJob, row: _Row) -> bool:
        """That is so if the replay has passed it, or if its operation is new or tries again."""
        with self._live.lock:
            if self._live.root.queue.passed:
                return True
            if not (operation := self._live.scheduler.operations.get(job.last_key)):
                return False
            entry = self._live.history.entries.get(operation.key)
            return bool(operation.superseded or not entry or not 0 < entry.outcome <= row.position)
