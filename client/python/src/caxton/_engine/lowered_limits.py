"""Recognizes a shared limiter that now admits fewer operations than the histories need.

Each replay would otherwise hold all of its permits while it waits in vain for one more.
"""

import threading
import time
from dataclasses import dataclass
from typing import Protocol
from weakref import WeakSet

from caxton._engine import contention

# A single run gives up after about as long, so a permit may be taken elsewhere until then.
_EVIDENCE_SECONDS = 30
# The limit may be raised again.
_VALID_SECONDS = 60


class Replay(Protocol):
    deadline: float
    task_queue: str

    def open_calls(self) -> int: ...


@dataclass
class _Evidence:
    permits: int
    first: float
    last: float
    # The calls that were running at first, and may have held the other permits.
    calls: set[int]


_lock = threading.Lock()
_holders: WeakSet[Replay] = WeakSet()
_evidence: dict[tuple[str, str], _Evidence] = {}


def note_holder(replay: Replay) -> None:
    """The replay waits until its deadline with open operations, which may hold permits."""
    with _lock:
        _holders.add(replay)


def note_begun(replay: Replay, key: str) -> None:
    known = _evidence and _recent(replay, name := contention.name_of(key))
    if known and replay.open_calls() > known.permits:
        _evidence.pop((replay.task_queue, name), None)


def note_futile_wait(replay: Replay, name: str) -> None:
    now, known = time.monotonic(), _recent(replay, name)
    calls = set(map(id, contention.calls.copy()))
    if not _is_alone(replay):
        _evidence.pop((replay.task_queue, name), None)
    elif not known or known.permits != replay.open_calls():
        _evidence[replay.task_queue, name] = _Evidence(replay.open_calls(), now, now, calls)
    elif known.calls.isdisjoint(calls):
        known.last = now


def has_all_permits(replay: Replay, name: str) -> bool:
    """Whether successive replays have stalled with as many calls, and nobody has got more."""
    if not (known := _recent(replay, name)) or known.last - known.first < _EVIDENCE_SECONDS:
        return False
    return known.permits == replay.open_calls() and _is_alone(replay)


def _recent(replay: Replay, name: str) -> _Evidence | None:
    key = replay.task_queue, name
    if (known := _evidence.get(key)) and time.monotonic() - known.last > _VALID_SECONDS:
        _evidence.pop(key, None)
    return _evidence.get(key)


def _is_alone(replay: Replay) -> bool:
    with _lock:
        others = any(each is not replay and each.deadline > time.monotonic() for each in _holders)
    return not others and not any(call.origin.lag_millis for call in contention.calls.copy())
