"""What the attempts of one agent share."""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from caxton._engine.invocation import Invocation
from caxton._engine.observer import Observer
from caxton._protocol import Message
from caxton._runtime import Promise
from caxton._worker.run_cache import RunCache
from caxton.run.run import Run

# This often, new tasks get a moment to take a slot, so that looping runs cannot starve them.
_YIELD_EVERY_SECONDS, _YIELD_SECONDS = 0.25, 0.1


@dataclass(frozen=True)
class Served:
    """A queue's handler, which returns the stored result, or None if it completed the task."""

    handler: Callable[[Run], Awaitable[bytes | None]]
    blocking: bool | Callable[[Message], bool]
    concurrency: int
    observe: Callable[[Invocation], Observer] | None = None


class Slots:
    """Limits the running handlers. A stateful agent has no cache."""

    def __init__(
        self, served: Served, cache: RunCache | None, on_change: Callable[[], None]
    ) -> None:
        self.cache, self.observe, size = cache, served.observe, served.concurrency
        # Resumed and redelivered grants need no credit, so credit alone is no bound.
        self.running = asyncio.Semaphore(size)
        self.free = self._size = size
        self.released_at = self._yielded_at = 0.0
        # Woken handlers, which get a slot before new tasks do.
        self.resuming: dict[Promise[None], None] = {}
        self.stops_at = math.inf
        self.draining = self.streaming = False
        self._on_change = on_change

    def has_spare(self) -> bool:
        """Whether so many slots are free that other runs will hardly take them all soon."""
        return 2 * self.free > self._size

    def take_without_credit(self) -> None:
        self.free -= 1
        asyncio.get_running_loop().call_soon(self._on_change)

    def _hand_over(self) -> None:
        if self.resuming and self.free > 0:
            del self.resuming[slot := next(iter(self.resuming))]
            self.take_without_credit()
            slot.set(None)

    def release(self) -> None:
        self.released_at = time.monotonic()
        self.free += 1
        if self.resuming and self.released_at - self._yielded_at > _YIELD_EVERY_SECONDS:
            self._yielded_at = self.released_at
            asyncio.get_running_loop().call_later(_YIELD_SECONDS, self._hand_over)
        else:
            self._hand_over()
        # Handlers that end in the same iteration share one message.
        asyncio.get_running_loop().call_soon(self._on_change)
