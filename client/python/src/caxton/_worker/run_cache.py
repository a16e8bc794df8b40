"""Bounds the suspended runs whose handlers stay in a worker."""

import asyncio
from collections.abc import Callable

from caxton._engine.suspension import Pin

CACHED_RUNS_DEFAULT = 1000
_IDLE_SECONDS = 60
# The other branches of a run behind a lock may hold locks too.
_BRANCH_SECONDS = 600

Evict = Callable[[], None]


class RunCache:
    """Lives on the I/O loop. Each kind of pin has its own limit."""

    def __init__(self, size: int) -> None:
        if not isinstance(size, int) or size < 0:
            raise ValueError(f"cached_runs is {size!r}, but must be an integer of at least 0")
        self.size = size
        self._pinned_max = max(size, CACHED_RUNS_DEFAULT)
        self._runs: dict[Pin, dict[Evict, asyncio.TimerHandle]] = {pin: {} for pin in Pin}
        # Only these calls may be evicted, so that a burst of short waits repeats nothing.
        self._old_calls: set[Evict] = set()

    def has_room_for_call(self) -> bool:
        return len(self._runs[Pin.CALL]) - len(self._old_calls) < self._pinned_max

    def add(self, evict: Evict, pin: Pin, has_timers: bool) -> None:
        runs = self._runs[pin]
        seconds = _BRANCH_SECONDS if pin is Pin.BRANCH else _IDLE_SECONDS
        runs[evict] = asyncio.get_running_loop().call_later(
            seconds, self._age, evict, pin, has_timers
        )
        while len(runs) > (self.size if pin is Pin.NOTHING else self._pinned_max):
            oldest = next(iter(runs))
            if pin is Pin.CALL and oldest not in self._old_calls:
                break
            self.remove(oldest)
            oldest()

    def remove(self, evict: Evict) -> None:
        self._old_calls.discard(evict)
        for runs in self._runs.values():
            if timer := runs.pop(evict, None):
                timer.cancel()

    def _age(self, evict: Evict, pin: Pin, has_timers: bool) -> None:
        if pin is Pin.CALL:
            self._old_calls.add(evict)
        elif not has_timers:
            evict()
