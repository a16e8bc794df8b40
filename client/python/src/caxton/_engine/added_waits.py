"""Tells a new wait that delays a branch from one that runs beside it, such as a deadline."""

from typing import TYPE_CHECKING

from caxton._engine.history import History
from caxton._protocol import Message, pb

if TYPE_CHECKING:
    from caxton._engine.order import Ticket

_HELD_MILLIS_MAX = 60_000
# Otherwise a loop of very short sleeps would never reach the limit.
_PAUSE_MILLIS_MIN = 1000


class AddedWaits[T: Ticket](set[T]):
    """The open waits that new code may have added. They compete with the inserted calls."""

    # For how long consecutive waits have held up this turn. Replays agree on lengths, not clocks.
    _held_millis = 0.0

    def add(self, wait: T) -> None:
        wait.held_millis = self._held_millis
        super().add(wait)

    def delivered(self, ticket: T, in_order: bool) -> None:
        if in_order:
            self._held_millis = 0
        elif ticket in self and ticket.pause_millis is not None:
            end = ticket.held_millis + max(_PAUSE_MILLIS_MIN, ticket.pause_millis)
            self._held_millis = max(self._held_millis, end)

    def precede(self, missing: Message, open: set[T], history: History) -> bool:
        """A wait can come first in its turn if that holds up nothing, or only briefly."""
        waits = [each for each in self if each.origin.turn == missing.origin.turn]
        if not waits or len(open) == 1:
            return bool(waits)
        if missing.reused:
            # A fork may take another path, so only a wait that it has inherited counts.
            waits = [
                each for each in waits if (known := history.settled(each.key)) and known.reused
            ]
        # A sleep in place of an old one may be its new name.
        is_sleep = missing.kind == pb.ENTRY_KIND_SLEEP and not missing.origin.inserted_at
        if is_sleep or not any(map(_is_brief, waits)):
            return False
        # The code has removed the entry if it has begun an operation that once followed it.
        begun = filter(None, (history.entries.get(each.key) for each in open))
        return not any(0 < missing.outcome < each.origin.turn for each in begun)


def _is_brief(wait: Ticket) -> bool:
    length = wait.pause_millis
    return length is not None and wait.held_millis + length <= _HELD_MILLIS_MAX
