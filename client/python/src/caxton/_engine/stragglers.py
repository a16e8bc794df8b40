"""Gives a slow branch a moment to begin an operation whose turn a resume has cleared.

The wait is short, because the operation may have been a reaction to the repaired failure.
"""

import time

from caxton._protocol import Message

_GRACE_SECONDS = 1


class Stragglers:
    def __init__(self, entries: list[Message], begun: set[str]) -> None:
        concurrent = (each for each in entries if each.origin.site or each.origin.lag_millis)
        self._entries = sorted(concurrent, key=lambda each: -each.outcome)
        self._begun = begun
        self.restart()

    def restart(self) -> None:
        self._deadline = time.monotonic() + _GRACE_SECONDS

    def precede(self, outcome: int) -> bool:
        entries = self._entries
        while entries and entries[-1].key in self._begun:
            entries.pop()
        if not entries or entries[-1].outcome > outcome:
            return False
        if time.monotonic() >= self._deadline:
            entries.clear()
        return bool(entries)
