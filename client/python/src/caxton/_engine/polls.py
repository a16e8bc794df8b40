"""Gives a thread that asks whether its job is done the same answers in every pass."""

import json
import threading
import time
import weakref
from concurrent.futures import Future
from dataclasses import dataclass
from typing import Any

from caxton._engine.invocation import Invocation
from caxton._engine.markers import record_unordered
from caxton._engine.places import Place, place
from caxton._log import log
from caxton.errors import FinalFailure

_PREFIX = "caxton-timer-poll-"
_ENTRIES_MAX = 1000
# A replay shortens a longer loop that ended with the job.
_IN_A_ROW_MAX = 8
_WAIT_SECONDS, _POLL_SECONDS = 60, 0.005
_FULL = "run %s calls Future.done() too often to record the answers. Use concurrent.futures.wait"


@dataclass
class _Answers:
    # How often the answer was False, and whether True followed.
    pending: int = 0
    done: bool = False
    # The asking thread's last operation, and its questions since then.
    after: str = ""
    in_a_row: int = 0


class Polls:
    """Records answers only before an operation that may depend on them, so a retry asks again."""

    def __init__(self, live: Invocation) -> None:
        self._live, self._entries = live, 0
        self._recorded: dict[str, tuple[int, bool]] = {}
        while entry := live.history.entries.get(f"{_PREFIX}{self._entries}"):
            self._recorded.update(json.loads(entry.result))
            self._entries += 1
        # The new answers that only one branch knows, and those that it may have passed on.
        self._private: dict[tuple[int, ...], dict[str, tuple[int, bool]]] = {}
        self._shared: dict[str, tuple[int, bool]] = {}

    def watch(self, future: Future[Any], job: Place) -> None:
        asker, answers = (threading.get_ident(), _branch()), _Answers()
        polls, name = weakref.ref(self), ".".join(map(str, job.thread[:-1]))

        def done() -> bool:
            own = polls()
            if own and not answers.done and asker == (threading.get_ident(), _branch()):
                return own._answer(future, name, answers)
            return Future.done(future)

        future.done = done  # type: ignore[method-assign]

    def share(self) -> None:
        if self._private:
            with self._live.lock:
                self._shared |= self._private.pop(_branch(), {})

    def record(self) -> None:
        self.share()
        if self._shared:
            if self._entries < _ENTRIES_MAX:
                key, result = f"{_PREFIX}{self._entries}", json.dumps(self._shared).encode()
                record_unordered(self._live.scheduler.exchange, key, result)
            elif self._entries == _ENTRIES_MAX:
                log.warning(_FULL, self._live.grant.task_id)
            self._shared, self._entries = {}, self._entries + 1

    def _answer(self, future: Future[Any], name: str, answers: _Answers) -> bool:
        live = self._live
        if live.scope().owner or live.ended.done or live.root.returned:
            return Future.done(future)
        pending, done = self._recorded.get(name, (0, False))
        after = place.get().after
        answers.in_a_row = answers.in_a_row + 1 if answers.after == after else 1
        answers.after = after
        if answers.pending < pending:
            answers.done = done and answers.in_a_row > _IN_A_ROW_MAX and Future.done(future)
        else:
            if done:
                self._wait_for(future)
            answers.done = Future.done(future)
            if not done:
                with live.lock:
                    own = self._private.setdefault(_branch(), {})
                    own[name] = answers.pending + (not answers.done), answers.done
        answers.pending += not answers.done
        return answers.done

    def _wait_for(self, future: Future[Any]) -> None:
        deadline = time.monotonic() + _WAIT_SECONDS
        while not Future.done(future):
            self._live.check()
            if time.monotonic() > deadline:
                problem = (
                    "a replay waited in vain for a future that had been done at this point. "
                    "Move slow work and limiters into steps, and resume the run"
                )
                raise self._live.fail(FinalFailure(problem))
            time.sleep(_POLL_SECONDS)


def _branch() -> tuple[int, ...]:
    return place.get().thread[:-1]
