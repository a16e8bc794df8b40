"""Keeps a job from ending before the timeouts that expired while it was running.

The order of outcomes holds up a job only while it has an operation left. After its last one, it
could be late in one pass and in time in the next.
"""

import threading
import time
import zlib
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from typing import Any

from caxton._engine.blocked import ThreadWatch
from caxton._engine.invocation import Invocation
from caxton._engine.thread_waits import threads_of
from caxton._protocol import Message

_POLL_SECONDS = 0.01
# How long an expired wait may take to collect the jobs that have ended.
_COLLECTING_SECONDS = 0.1
_NAMES_MAX = 100


class JoinedJob:
    """A job or thread that the handler's own code has started, and may wait for."""

    is_ending = False

    def __init__(self, name: str, hold: Callable[["JoinedJob"], None]) -> None:
        self.name, self._hold = name, hold

    def end(self) -> None:
        """Call this on the job's thread, before its result is visible."""
        self._hold(self)
        # The future may outlive the run.
        del self._hold


class JoinedJobs:
    def __init__(self, live: Invocation, timeouts: Iterable[tuple[Message, list[str]]]) -> None:
        """Takes each recorded timeout with the jobs that were running."""
        self._live, self._queue, self._activity = live, live.root.queue, live.root.activity
        self._counts: Counter[str] = Counter()
        self._timeouts: dict[str, list[Message]] = defaultdict(list)
        for entry, names in timeouts:
            for name in names:
                self._timeouts[name].append(entry)

    def add(self, function: object, arguments: Iterable[object]) -> JoinedJob:
        """A job's name does not change if new code starts other kinds of jobs."""
        texts = [each[:100] for each in arguments if isinstance(each, str)]
        kind = _digest([getattr(function, "__name__", ""), *texts[:1]])
        self._counts[kind] += 1
        return JoinedJob(f"{kind}-{self._counts[kind]}", self._hold)

    def stop_for(self, members: list[Any], wait: Callable[[float], bool]) -> bool:
        """Lets no job end until an expired wait returns. Returns whether it has ended in time."""
        with self._live.lock:
            self._activity.collects_until = until = time.monotonic() + _COLLECTING_SECONDS
        ending = [each for each in members if (job := _job_of(each)) and job.is_ending]
        while any(map(_is_unfinished, ending)) and time.monotonic() < until:
            wait(_POLL_SECONDS / 10)
        self._activity.collects_until = time.monotonic() + _COLLECTING_SECONDS
        return wait(0)

    def running(self, members: list[Any]) -> list[str]:
        """Names the unfinished ones that are outside of operations. Queued ones come last."""
        callers = self._callers()
        free = [e for e in members if _is_unfinished(e) and not _is_among(e, callers)]
        free.sort(key=lambda each: isinstance(each, Future) and not each.running())
        return [job.name for job in map(_job_of, free[:_NAMES_MAX]) if job]

    def is_in_operation(self, members: list[Any]) -> bool:
        callers = self._callers()
        return any(thread.ident in callers for each in members for thread in threads_of(each))

    def _callers(self) -> set[int]:
        return {waiter.thread for waiter in self._live.root.waiters if not waiter.future}

    def _hold(self, job: JoinedJob) -> None:
        while True:
            with self._live.lock:
                if time.monotonic() >= self._activity.collects_until and not self._is_early(job):
                    job.is_ending = True
                    return
            ThreadWatch.stop()
            time.sleep(_POLL_SECONDS)

    def _is_early(self, job: JoinedJob) -> bool:
        queue, root = self._queue, self._live.root
        if job.name not in self._timeouts or root.returned or root.closed or self._live.ended.done:
            return False
        timeouts = self._timeouts[job.name]
        ahead = (each for each in timeouts if each.origin.turn > queue.last_observed())
        if all(queue.has_begun(each.key) for each in ahead):
            return False
        return bool(missing := queue.missing()) and queue.may_begin(missing)


def name_of(members: list[Any]) -> str:
    """Identifies a wait by its jobs. The name is empty if none of them has one."""
    names = sorted(job.name for job in map(_job_of, members) if job)
    return _digest(names) if names else ""


def _job_of(member: object) -> JoinedJob | None:
    return getattr(member, "_caxton_joined", None)


def _is_unfinished(member: Any) -> bool:
    return member.is_alive() if isinstance(member, threading.Thread) else not Future.done(member)


def _is_among(member: Any, callers: set[int]) -> bool:
    threads = (
        [member] if isinstance(member, threading.Thread) else vars(member).get("_caxton_runner")
    )
    return any(each.ident in callers for each in list(threads or ()))


def _digest(texts: list[str]) -> str:
    return f"{zlib.crc32(ascii(texts).encode()):x}"
