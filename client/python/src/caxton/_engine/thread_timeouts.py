"""Makes the timeouts with which a handler's threads wait for each other end alike in every pass."""

import itertools
import threading
from collections.abc import Callable, Iterator

from caxton._engine import places
from caxton._engine.history import VOID
from caxton._engine.invocation import Invocation
from caxton._engine.operations import observe, start_remote
from caxton._engine.scope import Operation
from caxton._protocol import pb
from caxton._runtime import run_sync

_HOLD_SECONDS = 0.1
_SETTLING_POLLS = 50
# A loop that polls must not use up the run's entries.
IN_A_ROW_MAX = 8


def extend(wait: Callable[[float], bool], holds: Callable[[], bool], seconds: float) -> bool:
    """The time for which a replay has held up the wait does not count."""
    while holds():
        while holds():
            if wait(_HOLD_SECONDS):
                return True
        if wait(max(seconds, _HOLD_SECONDS)):
            return True
    return False


def is_overtaken(wait: Callable[[float], bool], is_reacting: Callable[[], object]) -> bool:
    """Lets an outcome that has already been delivered reach the waiting thread."""
    for _ in range(_SETTLING_POLLS):
        if not is_reacting():
            return wait(0)
        if wait(_HOLD_SECONDS / 10):
            return True
    return False


def keys_here(prefix: str) -> Iterator[str]:
    name = places.thread_name()
    return (f"{prefix}{name}-{number}" for number in itertools.count())


class BranchTimeout:
    """An expired wait of another thread than the handler's own, which is an outcome of its own."""

    def __init__(self, live: Invocation, prefix: str) -> None:
        self._live, self._queue = live, live.root.queue
        entries, keys = live.history.entries, keys_here(prefix)
        free = (k for k in keys if not self._queue.has_begun(k) and k + VOID not in entries)
        self.key = next(free) if places.place.get().expiries < IN_A_ROW_MAX else ""
        self.recorded = entries.get(self.key)

    def is_early(self) -> bool:
        with self._live.lock:
            self._live.check(self._live.root)
            if self.recorded and self.recorded.origin.turn <= self._queue.position + 1:
                return False
            missing = self._queue.missing()
            return bool(missing) and self._queue.holds_deadline(missing)

    def expire(self, condition: threading.Condition, seconds: float) -> Operation:
        """Returns in the timeout's turn. The caller then looks for its result once more."""
        live = self._live
        with live.lock:
            if not self.recorded and (missing := self._queue.missing()):
                live.divergence.reject_timeout(missing.key)
            operation = live.open(live.root, self.key, pb.ENTRY_KIND_VALUE)
            operation.ready, operation.origin.lag_millis = True, int(1000 * seconds)
            item = None if self.recorded else pb.RunItem(step={"value": True})
            start_remote(live, operation, item)
        places.count_expiry()
        condition.release()
        try:
            run_sync(observe(live, operation))
        finally:
            condition.acquire()
        return operation
