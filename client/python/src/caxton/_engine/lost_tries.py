"""Finds the effects whose lost try may have got past a version marker that new code adds."""

from collections.abc import Sequence

from caxton._engine.keys import RETRY, paths
from caxton._protocol import Message, pb

_UNSETTLED = pb.EFFECT_STATE_BEGUN, pb.EFFECT_STATE_UNKNOWN


def in_doubt(entries: Sequence[Message]) -> set[str]:
    """Leaves out each effect whose try is known to have stopped at an operation inside it."""
    lost = {entry.key: entry.interrupted_position for entry in entries if entry.state in _UNSETTLED}
    for entry in entries if lost else ():
        if entry.kind != pb.ENTRY_KIND_VALUE:
            for outer in paths(entry.key.partition(RETRY)[0].rpartition("/")[0]):
                if outer in lost and (not lost[outer] or _was_open(entry, lost[outer])):
                    del lost[outer]
    return set(lost)


def _was_open(entry: Message, position: int) -> bool:
    # A resume clears the count of a call that it retries.
    retried = entry.failure and not entry.failures and entry.kind < pb.ENTRY_KIND_VALUE
    has_ended = 0 < entry.ended_position <= position and not retried
    return bool(entry.begun_position <= position and not has_ended)
