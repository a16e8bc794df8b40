"""Notices a replay in which another thread wins a lock, and acts instead of the recorded one."""

import re
from itertools import pairwise

from caxton._engine.history import History
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._protocol import Message, pb

_KINDS = (pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_CHILD)
_ADVICE = (
    "The order in which threads get a lock must not decide which effects run. Decide that in the "
    "handler's own thread. If the code has changed, put the change behind run.version"
)


class SubstitutionGuard:
    """A thread with a new effect may only have got its permit early, so it is presumed harmless."""

    def __init__(self, history: History) -> None:
        self._history = history
        self._unreached: list[Message] | None = None
        self._presumed: dict[str, str] = {}
        self._last_join: Message = None

    def _load(self) -> list[Message]:
        entries = self._history.begun_in("")
        for entry, following in pairwise([*entries, None]):
            assert entry
            alone = not following or following.origin.turn > entry.origin.turn
            if entry.origin.after_threads and alone:
                self._last_join = entry
        return [entry for entry in entries if entry.kind in _KINDS]

    def before(self, effect: Operation) -> str:
        """Returns the problem if an earlier pass finished its threads without this new effect."""
        effects = self._load() if self._unreached is None else self._unreached
        reached, join, words = self._history.reached, self._last_join, _outer_words(effect.key)
        self._unreached = [each for each in effects if each.key not in reached]
        for recorded in (each for each in self._unreached if words & _outer_words(each.key)):
            if join and join.key not in reached and 0 < recorded.outcome < join.origin.turn:
                return f"{_describe(recorded.key, effect.key)}. {_ADVICE}"
            if not self._presumed:
                log.warning("run %s: %s", self._history.run_id, _describe(recorded.key, effect.key))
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


def _outer_words(key: str) -> set[str]:
    """One names the action in pay-ann, pay7 or ann/pay. Bare names are alike."""
    words = [""] if key.isalpha() else re.findall("[A-Za-z]+", key) or [""]
    return {words[0], words[-1]}


def _describe(recorded: str, new: str) -> str:
    return f"a replay began '{new}' in place of the recorded '{recorded}'"
