"""Notices a new effect that the code chose because a replay went on without a slow branch."""

from collections.abc import Iterable

from caxton._engine.contention import name_of
from caxton._protocol import Message, pb


class PassedBranches:
    """The items of a batch are independent, so only code that has joined branches is suspect."""

    def __init__(self) -> None:
        # The site of the branch that observed the last outcome, or 0 for the handler itself.
        self.observer = 0
        # For each passed key, the turn after which entries may depend on it.
        self._turns: dict[str, int] = {}
        self._joined = False
        # The latest recorded turn that the code has reached since the join.
        self._reached = 0

    def __bool__(self) -> bool:
        return bool(self._turns)

    def add(self, key: str, turn: int) -> None:
        if turn and "caxton-" not in key:
            self._turns[key] = turn

    def arrived_in_time(self, key: str) -> None:
        if not self._joined:
            self.discard(key)

    def discard(self, key: str) -> None:
        self._turns.pop(key, None)
        if not self._turns:
            self._joined, self.observer = False, 0

    def began(self, site: int, recorded: Message | None) -> None:
        self._joined |= self.observer not in (0, site)
        if self._joined and recorded:
            self._reached = max(self._reached, recorded.origin.turn)

    def rival(self, turn: int, unreached: Iterable[Message]) -> str:
        """Returns the recorded effect that a new one in this turn may replace."""
        if not self._joined or not self._turns:
            return ""
        key = min(self._turns, key=self._turns.__getitem__)
        if (first := self._turns[key]) > turn:
            return ""
        for each in unreached:
            removed = 0 < each.outcome < self._reached or name_of(each.key) == name_of(key)
            if each.kind == pb.ENTRY_KIND_EFFECT and each.origin.turn > first and not removed:
                return str(each.key)
        self._turns, self._joined, self.observer = {}, False, 0
        return ""
