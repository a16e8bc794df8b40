"""Decides on what terms an idle run is suspended."""

import asyncio
import math
import time
from collections import deque
from enum import Enum, auto
from typing import Any

from caxton._engine.history import History
from caxton._engine.observer import Observer
from caxton._engine.scope import Scope
from caxton._protocol import Message, pb

_CENTURY_MILLIS = 100 * 365 * 86_400_000
_UNSEEN_THREADS_MILLIS = 600_000
_RECHECK_MILLIS_MIN = 10_000
# How long a handler that cannot be cached keeps its grant for a lock, and for a timer.
_LOCK_SECONDS, _TIMER_SECONDS = 1, 60
_REASON_CHARACTERS_MAX = 240
# Examining more branches after each outcome would make a fan-out quadratic.
_EXAMINED_MAX = 128

_rechecks: deque[tuple[str, int]] = deque(maxlen=1000)


class Pin(Enum):
    """What a suspended handler has besides its history."""

    NOTHING = auto()
    # A branch that may be behind a lock or a timer. Evicting it costs later replays.
    BRANCH = auto()
    # A step or effect in progress. Evicting it repeats a call.
    CALL = auto()


class Host:
    """What the worker offers an invocation. These defaults are those of a message handler."""

    def cache_size(self) -> int | None:
        """Returns None if the handler cannot stay in the worker while its run is suspended."""
        return None

    def shared_loop(self) -> asyncio.AbstractEventLoop | None:
        """Returns the event loop of the worker's async handlers."""
        return None

    def observer(self, invocation: Any) -> Observer | None:
        return None

    def stops_at(self) -> float:
        """Returns the end of a stopping worker's grace period."""
        return math.inf

    def is_notified(self) -> bool:
        """Whether the cluster can report changes of the run."""
        return False

    def has_room_for_call(self) -> bool:
        """If not, a run with a call in progress keeps its grant, which slows the intake."""
        return True

    def expects_slot(self) -> bool:
        """Whether the run will probably find a free slot after a short wait."""
        return False

    def parked(self, pin: Pin) -> None:
        """The run is suspended, and its handler stays."""

    def wanted(self) -> None:
        """The suspended handler needs a grant again."""


def pin_of(root: Scope, paused: bool) -> Pin:
    if paused or root.framework or _has_running_code(root):
        return Pin.CALL
    return Pin.BRANCH if len(root.waiters) > _EXAMINED_MAX or root.outside_wait() else Pin.NOTHING


def _has_running_code(root: Scope) -> bool:
    return any(operation.inner or operation.racing for operation in root.running)


def recheck_millis(history: History) -> int:
    """When to replay an unwound handler that could have advanced. It doubles without progress."""
    now = int(1000 * time.time())
    # The count matters if the cluster's clock is ahead of the worker's, as in a test.
    count = min(20, _rechecks.count(place := (history.run_id, history.seen)))
    _rechecks.append(place)
    return max(_RECHECK_MILLIS_MIN << count, now - (history.latest_wall_millis or now))


def linger_seconds(root: Scope, awaited: list[Message]) -> float:
    """How long a pinned handler that cannot be cached stays idle before it is unwound."""
    soon = root.history.latest_wall_millis + 1000 * _TIMER_SECONDS
    due_soon = any(0 < entry.due_wall_millis < soon for entry in awaited)
    inner = [operation.inner for operation in root.running if operation.inner]
    working = any(each.activity.may_advance({w.future for w in each.waiters}) for each in inner)
    timed = working or root.activity.has_timers() or (due_soon and _has_running_code(root))
    return _TIMER_SECONDS if timed else _LOCK_SECONDS


def terms(
    root: Scope, cache_size: int | None, pin: Pin, pauses: list[tuple[str, float]]
) -> Message:
    suspend, wakes = pb.Suspend(), []
    if cache_size is None:
        wakes = [recheck_millis(root.history)] if root.outside_wait() else []
    elif pin is not Pin.NOTHING:
        suspend.cached, suspend.provisional_millis = True, _CENTURY_MILLIS
        suspend.exclusive = pin is Pin.CALL
    elif cache_size and root.activity.may_have_unseen_threads():
        suspend.cached, suspend.provisional_millis = True, _UNSEEN_THREADS_MILLIS
    else:
        suspend.cached = cache_size > 0
    if pauses:
        reason, end = min(pauses, key=lambda pause: pause[1])
        suspend.reason = reason.encode("ascii", "replace").decode()[:_REASON_CHARACTERS_MAX]
        wakes.append(max(1, int(1000 * (end - time.monotonic()))))
    suspend.wake_millis = min(wakes, default=0)
    return suspend
