"""Notices a replay in which another thread wins a lock, and acts instead of the recorded one."""

import re
from itertools import pairwise

from caxton._engine.history import History
from caxton._engine.keys import are_alternatives, outer_words
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._protocol import Message, pb

_KINDS = (pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_CHILD)
_REPORT = "/:o"
_ADVICE = (
    "The order in which threads get a lock must not decide which effects run. Decide that in the "
    "handler's own thread. If the code has changed, put the change behind run.version"
)


class SubstitutionGuard:
    """A thread with a new effect may only have got its permit early, so it is presumed harmless."""

    def __init__(self, history: History) -> None:
        self._history = history
        self._unreached: list[Message] | None = None
        # The effects that threads began, by their outer words: all, and the inserted ones.
        self._begun: dict[str, str] = {}
        self._inserted: dict[str, str] = {}
        # Those that began before their recorded turn, by their action.
        self._early: dict[str, str] = {}
        self._last_join: Message = None

    def _load(self) -> list[Message]:
        entries = self._history.begun_in("")
        for entry, following in pairwise([*entries, None]):
            assert entry
            alone = not following or following.origin.turn > entry.origin.turn
            if entry.origin.after_threads and alone:
                self._last_join = entry
        return [entry for entry in entries if entry.kind in _KINDS]

    def began(self, effect: Operation) -> None:
        """Notes an effect or child of a thread that the handler has started."""
        if recorded := self._history.entries.get(effect.key):
            words = dict.fromkeys(outer_words(effect.key), effect.key)
            self._begun |= words
            if recorded.origin.inserted_at:
                self._inserted |= words
            elif recorded.origin.turn > effect.origin.turn > 0:
                self._early[_action(effect.key)] = effect.key

    def before(self, effect: Operation) -> str:
        """Returns the problem if an earlier pass finished its threads without this new effect."""
        unreached = self._update()
        reached, join, words = self._history.reached, self._last_join, outer_words(effect.key)
        of_threads = (e for e in unreached if e.origin.site or not e.origin.after_threads)
        for recorded in (each for each in of_threads if words & outer_words(each.key)):
            if join and join.key not in reached and 0 < recorded.outcome < join.origin.turn:
                return f"{_describe(recorded.key, effect.key)}. {_ADVICE}"
            if not self._inserted:
                log.warning("run %s: %s", self._history.run_id, _describe(recorded.key, effect.key))
            self._inserted |= dict.fromkeys(words, effect.key)
        return ""

    def twin(self, effect: Operation) -> str:
        """Returns a missing call from the same line of code, unless it is another item's."""
        keys = (each.key for each in self._update() if each.origin.site == effect.origin.site)
        return next((key for key in keys if are_alternatives(key, effect.key)), "")

    def after_threads(self, turn: float) -> list[Message]:
        """Returns a failed entry for each recorded call that the finished threads have left out.

        A redrive resets the failures of such an entry, which accepts the omission.
        """
        suspected = self._begun or self._inserted
        reports = []
        for recorded in self._update() if suspected else ():
            if recorded.origin.after_threads or recorded.origin.turn > turn:
                continue
            earlier = self._history.entries.get(key := recorded.key + _REPORT)
            if (not earlier or earlier.failures) and (problem := self._omission(recorded)):
                # The entry counts as nested, so it has no place in the order.
                origin = pb.Origin(turn=1, scope_length=len(key))
                failure = f"{problem}. {_ADVICE}. Redrive the run to accept this"
                reports.append(pb.RunItem(key=key, origin=origin, step={"failure": failure}))
        return reports

    def may_recover(self) -> bool:
        """Whether another replay can still match the history."""
        return bool(self._early) and not self._inserted

    def _omission(self, recorded: Message) -> str:
        rivals = self._begun if recorded.origin.inserted_at else {}
        for word in sorted(outer_words(recorded.key)):
            if rival := self._inserted.get(word) or rivals.get(word):
                return f"{_describe(recorded.key, rival)}, so both calls were made"
        early = self._early.get(_action(recorded.key))
        return f"{_describe(recorded.key, early)}, whose result would be lost" if early else ""

    def _update(self) -> list[Message]:
        effects = self._load() if self._unreached is None else self._unreached
        self._unreached = [each for each in effects if each.key not in self._history.reached]
        return self._unreached


def _action(key: str) -> str:
    """Removes the item from send-mail-7, pay-ann or ann/pay."""
    name = re.sub(r"(/\d+)+$", "", key).rpartition("/")[2]
    numbered = re.sub(r"([-_.:][a-zA-Z]*)?\d.*", "", name)
    return numbered if numbered != name else re.sub("[-_.:][a-zA-Z]*$", "", name)


def _describe(recorded: str, new: str) -> str:
    return f"a replay began '{new}' in place of the recorded '{recorded}'"
