"""Tells a branch that queues behind other runs from one that a code change has removed."""

import math
import re
import time
from typing import Any

_QUIET_SECONDS = 5
_SAME_KEY_SECONDS_MAX = 600
_OTHER_KEY_SECONDS_MAX = 60
_WATCHED_MAX = 10_000
_LAG_MILLIS_MIN = 1000
# No name contains a digit.
_ANY_LAGGED = "0"

# The steps and effects whose code is running in this process.
calls: set[Any] = set()
_begun_at: dict[str, float] = {}


def name_of(key: str) -> str:
    return re.sub(r"\d+", "", key)


def watch(key: str) -> None:
    if len(_begun_at) > _WATCHED_MAX:
        _begun_at.clear()
    _begun_at.setdefault(name_of(key), -math.inf)


def note_begun(key: str, lagged: bool) -> None:
    if _begun_at and "caxton-" not in key:
        if lagged:
            _begun_at[_ANY_LAGGED] = time.monotonic()
        if (name := name_of(key)) in _begun_at:
            _begun_at[name] = time.monotonic()


def is_busy(waited: float) -> bool:
    """Whether any operation has passed a limiter lately. This is weak evidence, so it expires."""
    if any(call.origin.lag_millis > _LAG_MILLIS_MIN for call in calls.copy()):
        _begun_at[_ANY_LAGGED] = time.monotonic()
    recently = time.monotonic() - min(waited, _QUIET_SECONDS)
    return waited < _OTHER_KEY_SECONDS_MAX and _begun_at.get(_ANY_LAGGED, -math.inf) > recently


def is_queued(key: str, history: object, waited: float) -> bool:
    """Whether other runs are passing a limiter at which the watched operation may wait."""
    if waited > _SAME_KEY_SECONDS_MAX or "caxton-" in key:
        return False
    name, recently = name_of(key), time.monotonic() - min(waited, _QUIET_SECONDS)
    if is_busy(waited) or _begun_at.get(name, -math.inf) > recently:
        return True
    others = (call for call in list(calls) if call.scope.history is not history)
    if running := any(name_of(call.key) == name for call in others):
        _begun_at[name] = time.monotonic()
    return running


def is_queued_first(key: str, waited: float) -> bool:
    """The same for a step's first operation, which may instead wait for the step's own I/O."""
    # The keys of the enclosing steps often contain ids.
    own, name = name_of(key.rpartition("/")[2]), name_of(key)
    others = (call.key for call in calls.copy() if not key.startswith(call.key + "/"))
    if any(name_of(each.rpartition("/")[2]) == own for each in others):
        _begun_at[name] = time.monotonic()
    recently = time.monotonic() - min(waited, _QUIET_SECONDS)
    return waited < _OTHER_KEY_SECONDS_MAX and _begun_at.get(name, -math.inf) > recently
