"""Bounds the suspended runs whose handlers stay in a worker."""

import asyncio
from collections.abc import Callable

CACHED_RUNS_DEFAULT = 1000
_IDLE_SECONDS = 60

Evict = Callable[[], None]


class RunCache:
    """Lives on the I/O loop. Pinned runs have more state than their histories, so they have
    their own limit and do not expire.
    """

    def __init__(self, size: int) -> None:
        if not isinstance(size, int) or size < 0:
            raise ValueError(f"cached_runs is {size!r}, but must be an integer of at least 0")
        self.size = size
        self._plain: dict[Evict, asyncio.TimerHandle] = {}
        self._pinned: dict[Evict, None] = {}

    def add(self, evict: Evict, pinned: bool) -> None:
        if pinned:
            self._pinned[evict] = None
        else:
            self._plain[evict] = asyncio.get_running_loop().call_later(_IDLE_SECONDS, evict)
        limits = (self._plain, self.size), (self._pinned, max(self.size, CACHED_RUNS_DEFAULT))
        for runs, limit in limits:
            if len(runs) > limit:
                self.remove(oldest := next(iter(runs)))
                oldest()

    def remove(self, evict: Evict) -> None:
        self._pinned.pop(evict, None)
        if timer := self._plain.pop(evict, None):
            timer.cancel()
