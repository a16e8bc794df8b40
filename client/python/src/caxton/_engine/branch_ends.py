"""Notices that an operation at the end of a branch has let another branch finish first.

Nothing recorded follows such an addition in its branch, so a replay cannot know that the other
branches should wait for it. That shows only when the code joins the branches.
"""

import itertools
import re
from collections import Counter
from collections.abc import Iterable
from typing import TYPE_CHECKING

from caxton._engine.history import History
from caxton._engine.keys import are_alternatives
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure

if TYPE_CHECKING:
    from caxton._engine.order import Ticket

# Followed by the outcome number of an addition that comes first in its turn, and by that turn.
_FIRST = "caxton-first-"
_MARKER = re.compile(rf"{_FIRST}(\d+)-(\d+)")
# A loop that polls another branch would otherwise grow in every replay.
_FIRSTS_PER_TURN_MAX = 3
# Code that begins an operation later than this may have waited for a plain timeout.
_PROMPT_MILLIS = 250
_CALLS = pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_CHILD


def overtaken(problem: str) -> FinalFailure:
    return FinalFailure(
        f"a replay {problem}, because new code has added an operation that let another branch "
        "finish first. Put that change behind run.version, and resume the run"
    )


def _is_replayed(entry: Message) -> bool:
    """Whether the old code has begun it, and every replay of that code would."""
    return not (entry.origin.inserted_at or entry.origin.owner or "caxton-" in entry.key)


