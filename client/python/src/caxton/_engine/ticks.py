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
        entries = {int(e.key[len(prefix) :].split("-")[0]): e for e in history.begun_in(prefix)}
        self._keys = {position: entry.key for position, entry in entries.items()}
        self._recorded = {at: deque(entry.result.decode().split()) for at, entry in entries.items()}
        self._names = {name for names in self._recorded.values() for name in names}
        self._pending: dict[str, asyncio.Future[None]] = {}
        self._ended: list[str] = []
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
        if len(self._ended) < _TIMERS_MAX and len(self._keys) < _ENTRIES_MAX:
            self._ended.append(detour.name)
        elif not self._full:
            self._full = True
            log.warning(_FULL, self._history.run_id)

    def replay_next(self, position: int) -> bool:
        """Ends the next timer that ended after this outcome, and returns whether there was one."""
        names = self._recorded.get(position)
        if not names or not (future := self._pending.pop(names[0], None)):
            return False
        names.popleft()
        self._activity.wake_task(future)
        return True

    def record(self, position: int) -> None:
        """Call this when the outcome after `position` is delivered."""
        if self._ended and position not in self._keys:
            keys = (f"{self._prefix}{position}-t{n}" for n in itertools.count(1))
            key = self._keys[position] = next(k for k in keys if k not in self._history.entries)
            # The entry counts as nested, so no replay waits for the code to begin it.
            origin = pb.Origin(turn=1, scope_length=len(self._prefix))
            step = {"value": True, "result": " ".join(self._ended).encode()}
            self._write(pb.RunItem(key=key, origin=origin, step=step))
        self._ended.clear()

    def since(self, turn: int) -> list[str]:
        return [key for position, key in self._keys.items() if position >= turn]
