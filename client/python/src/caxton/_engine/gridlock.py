"""Ends a deadlock among replays that each hold permits of a shared limiter and need more.

All but the oldest replay yield their permits, and return one after another.
"""

import threading
import time
from dataclasses import dataclass

from caxton._engine import contention

POLL_SECONDS = 0.25
# This is below a replay's patience, and unlike the usual lengths of timers.
_STUCK_SECONDS = 3.2
# Timers can look like a deadlock, so it has to be detected again.
_EPISODE_SECONDS = 15
_PROOF_SECONDS = 1.5
_RETURN_SECONDS = 2
_SPACING_SECONDS = 0.1
_COOLDOWN_SECONDS = 60


@dataclass
class _Wait:
    key: str
    begun: set[str]
    since: float
    polled: float


class Gridlock:
    """Replays are identified by numbers, in the order of their starts."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._lock = threading.Lock()
        self._waits: dict[int, _Wait] = {}
        # The names of the limited operations, while replays yield.
        self._names: set[str] = set()
        # The wait that must end soon if permits were the cause.
        self._test: _Wait | None = None
        self._began = self._last_return = self._next_review = 0.0

    def leave(self, replay: int) -> None:
        if self._waits:
            with self._lock:
                self._waits.pop(replay, None)

    def delay(self, replay: int, key: str, begun: set[str]) -> float:
        """Notes a wait for `key`. Returns when the replay should start again, or 0 to wait on."""
        with self._lock:
            now, wait = time.monotonic(), self._waits.get(replay)
            if not wait or wait.key != key:
                wait = self._waits[replay] = _Wait(key, begun, now, now)
            wait.polled = now
            if now >= self._next_review:
                self._review(now)
            if contention.name_of(key) not in self._names or self._oldest() is wait:
                return 0
            del self._waits[replay]
            self._last_return = max(now + _RETURN_SECONDS, self._last_return + _SPACING_SECONDS)
            return self._last_return - now

    def _oldest(self) -> _Wait | None:
        waits = (self._waits[replay] for replay in sorted(self._waits))
        return next((each for each in waits if contention.name_of(each.key) in self._names), None)

    def _review(self, now: float) -> None:
        self._next_review = now + POLL_SECONDS
        self._waits = {n: w for n, w in self._waits.items() if now - w.polled < 4 * POLL_SECONDS}
        running = {contention.name_of(call.key) for call in contention.calls.copy()}
        if now > min(self._last_return + _RETURN_SECONDS, self._began + _EPISODE_SECONDS):
            self._names = set()
        if not self._names:
            return self._detect(now, running)
        oldest, busy = self._oldest(), not running.isdisjoint(self._names)
        if busy or (self._test and self._test.key in self._test.begun):
            self._test = None
        waited = now - max(self._began, oldest.since) if oldest else 0
        disproved = self._test and now - self._began > _PROOF_SECONDS
        if disproved or (not busy and waited > _STUCK_SECONDS):
            # The cause is a timer, a code change or a lowered limit.
            self._names, self._next_review = set(), now + _COOLDOWN_SECONDS

    def _detect(self, now: float, running: set[str]) -> None:
        waits = (each for each in self._waits.values() if each.key not in each.begun)
        stuck = [each for each in waits if now - each.since > _STUCK_SECONDS]
        wanted = {contention.name_of(each.key) for each in stuck}
        if len(stuck) < 2 or wanted & running:
            return
        begun = {contention.name_of(key) for each in stuck for key in each.begun.copy()}
        # Nobody begins an operation that new code has removed.
        if wanted & begun:
            self._names = wanted | begun
            self._test = self._oldest()
            self._began = self._last_return = now
        else:
            self._next_review = now + _PROOF_SECONDS


gridlock = Gridlock()
