"""Keeps a job from ending before the timeouts that expired while it was running.

The order of outcomes holds up a job only while it has an operation left. After its last one, it
could be late in one pass and in time in the next.
"""

import math
import threading
import time
import weakref
import zlib
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from functools import partial
from typing import Any

from caxton._engine.blocked import ThreadWatch
from caxton._engine.invocation import Invocation
from caxton._engine.thread_waits import is_unfinished_future, threads_of
from caxton._protocol import Message

_POLL_SECONDS, _ENDING_POLLS = 0.01, 100
# The time that an expired wait gets to collect the jobs that have ended.
_COLLECTING_SECONDS = 0.01
# The waiting thread may need a lock that a held job has taken.
_RECORDING_SECONDS_MAX = 3
_NAMES_MAX = 100


class JoinedJob:
    """A job or thread that the handler's own code has started, and may wait for."""

    is_ending = False
    # It waits for a recorded timeout.
    is_early = False
    # The operations that its own thread has begun.
    first_key = last_key = ""
    # Its place among the jobs that races have reported.
    rank = math.inf
    future: Callable[[], Future[Any] | None] | None = None

    def __init__(self, name: str, number: int, jobs: JoinedJobs) -> None:
        # The future or thread may outlive the run.
        self.name, self.number, self._jobs = name, number, weakref.ref(jobs)
        self._submitted = time.monotonic()

    def seconds(self) -> float:
        return round(time.monotonic() - self._submitted, 1)

    def begin(self) -> None:
        if jobs := self._jobs():
            jobs.threads[threading.get_ident()] = False
            jobs.by_thread[threading.get_ident()] = self

    def end(self) -> None:
        """Call this on the job's thread, before its result is visible."""
        if jobs := self._jobs():
            jobs.threads.pop(threading.get_ident(), None)
            jobs.by_thread.pop(threading.get_ident(), None)
            jobs.hold(self)


class JoinedJobs:
    def __init__(self, live: Invocation, timeouts: Iterable[tuple[Message, list[str]]]) -> None:
        """Takes each recorded timeout with the jobs that were running."""
        self._live, self._queue, self._activity = live, live.root.queue, live.root.activity
        self.threads, self._started = self._activity.job_threads, 0
        self.ended: set[int] = set()
        self.by_thread: dict[int, JoinedJob] = {}
        self.by_name: dict[str, JoinedJob] = {}
        self.by_key: dict[str, JoinedJob] = {}
        # The names and first keys that no race has looked up yet.
        self.new_marks = deque[str]()
        self._counts: Counter[str] = Counter()
        self._timeouts: dict[str, list[Message]] = defaultdict(list)
        for entry, names in timeouts:
            for name in names:
                self._timeouts[name].append(entry)

    def add(self, function: object, arguments: Iterable[object]) -> JoinedJob:
        """New code that starts other jobs changes a job's number, and a rename its name."""
        texts = [each[:100] for each in arguments if isinstance(each, str)]
        function = function.func if isinstance(function, partial) else function
        kind = _digest([getattr(function, "__name__", type(function).__name__), *texts[:1]])
        self._counts[kind] += 1
        self._started += 1
        name = f"{kind}-{self._counts[kind]}"
        job = self.by_name[name] = JoinedJob(name, self._started, self)
        self.new_marks.append(name)
        return job

    def began(self, key: str) -> None:
        if job := self.by_thread.get(threading.get_ident()):
            job.last_key = key
            if not job.first_key:
                job.first_key, self.by_key[key] = key, job
                self.new_marks.append(key)

    @contextmanager
    def last_look(self, members: list[Any], wait: Callable[[float], bool]) -> Iterator[bool]:
        """Lets no job end until an expired wait returns. Yields whether it has ended in time."""
        with self._live.lock:
            self._activity.collects_until = time.monotonic() + _RECORDING_SECONDS_MAX
        try:
            ending = [each for each in members if (job := job_of(each)) and job.is_ending]
            for _ in range(_ENDING_POLLS):
                if not (ending := [each for each in ending if not _has_reported(each)]):
                    break
                wait(_POLL_SECONDS / 10)
            yield wait(0)
        finally:
            self._activity.collects_until = time.monotonic() + _COLLECTING_SECONDS

    def outside_operations(self, members: list[Any]) -> list[str]:
        """Names the unfinished ones that no outcome holds up. Queued ones come last."""
        callers = self._callers()
        unfinished = list(filter(is_unfinished, members))
        free = [e for e in unfinished if not _is_queued(e) and not _waits_for(e, callers)]
        free += filter(_is_queued, unfinished)
        return names_of(free)

    def are_held_up(self, members: list[Any]) -> bool:
        """Whether only an outcome or a recorded timeout can let any of the unfinished ones end."""
        callers, unfinished = self._callers(), list(filter(is_unfinished, members))
        return bool(unfinished) and all(_waits_for(e, callers) or _is_early(e) for e in unfinished)

    def hold(self, job: JoinedJob) -> None:
        was_held = False
        while True:
            with self._live.lock:
                job.is_early = self._is_early(job)
                is_held = job.is_early or time.monotonic() < self._activity.collects_until
                # One more pause lets a waiting thread collect although it is short of CPU time.
                if not (is_held or was_held):
                    job.is_ending = True
                    return self.ended.add(job.number)
            was_held = is_held
            ThreadWatch.stop()
            time.sleep(_POLL_SECONDS)

    def _callers(self) -> set[int]:
        return {waiter.thread for waiter in self._live.root.waiters if not waiter.future}

    def _is_early(self, job: JoinedJob) -> bool:
        queue, root = self._queue, self._live.root
        if job.name not in self._timeouts or root.returned or root.closed or self._live.ended.done:
            return False
        timeouts = self._timeouts[job.name]
        ahead = (each for each in timeouts if each.origin.turn > queue.last_observed())
        if all(queue.has_begun(each.key) for each in ahead):
            return False
        return queue.may_catch_up(counts_lag=not self._activity.waits_untimed)


def identity_of(members: list[Any]) -> tuple[str, ...]:
    """Returns digests of the names and of the numbers of a wait's jobs, if it has any."""
    if not (jobs := [job for job in map(job_of, members) if job]):
        return ()
    return _digest(sorted(j.name for j in jobs)), _digest(sorted(j.number for j in jobs))


def names_of(members: list[Any]) -> list[str]:
    return [job.name for job in map(job_of, members[:_NAMES_MAX]) if job]


def first_unfinished(members: list[Any]) -> int:
    """Returns the number of that job, or 0."""
    jobs = map(job_of, filter(is_unfinished, members))
    return min((job.number for job in jobs if job), default=0)


def job_of(member: object) -> JoinedJob | None:
    return getattr(member, "_caxton_joined", None)


def is_unfinished(member: object) -> bool:
    is_alive = isinstance(member, threading.Thread) and member.is_alive()
    return is_alive or is_unfinished_future(member)


def _is_early(member: object) -> bool:
    return bool((job := job_of(member)) and job.is_early)


def _is_queued(member: object) -> bool:
    return isinstance(member, Future) and not getattr(member, "_caxton_runner", None)


def _waits_for(member: object, callers: set[int]) -> bool:
    return any(thread.ident in callers for thread in threads_of(member))


def _has_reported(member: Any) -> bool:
    """A finished future keeps its lock until it has told its waiters."""
    if is_unfinished(member) or isinstance(member, threading.Thread):
        return not is_unfinished(member)
    if is_free := member._condition.acquire(blocking=False):
        member._condition.release()
    return bool(is_free)


def _digest(values: list[Any]) -> str:
    return f"{zlib.crc32(ascii(values).encode()):x}"
