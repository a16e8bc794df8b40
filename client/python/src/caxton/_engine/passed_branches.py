"""Notices that the code has made another choice because a replay went on without a slow branch."""

import math

from caxton._engine.contention import name_of
from caxton._engine.history import LOSER, History
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure

_CALLS = pb.ENTRY_KIND_EFFECT, pb.ENTRY_KIND_CHILD
_WAITS = pb.ENTRY_KIND_SIGNAL, pb.ENTRY_KIND_SLEEP, pb.ENTRY_KIND_QUESTION


def replaced(recorded: str, key: str) -> FinalFailure:
    return FinalFailure(
        f"a replay began '{key}' in place of the recorded '{recorded}'. A clock or a shared "
        "limiter must not decide which effect runs: choose before you wait for the limiter, and "
        "use run.sleep for deadlines. If the code has changed, put the change behind run.version"
    )


def lost_race(winner: str, key: str) -> FinalFailure:
    return FinalFailure(
        f"a replay reached '{key}' with another outcome in place of the recorded '{winner}'. "
        "Take a limiter's permit inside the step or effect, and put changes to concurrent code "
        "behind run.version"
    )


class PassedBranches:
    """The items of a batch are independent, so only code that has joined branches is rejected."""

    def __init__(self, history: History) -> None:
        self._history = history
        # The site of the branch that observed the last outcome, or 0 for the handler itself.
        self.observer = 0
        # Further replays have not helped.
        self.tolerant = False
        # A sibling may have held the permit of the first passed operation.
        self.lost_permit = False
        # The first key that an inserted operation has passed.
        self._bypassed = ""
        # Whether `_bypassed` is only a guess from `suspect`, which later evidence withdraws.
        self._is_suspected = False
        # Another call from one of these is the same addition in another item.
        self._added_sites: set[int] = set()
        self._insertions: set[int] = set()
        self._by_outcome: dict[int, str] = {}
        # For each passed key, the turn after which entries may depend on it.
        self._turns: dict[str, int] = {}
        self.joined = False
        self._first = math.inf
        # The turn of the latest recorded wait that the code has begun since the join, and
        # the same as of the last outcome that it observed without a new call.
        self._begun_wait = self._reached = 0

    def __bool__(self) -> bool:
        return bool(self._turns)

    def add(self, key: str, outcome: int, raced: bool) -> None:
        if key == self._bypassed:
            self.end_suspicion()  # The key has certainly been passed, so the guess is obsolete.
        # Otherwise sequential code has probably been reordered.
        if raced:
            self._by_outcome[outcome] = key
        self._note(key, outcome)

    def inserted(self, origin: Message) -> None:
        if self._bypassed not in self._turns:
            self._insertions.clear()
            self._added_sites.clear()
        self._added_sites.add(origin.site)
        if origin.inserted_at >= self._history.last_turn:
            self._insertions.add(origin.inserted_at)

    def take_losers(self, certain: bool) -> list[str]:
        """Returns the markers that keep the latest insertions from coming first again."""
        insertions, self._insertions = sorted(self._insertions), set()
        return [f"{LOSER}{at}" for at in insertions if self._bypassed in self._turns or certain]

    def bypass(self, key: str, turn: int) -> None:
        self.end_suspicion()
        if self._bypassed not in self._turns:
            self._bypassed = key
        self._note(key, turn)

    def suspect(self, key: str, turn: int) -> None:
        """The key may follow another addition, and have lost a race while that was open."""
        if not self:
            self.bypass(key, turn)
            self._is_suspected = bool(self)

    def end_suspicion(self) -> None:
        if self._is_suspected:
            self._is_suspected = False
            self.discard(self._bypassed)
            self._bypassed = ""

    def _note(self, key: str, turn: int) -> None:
        if turn and "caxton-" not in key:
            self._turns[key], self._first = turn, min(turn, self._first)

    def arrived_in_time(self, key: str) -> None:
        if not self.joined:
            self.discard(key)

    def discard(self, key: str) -> None:
        self._turns.pop(key, None)
        if not self._turns:
            self._clear()

    def began(self, site: int, key: str) -> None:
        recorded = self._history.entries.get(key)
        if recorded and recorded.origin.turn <= self._first:
            return
        self.joined |= self.observer not in (0, site)
        if self.joined and recorded and recorded.kind in _WAITS:
            self._begun_wait = max(self._begun_wait, recorded.origin.turn)

    def advanced(self) -> None:
        """A wait beside a new call may belong to a branch that does not depend on the race."""
        self._reached = self._begun_wait

    def lost_cause(self, key: str, position: int) -> str:
        """Returns the passed operation that led to this one before, if another has done so now."""
        if not self.joined or not (recorded := self._history.entries.get(key)):
            return ""
        origin, bypassed = recorded.origin, "" if self._is_suspected else self._bypassed
        cause = self._by_outcome.get(origin.turn - 1, "")
        has_other_cause = origin.turn <= position or bypassed
        if has_other_cause and cause in self._turns and cause not in self._history.reached:
            return cause
        is_early = origin.turn > position + 1 and not origin.lag_millis
        return bypassed if is_early and bypassed in self._turns else ""

    def rival(self, key: str, origin: Message, threads: bool) -> tuple[str, bool]:
        """Returns the recorded call that a new one may replace, and whether to reject it."""
        history = self._history
        is_addition = (
            self._bypassed in self._turns and origin.site and origin.site in self._added_sites
        )
        if is_addition or self._first > origin.turn or key in history.entries:
            return "", False
        is_tolerant = self.tolerant or self._is_suspected
        if not self.joined and (is_tolerant or history.reached.issuperset(self._turns)):
            return "", False
        passed, sibling = min(self._turns, key=self._turns.__getitem__), ""
        for each in history.begun_in(""):
            if each.key in history.reached or each.origin.turn <= self._turns[passed]:
                continue
            if threads and each.origin.site:
                continue  # Threads take their permits in any order.
            if self._is_suspected and origin.site and not each.origin.site:
                continue  # A new branch's call does not replace one of the handler's own.
            name = name_of(each.key)
            removed = 0 < each.outcome < self._reached or name == name_of(passed)
            if not removed and (each.kind in _CALLS or history.has_acted_in(each.key)):
                batched = 0 != origin.site == each.origin.site and name == name_of(key)
                if not batched:
                    return each.key, self.joined or self._had_finished(each.key)
                sibling = each.key
        if not sibling:
            self._clear()
        return sibling, bool(sibling) and self._had_finished(sibling)

    def _had_finished(self, call: str) -> bool:
        """Whether an earlier pass got beyond this call's branches, with nothing outstanding."""
        last, end = 0.0, self._history.entries[call].outcome
        for each in self._history.begun_in(""):
            is_own = not each.origin.site and "caxton-" not in each.key
            if is_own and each.origin.turn > max(last, self._first):
                return 0 < end < each.origin.turn and each.key not in self._history.reached
            last = max(last, each.outcome or math.inf)
        return False

    def _clear(self) -> None:
        self._turns, self._first, self.joined, self.observer = {}, math.inf, False, 0
        self._bypassed, self._is_suspected = "", False
