"""Bounds the suspended runs whose handlers stay in a worker."""

import asyncio
from collections.abc import Callable

from caxton._engine.suspension import Pin

CACHED_RUNS_DEFAULT = 1000
CACHED_BYTES_DEFAULT = 256 << 20
_IDLE_SECONDS = 60
# The other branches of a run behind a lock may hold locks too.
_BRANCH_SECONDS = 600

Evict = Callable[[], None]


class RunCache:
    """Lives on the I/O loop. Each kind of pin has its own limit."""

    def __init__(self, size: int, bytes_max: int = CACHED_BYTES_DEFAULT) -> None:
        for name, limit in (("cached_runs", size), ("cached_bytes", bytes_max)):
            if not isinstance(limit, int) or limit < 0:
                raise ValueError(f"{name} is {limit!r}, but must be an integer of at least 0")
        self.size, self._bytes_max, self._bytes = size, bytes_max, 0
        # The history sizes of the handlers that are not pinned, oldest first.
        self._sizes: dict[Evict, int] = {}
        self._pinned_max = max(size, CACHED_RUNS_DEFAULT)
        self._runs: dict[Pin, dict[Evict, asyncio.TimerHandle]] = {pin: {} for pin in Pin}
        # Only these calls may be evicted, so that a burst of short waits repeats nothing.
        self._old_calls: set[Evict] = set()

    def has_room_for_call(self) -> bool:
        return len(self._runs[Pin.CALL]) - len(self._old_calls) < self._pinned_max

    def add(self, evict: Evict, pin: Pin, has_timers: bool, size: int) -> None:
        runs = self._runs[pin]
        seconds = _BRANCH_SECONDS if pin is Pin.BRANCH else _IDLE_SECONDS
        runs[evict] = asyncio.get_running_loop().call_later(
            seconds, self._age, evict, pin, has_timers
        )
        if pin is Pin.NOTHING:
            self._sizes[evict] = size
            self._bytes += size
        while self._bytes > self._bytes_max:
            oldest = evict if size > self._bytes_max else next(iter(self._sizes))
            self.remove(oldest)
            oldest()
        while len(runs) > (self.size if pin is Pin.NOTHING else self._pinned_max):
            oldest = next(iter(runs))
            if pin is Pin.CALL and oldest not in self._old_calls:
                break
            self.remove(oldest)
            oldest()

    def remove(self, evict: Evict) -> None:
        self._old_calls.discard(evict)
        self._bytes -= self._sizes.pop(evict, 0)
        for runs in self._runs.values():
            if timer := runs.pop(evict, None):
                timer.cancel()

    def _age(self, evict: Evict, pin: Pin, has_timers: bool) -> None:
        if pin is Pin.CALL:
            self._old_calls.add(evict)
        elif not has_timers:
            evict()
