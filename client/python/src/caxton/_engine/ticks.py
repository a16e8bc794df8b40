"""Records in one entry the timers of a polling loop that ended between two outcomes."""

import asyncio
import itertools
from collections import deque
from collections.abc import Callable

from caxton._engine.activity import Activity
from caxton._engine.history import History
from caxton._engine.places import Detour
from caxton._log import log
from caxton._protocol import Message, pb

_ENTRIES_MAX = 1000
_TIMERS_MAX = 20_000
_FULL = (
    "run %s has too many plain timers to record, so a replay may end later ones in another order. "
    "Use run.sleep or the timeout option of a step"
)


class Ticks:
    def __init__(
        self, history: History, prefix: str, activity: Activity, write: Callable[[Message], object]
    ) -> None:
        self._history, self._prefix, self._activity, self._write = history, prefix, activity, write
        self._positions: dict[str, int] = {}
        self._recorded: dict[int, deque[str]] = {}
        for entry in history.begun_in(prefix):
            at = self._positions[entry.key] = int(entry.key[len(prefix) :].split("-")[0])
            self._recorded.setdefault(at, deque()).extend(entry.result.decode().split())
        # The recorded timers that have yet to be replayed.
        self._names = {name for names in self._recorded.values() for name in names}
        self._pending: dict[str, asyncio.Future[None]] = {}
        self._ended: list[str] = []
        # The operations that began after one of those timers.
        self._followers: set[str] = set()
        self._full = False

    def started(self, detour: Detour) -> None:
        def end(_: object) -> None:
            if not (detour.claimed or detour.ended or detour.cancelled()):
                detour.claimed = True
                detour.resume()

        if detour.name in self._names:
            future = self._pending[detour.name] = detour.loop.create_future()
            future.add_done_callback(end)

    def ended(self, detour: Detour) -> None:
        if len(self._ended) < _TIMERS_MAX and len(self._positions) < _ENTRIES_MAX:
            self._ended.append(detour.name)
        elif not self._full:
            self._full = True
            log.warning(_FULL, self._history.run_id)

    def replay_next(self, position: int) -> bool:
        """Ends the next timer that ended after this outcome, and returns whether there was one."""
        names = self._recorded.get(position)
        # A timer that ended by itself in an earlier replay has been recorded twice.
        while names and names[0] not in self._names:
            names.popleft()
        if not names or not (future := self._pending.pop(names[0], None)):
            return False
        self._names.remove(names.popleft())
        self._activity.wake_task(future)
        return True

    def began(self, key: str) -> None:
        if self._ended:
            self._followers.add(key)

    def precede(self, key: str) -> bool:
        return key in self._followers

    def record(self, position: int) -> None:
        """Call this at the latest when the outcome after `position` is delivered."""
        if not self._ended:
            return
        keys = (f"{self._prefix}{position}-t{n}" for n in itertools.count(1))
        key = next(k for k in keys if k not in self._history.entries and k not in self._positions)
        self._positions[key] = position
        # The entry counts as nested, so no replay waits for the code to begin it.
        origin = pb.Origin(turn=1, scope_length=len(self._prefix))
        step = {"value": True, "result": " ".join(self._ended).encode()}
        self._write(pb.RunItem(key=key, origin=origin, step=step))
        self._ended.clear()
        self._followers.clear()

    def since(self, turn: int) -> list[str]:
        return [key for key, position in self._positions.items() if position >= turn]
