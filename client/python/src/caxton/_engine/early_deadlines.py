"""Tells the next try of a step which deadline its first operation has met."""

from caxton._engine.places import Detour
from caxton._engine.scope import Operation, Scope

TOLERANCE_MILLIS = 10


class EarlyDeadlines:
    """The deadlines that a step sets before its first operation. Their ends are not recorded."""

    _has_expired = False

    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._started: list[Detour] = []

    def start(self, deadline: Detour) -> None:
        while self._started and self._started[-1].cancelled():
            self._started.pop()
        self._started.append(deadline)

    def began(self, operation: Operation) -> None:
        # If one has expired, the next try could not tell it from the one that was met.
        if not self._has_expired:
            lengths = (each.millis or 0 for each in self._started if not each.cancelled())
            operation.origin.timer_millis = min(lengths, default=0)

    def was_met(self, deadline: Detour) -> bool:
        """Call this when the time is up. The operation may now be queuing at a limiter."""
        entries = self._scope.history.begun_in(self._scope.prefix)
        millis = entries[0].origin.timer_millis if entries else 0
        is_same = bool(millis) and abs(millis - (deadline.millis or 0)) <= TOLERANCE_MILLIS
        self._has_expired |= not is_same
        return is_same