class BranchEnds:
    def __init__(self, history: History, expected: Iterable[Message]) -> None:
        self._history = history
        self._old = [each for each in expected if _is_replayed(each)]
        self._unreached = {each.key for each in self._old}
        markers = [match.groups() for match in map(_MARKER.fullmatch, history.entries) if match]
        self._firsts = {int(outcome) for outcome, _ in markers}
        self._firsts_by_turn = Counter(int(turn) for _, turn in markers)
        # How many entries of each turn the code has yet to begin.
        self._missing = Counter(each.origin.turn for each in self._old)
        self._prompt = {e.origin.turn for e in self._old if e.origin.lag_millis <= _PROMPT_MILLIS}
        self._last_turn = max(self._missing, default=0)
        # The turn that an addition would now prolong, or 0 if the code has kept to its history.
        self._turn = 0
        # The open additions with their turns, before and after another outcome has passed them.
        self._open: dict[Ticket, int] = {}
        self._overtaken: dict[Ticket, int] = {}
        # Those among the latter in whose turn an entry was missing, and the waits among the rest.
        self._due: dict[Ticket, int] = {}
        self._waits: dict[Ticket, int] = {}
        # The markers for the overtaken additions that have ended, before and after a join.
        self._late: list[str] = []
        self._joined: list[str] = []
        # The branch and the thread that have observed the last outcome, and whether it was late.
        self._observer, self._thread, self._is_late = 0, 0, False
        # The branches that have gone on in another order, and the turn in which that began.
        self._joiners: set[int] = set()
        self._changed_turn = 0

    def comes_first(self, outcome: int) -> bool:
        return outcome in self._firsts

    def delivered(self, ticket: Ticket, position: int) -> None:
        assert ticket.number is not None
        late = self._overtaken.pop(ticket, 0)
        self._due.pop(ticket, None)
        self._waits.pop(ticket, None)
        # Otherwise an earlier pass has acted on this order, or it agrees with the whole history.
        is_fresh = ticket.origin.inserted_at >= self._last_turn and bool(self._unreached)
        self._is_late = bool(late) and is_fresh
        turn = late or self._open.pop(ticket, 0)
        has_room = self._firsts_by_turn[turn] < _FIRSTS_PER_TURN_MAX
        if self._is_late and has_room and not self.comes_first(ticket.number):
            self._late.append(f"{_FIRST}{ticket.number}-{turn}")
        self._pass_open(turn)
        is_old = ticket.number == position and not ticket.origin.inserted_at
        self._turn = turn or (position + 1 if is_old and position < self._last_turn else 0)
        if not ticket.is_timeout:
            self._observer, self._thread = ticket.branch, ticket.thread

    def take_markers(self, key: str, branch: int, position: int) -> list[str]:
        """Returns the markers that restore the order, if that must precede this operation."""
        joins = self._joins(branch)
        if self._is_late and joins and not self._skipped():
            self._note_change(branch, self._turn)
            self._joined += self._late
            self._late.clear()
        # While the code keeps to its history, one replay can serve all rounds of a loop.
        if turn := self._old_turn(key):
            may_defer = turn < self._last_turn and (turn == position + 1 or not joins)
        else:
            may_defer = bool(branch and self._turn) and not joins
        return [] if may_defer else self._joined

    def began(self, ticket: Ticket) -> str:
        """Returns the addition without which the code has reached a recorded operation."""
        old_turn, branch = self._old_turn(ticket.key), ticket.branch
        is_slow = ticket.origin.lag_millis > _PROMPT_MILLIS and not old_turn
        if is_slow and self._turn in self._prompt and self._joins(branch):
            self._pass_open(0)  # A plain timeout has overtaken them.
        if self._joins(branch):
            if addition := self._skipped(counts_waits=not old_turn):
                self._note_change(branch, turn := self._overtaken[addition])
                if old_turn == turn and branch != addition.branch:
                    return addition.key
            elif old_turn and not branch:
                self._clear()
        if old_turn:
            self._missing[old_turn] -= 1
            self._unreached.discard(ticket.key)
            self._turn = 0
            self._open.clear()
        # Another thread may only have started late.
        elif branch and self._turn and ticket.thread == self._thread:
            if self._is_late:
                self._overtake(ticket)
            else:
                self._open[ticket] = self._turn
        return ""

    def rival(self, call: Ticket) -> str:
        """Returns the recorded call that this new one may replace."""
        history = self._history
        if call.branch not in self._joiners or call.key in history.entries:
            return ""
        self._old = [each for each in self._old if each.key not in history.reached]
        for each in self._old:
            has_acted = each.kind in _CALLS or history.has_acted_in(each.key)
            # A branch's call may only be waiting for the addition.
            is_like = are_alternatives(each.key, call.key) if call.branch else not each.origin.site
            if has_acted and is_like and each.origin.turn >= self._changed_turn:
                return str(each.key)
        return ""

    def _old_turn(self, key: str) -> int:
        entry = self._history.entries.get(key)
        return int(entry.origin.turn) if entry and not entry.origin.inserted_at else 0

    def _joins(self, branch: int) -> bool:
        return self._observer not in (0, branch) or self._observer in self._joiners

    def _pass_open(self, turn: int) -> None:
        if turn != self._turn:
            for each in self._open:
                self._overtake(each)
            self._open.clear()
            self._turn = turn

    def _overtake(self, addition: Ticket) -> None:
        self._overtaken[addition] = self._turn
        # A step without an entry may be an old loser, but a wait would have left an entry.
        if self._missing[self._turn]:
            self._due[addition] = self._turn
        elif addition.kind > pb.ENTRY_KIND_VALUE and addition.origin.inserted_at:
            self._waits[addition] = self._turn

    def _skipped(self, counts_waits: bool = False) -> Ticket | None:
        """Returns an operation that is certainly new, and for which the code has not waited."""
        due = (each for each, turn in self._due.items() if self._missing[turn])
        additions = itertools.chain(due, self._waits if counts_waits else ())
        return next((each for each in additions if self._overtaken[each] != self._turn), None)

    def _note_change(self, branch: int, turn: int) -> None:
        self._joiners.add(branch)
        self._changed_turn = min(turn, self._changed_turn or turn)

    def _clear(self) -> None:
        for each in self._overtaken, self._due, self._waits, self._late, self._joiners:
            each.clear()
        self._changed_turn = 0
