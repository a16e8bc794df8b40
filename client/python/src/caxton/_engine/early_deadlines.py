"""Tells the next try of a step which deadline its first operation has met."""

import time

from caxton._engine import contention
from caxton._engine.places import Detour
from caxton._engine.scope import Operation, Scope

TOLERANCE_MILLIS = 10
# The deadline may also be another one of the same length, which limits the step's own I/O.
_HOLD_SECONDS = 5
_PRUNED_AT_MIN = 8


class EarlyDeadlines:
    """The deadlines that a step sets before its first operation. Their ends are not recorded."""

    _has_expired = False
    _held_since = 0.0
    _pruned_at = _PRUNED_AT_MIN

    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._started: list[Detour] = []

    def start(self, deadline: Detour) -> None:
        # A deadline refers to its task, and so to the task's result.
        if len(self._started) >= self._pruned_at:
            self._started = [each for each in self._started if not each.cancelled()]
            self._pruned_at = 2 * len(self._started) + _PRUNED_AT_MIN
        self._started.append(deadline)

    def began(self, operation: Operation) -> None:
        # If one has expired, the next try could not tell it from the one that was met.
        if not self._has_expired:
            lengths = (each.millis or 0 for each in self._started if not each.cancelled())
            operation.origin.timer_millis = min(lengths, default=0)

    def holds(self, deadline: Detour) -> bool:
        """Call this when the time is up. The operation may now be queuing at a limiter."""
        entries = self._scope.history.begun_in(self._scope.prefix)
        millis = entries[0].origin.timer_millis if entries else 0
        if millis and abs(millis - (deadline.millis or 0)) <= TOLERANCE_MILLIS:
            self._held_since = self._held_since or time.monotonic()
            waited = time.monotonic() - self._held_since
            contention.watch(entries[0].key)
            is_queued = contention.is_queued_first(entries[0].key, waited)
            if waited < _HOLD_SECONDS or (is_queued and not self._has_later_deadline(millis)):
                self._scope.note_wait()
                return True
        self._has_expired = True
        return False

    def _has_later_deadline(self, millis: int) -> bool:
        """A long hold could let it expire, and choose a fallback."""
        scope = self._scope
        while scope.owner:
            scope = scope.owner.scope
            # An open operation that is not running is a wait.
            if scope.activity.has_timers() or not scope.running.issuperset(scope.queue.open):
                return True
        lengths = (each.millis or 0 for each in self._started if not each.cancelled())
        return max(lengths, default=0) > millis + TOLERANCE_MILLIS
