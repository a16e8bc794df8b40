"""Gives a thread that asks whether its job is done the same answers in every pass."""

import json
import linecache
import sys
import threading
import time
import weakref
import zlib
from collections import Counter, defaultdict
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field
from types import FrameType
from typing import Any

from caxton._engine.branches import Branch
from caxton._engine.invocation import Invocation
from caxton._engine.job_order import NumberedFuture
from caxton._engine.markers import record_unordered
from caxton._engine.places import Place, note_poll, place
from caxton._log import log
from caxton.errors import FinalFailure

_PREFIX = "caxton-timer-poll-"
_ENTRIES_MAX = 1000
# A replay shortens a longer loop that ended with the job.
_IN_A_ROW_MAX, _LOOP_SECONDS = 8, 5
_WAIT_SECONDS, _POLL_SECONDS = 60, 0.005
_FULL = "run %s calls Future.done() too often to record the answers. Use concurrent.futures.wait"

# For each series, how often the answer was False, and whether True followed.
_Answers = dict[str, tuple[int, bool]]


@dataclass
class _Series:
    """The questions about one job that one line asks between two operations of its thread."""

    name: str
    asked: int = 0
    in_a_row: int = 0
    begun: float = field(default_factory=time.monotonic)


@dataclass
class _Job:
    polls: weakref.ref[Polls]
    name: str
    # The checksums of the lines that asked in earlier passes.
    lines: list[str]
    asker: object
    done: bool = False
    known: dict[object, _Series] = field(default_factory=dict)
    marks: dict[object, str] = field(default_factory=dict)
    counts: Counter[str] = field(default_factory=Counter)

    def series(self, caller: FrameType) -> _Series:
        line = caller.f_code.co_filename, caller.f_lineno
        if (where := (line, place.get().after)) not in self.known:
            mark = self.marks[line] = self.marks.get(line) or self._mark(*line)
            self.counts[mark] += 1
            self.known[where] = _Series(f"{self.name}-{mark}-{self.counts[mark]}")
        return self.known[where]

    def _mark(self, file: str, number: int) -> str:
        """Names a line by its text. An edited line inherits the name that its file has lost."""
        own = _checksum(linecache.getline(file, number))
        unused = [each for each in self.lines if each not in self.counts]
        if own in self.lines or not unused:
            return own
        present = {_checksum(text) for text in linecache.getlines(file) if "done" in text}
        return next((each for each in unused if each not in present), own)


class _PolledFuture(NumberedFuture):
    _caxton_job: _Job

    def done(self) -> bool:
        job = self._caxton_job
        if not job.done and job.asker == _asker() and (polls := job.polls()):
            job.done = polls.answer(self, job.series(sys._getframe(1)))
            return job.done and super().done()
        return super().done()


class NodeFuture(NumberedFuture):
    branch: Branch | None = None

    def done(self) -> bool:
        if not (done := super().done()):
            note_poll(sys._getframe(1), self.branch)
        return done


def watch_node_polls(future: Any, branch: Branch) -> None:
    if type(future) is NumberedFuture:
        future.__class__, vars(future)["branch"] = NodeFuture, branch
        future.add_done_callback(branch.note_end)


class Polls:
    """Records answers only before an operation that may depend on them, so a retry asks again."""

    def __init__(self, live: Invocation) -> None:
        self._live, self._entries = live, 0
        self._recorded: _Answers = {}
        while entry := live.history.entries.get(f"{_PREFIX}{self._entries}"):
            self._recorded.update(json.loads(entry.result))
            self._entries += 1
        # The new answers that only one branch knows, and those that it may have passed on.
        self._private: dict[object, _Answers] = {}
        self._shared: _Answers = {}
        # The series in which each thread asked last.
        self._last: dict[object, _Series] = {}
        self._lines: dict[str, list[str]] = defaultdict(list)
        for name in self._recorded:
            job, line, _ = name.split("-")
            self._lines[job].append(line)

    def watch(self, future: Any, job: Place) -> None:
        if type(future) is NumberedFuture:
            name = ".".join(map(str, job.thread[:-1]))
            lines = self._lines.get(name, [])
            vars(future)["_caxton_job"] = _Job(weakref.ref(self), name, lines, _asker())
            future.__class__ = _PolledFuture

    def share(self) -> None:
        if self._private:
            with self._live.lock:
                self._shared |= self._private.pop(_asker(), {})

    def record(self) -> None:
        self.share()
        answers, self._shared = self._shared, {}
        if answers and self._entries < _ENTRIES_MAX:
            key, result = f"{_PREFIX}{self._entries}", json.dumps(answers).encode()
            record_unordered(self._live.scheduler.exchange, key, result)
        elif answers and self._entries == _ENTRIES_MAX:
            log.warning(_FULL, self._live.grant.task_id)
        self._entries += bool(answers)

    def answer(self, future: Future[Any], series: _Series) -> bool:
        live = self._live
        if live.scope().owner or live.ended.done or live.root.returned:
            return Future.done(future)
        pending, done = self._recorded.get(series.name, (0, False))
        series.asked += 1
        # A loop over several jobs also learns their order, so it is shortened later.
        series.in_a_row = series.in_a_row + 1 if self._last.get(_asker()) is series else 1
        self._last[_asker()] = series
        is_long = series.in_a_row > _IN_A_ROW_MAX or time.monotonic() > series.begun + _LOOP_SECONDS
        # A loop that gave up at a deadline may now ask more often.
        if series.asked <= (pending if done else 2 * pending - 1):
            return done and is_long and Future.done(future)
        if done:
            wait_for_job(live, lambda: Future.done(future))
            return True
        done = Future.done(future)
        with live.lock:
            self._private.setdefault(_asker(), {})[series.name] = series.asked - done, done
        return done


def wait_for_job(live: Invocation, is_over: Callable[[], bool], extra_seconds: float = 0) -> None:
    deadline = time.monotonic() + _WAIT_SECONDS + extra_seconds
    while not is_over():
        live.check()
        if time.monotonic() > deadline:
            problem = (
                "a replay waited in vain for a future that had been done at this point. "
                "Move slow work and limiters into steps, and resume the run"
            )
            live.divergence.replay_again(live.root, problem)
            raise live.fail(FinalFailure(problem))
        time.sleep(_POLL_SECONDS)


def _checksum(line: str) -> str:
    return f"{zlib.crc32(line.strip().encode()):x}"


def _asker() -> object:
    return threading.get_ident(), place.get().thread[:-1]
