"""Finds the effects whose lost try may have got past a version marker that new code adds."""

from collections.abc import Sequence

from caxton._engine.keys import RETRY, paths
from caxton._protocol import Message, pb

_UNSETTLED = pb.EFFECT_STATE_BEGUN, pb.EFFECT_STATE_UNKNOWN


def in_doubt(entries: Sequence[Message]) -> set[str]:
    """Leaves out each effect whose try has stopped at an operation inside it."""
    lost = {each.key: each.interrupted_position for each in entries if each.state in _UNSETTLED}
    for entry in entries if lost else ():
        for outer in paths(entry.key.rpartition("/")[0]):
            if outer in lost and RETRY not in entry.key and _has_stopped_at(entry, lost[outer]):
                del lost[outer]
    return set(lost)


def _has_stopped_at(entry: Message, interrupted: int) -> bool:
    if not interrupted:
        is_wait = entry.kind > pb.ENTRY_KIND_VALUE and entry.kind != pb.ENTRY_KIND_CLEANUP
        return bool(is_wait or entry.state in _UNSETTLED)
    # Code often starts the other kinds without waiting for them.
    blocks = entry.kind in (pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_QUESTION)
    has_ended = 0 < entry.ended_position <= interrupted
    return bool(blocks and entry.begun_position <= interrupted and not has_ended)
