"""Makes `concurrent.futures.wait` and `as_completed` report alike in every pass.

The time of `as_completed` can run out in the body of the caller's loop, which a replay passes
quickly. No wait sees that timeout, so the number of remaining jobs is recorded instead.
"""

import itertools
import sys
import time
import zlib
from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import _base
from functools import cache
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

from caxton._engine import places
from caxton._engine.function_hooks import wrap_in_place
from caxton._engine.history import VOID
from caxton._engine.job_order import RankedSet, by_end, by_start, has_raised, note_look
from caxton._engine.loop_hooks import Race
from caxton._engine.markers import record_unordered
from caxton._engine.thread_hooks import is_started_by_handler, node_branch
from caxton._engine.wait_hooks import handlers_activity

if TYPE_CHECKING:
    from caxton._engine.invocation import Invocation

_PREFIX = "caxton-timer-left-"
_LAST_WAIT_SECONDS = 0.01


@cache
def watch_completions(calling_invocation: Callable[[], Invocation | None]) -> None:
    plain = vars(_base)["_yield_finished_futures"]

    def yield_finished(finished: list[Any], waiter: Any, ref_collect: Any) -> Any:
        if not hasattr(waiter, "_caxton_deadline"):
            waiter._caxton_deadline = waiter._caxton_order = None
            if handlers_activity() and (live := calling_invocation()):
                # These had ended before the call. The last one is yielded first.
                finished.sort(key=by_end, reverse=True)
                names = sys._getframe(1).f_locals
                if race := _race(set(names["fs"])):
                    waiter._caxton_order = _Order(race)
                if "end_time" in names and not live.journal.older_cluster:
                    waiter._caxton_deadline = _Deadline(live, names["end_time"], names["fs"])
        batch, deadline = plain(finished, waiter, ref_collect), waiter._caxton_deadline
        if order := waiter._caxton_order:
            batch = map(order.next, batch)
        return deadline.limit(batch) if deadline and finished else batch

    vars(_base).update(
        _yield_finished_futures=yield_finished, time=SimpleNamespace(monotonic=_clock)
    )
    wrap_in_place(_base.wait, _wait)


def _race(members: set[Any]) -> Race | None:
    detours = (activity := handlers_activity()) and activity.detours
    return detours.race(members) if detours else None


def _wait(
    plain: Any, fs: Any, timeout: float | None = None, return_when: str = _base.ALL_COMPLETED
) -> Any:
    result = plain(fs, timeout, return_when)
    if not handlers_activity():
        return result
    is_race = return_when != _base.ALL_COMPLETED
    done = sorted(result.done, key=by_end if is_race else by_start)
    if is_race and done and (race := _race(result.done | result.not_done)):
        chosen = race(done)
        # A job that had failed may have succeeded in a retry.
        is_valid = return_when == _base.FIRST_COMPLETED or any(map(has_raised, chosen))
        done = chosen if is_valid else [*chosen, *done]
    winners = RankedSet(dict.fromkeys(done))
    for each in done:
        note_look(each)
    others = sorted((result.not_done | result.done) - winners, key=by_start)
    return result._make((winners, RankedSet(others)))


class _Order:
    """For each job that ends, returns the one whose turn it is."""

    def __init__(self, race: Race) -> None:
        self._race = race
        self._due = deque[Any]()
        # Those that have ended before their turn, and those whose turn came first.
        self._waiting: dict[Any, None] = {}
        self._early: set[Any] = set()

    def next(self, ended: Any) -> Any:
        if ended in self._early:
            self._early.remove(ended)
        else:
            self._waiting[ended] = None
        if not self._due:
            self._due += self._race([next(iter(self._waiting))])
            self._early.update(each for each in self._due if each not in self._waiting)
            for each in self._due:
                self._waiting.pop(each, None)
        note_look(self._due[0])
        return self._due.popleft()


def _clock() -> float:
    """Gives `as_completed` a brief wait after each result, which records any other timeout."""
    now, frame = time.monotonic(), sys._getframe(1)
    if frame.f_code.co_name == "as_completed" and handlers_activity():
        deadline = getattr(frame.f_locals.get("waiter"), "_caxton_deadline", None)
        if isinstance(deadline, _Deadline) and not deadline.has_waited:
            deadline.has_waited = True
            return min(now, deadline.end - _LAST_WAIT_SECONDS)
    return now


def timeout_of(error: BaseException | None) -> tuple[str, int] | None:
    """Returns the key of such a timeout, and the number of the last outcome before it."""
    return getattr(error, "_caxton_timeout", None)


class _Deadline:
    has_waited = False
    # The key of its timeout, and how many jobs were left then, or 0.
    _key, _recorded = "", 0

    def __init__(self, live: Invocation, end: float, left: set[Any]) -> None:
        """`as_completed` removes each future from `left` as it yields it."""
        self._live, self.end, self._left, self._total = live, end, left, len(left)
        self._space, self._after = live.key_space(), places.place.get().after
        self._caller = places.waiting_site() if live.framework_keys else places.thread_name()
        with live.lock:
            self._space.uses[self._caller] += 1
            self._name = f"{self._space.prefix} {self._space.uses[self._caller]}"

    def limit(self, batch: Iterator[Any]) -> Iterator[Any]:
        for future in batch:
            yield future
            if not self._recorded:
                self._find_record()
            if 0 < len(self._left) <= self._recorded:
                raise self._error()
        self.has_waited = False
        if self._left and time.monotonic() > self.end and not self._is_replaying():
            self._defer_record()
            raise self._error()

    def _find_record(self) -> None:
        entries, after = self._live.history.entries, places.place.get().after
        # The threads of a node have no stable names, so the body's last operation is a better one.
        name = after if self._live.framework_keys and after != self._after else self._name
        stem = f"{_PREFIX}{self._caller}-{zlib.crc32(name.encode()):x}"
        keys = (f"{stem}-{number}" for number in itertools.count())
        self._key = next(key for key in keys if key + VOID not in entries)
        self._recorded = int(entries[self._key].result or 0) if self._key in entries else 0

    def _defer_record(self) -> None:
        """A timeout that only makes the code fail must not expire again in the next try."""
        if branch := places.current_branch() or node_branch():
            return branch.defer_record(self._record, self._space.rounds)
        places.defer_record(self._record)
        if (detours := self._live.root.activity.detours) and is_started_by_handler():
            detours.share_deferred()  # Another thread may act on what this one has seen.

    def _is_replaying(self) -> bool:
        """Whether an earlier pass has got further."""
        with self._live.lock:
            return bool(self._recorded or self._live.root.queue.missing())

    def _record(self) -> None:
        if not self._recorded:
            self._recorded = len(self._left)
            record_unordered(self._live.scheduler.exchange, self._key, b"%d" % self._recorded)

    def _error(self) -> Exception:
        error = _base.TimeoutError(f"{len(self._left)} (of {self._total}) futures unfinished")
        vars(error)["_caxton_timeout"] = self._key, self._live.root.queue.position
        return error
