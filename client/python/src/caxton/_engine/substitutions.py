"""Notices a replay in which another thread wins a lock, and acts instead of the recorded one."""

import re
from collections import defaultdict
from itertools import pairwise

from caxton._engine.history import History
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb

_ITEM = re.compile(r"[-_.:][^-_.:]*(\d.*)?$|\d")
_ADVICE = (
    "The order in which threads get a lock must not decide which effects run. Decide that in the "
    "handler's own thread"
)


class SubstitutionGuard:
    """A thread with a new effect may only have got its permit early, so it is presumed harmless."""

    def __init__(self, history: History) -> None:
        self._history = history
        self._unreached: dict[str, list[Message]] = defaultdict(list)
        self._presumed: dict[str, str] = {}
        self._last_join: Message = None

    def load(self) -> None:
        for entry, following in pairwise([*self._history.begun_in(""), None]):
            assert entry
            if entry.kind == pb.ENTRY_KIND_EFFECT:
                self._unreached[_family(entry.key)].append(entry)
            alone = not following or following.origin.turn > entry.origin.turn
            if entry.origin.after_threads and alone:
                self._last_join = entry

    def before(self, effect: Operation) -> str:
        """Returns the problem if an earlier pass finished its threads without this new effect."""
        reached, join = self._history.reached, self._last_join
        siblings = self._unreached.get(_family(effect.key), [])
        siblings[:] = [each for each in siblings if each.key not in reached]
        for recorded in siblings:
            if recorded.origin.turn > effect.scope.queue.position + 1:
                break
            if join and join.key not in reached and 0 < recorded.outcome < join.origin.turn:
                return f"{_describe(recorded.key, effect.key)}. {_ADVICE}"
            self._presumed.setdefault(recorded.key, effect.key)
        return ""

    def at_end(self) -> str:
        """Returns the problem if the recorded thread never followed."""
        for recorded, new in self._presumed.items():
            if recorded not in self._history.reached:
                return (
                    f"{_describe(recorded, new)}, so both calls were made. {_ADVICE}. "
                    "Redrive the run to accept both"
                )
        return ""


def _family(key: str) -> str:
    """Removes the item from a key such as pay-ann, pay7 or 7/pay."""
    return _ITEM.sub("", key.rpartition("/")[2])


def _describe(recorded: str, new: str) -> str:
    return f"a replay began effect '{new}' in place of the recorded '{recorded}'"
