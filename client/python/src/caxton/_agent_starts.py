"""Indexes the recorded starts of an agent's runs, so that a replay need not scan them."""

import json
import re
from collections import defaultdict
from collections.abc import Collection
from itertools import islice
from typing import NamedTuple

from caxton._engine.invocation import Invocation

BOUND = "="
_NUMBER = re.compile(r"(?<=\.)(\d+)/")


class Start(NamedTuple):
    input: str
    branch: str
    # The members that enclosing loops over sets have reached.
    members: str
    options: str = ""


class Clues(NamedTuple):
    """Digests that leave out the time."""

    input: str = ""
    # It is empty in sequential code, and begins with BOUND in a branch that has only one item.
    item: str = ""
    words: str = ""

    @property
    def variables(self) -> set[str]:
        """Each is a digest of a variable's name and value."""
        return set(self.item.split()[1:])


class RecordedStarts:
    def __init__(self, live: Invocation, stem: str) -> None:
        self.starts: dict[int, Start] = {}
        self.clues: dict[int, Clues] = {}
        self.numbers = _numbers(live, stem)
        # The runs that began after something that the history does not order.
        self.lagged: set[int] = set()
        self.raced = False
        self._all: dict[tuple[str, ...], dict[int, None]] = defaultdict(dict)
        for number in sorted(self.numbers):
            if (entry := live.history.entries.get(f"{stem}{number}/run")) and entry.result:
                fields = json.loads(entry.result)
                self.starts[number], self.clues[number] = Start(*fields[:4]), Clues(*fields[4:])
                for trait in self._traits(number):
                    self._all[trait][number] = None
                if entry.origin.lag_millis:
                    self.lagged.add(number)
                    # The first operations of a step always lag.
                    self.raced |= not entry.origin.scope_length or entry.origin.turn > 1
        self._unclaimed = {trait: dict(numbers) for trait, numbers in self._all.items()}

    def having(self, *trait: str) -> Collection[int]:
        return self._all.get(trait, ())

    def unclaimed(self, *trait: str) -> Collection[int]:
        return self._unclaimed.get(trait, ())

    def claim(self, number: int) -> int:
        for trait in self._traits(number):
            del self._unclaimed[trait][number]
        return number

    def _traits(self, number: int) -> list[tuple[str, ...]]:
        start, clues = self.starts[number], self.clues[number]
        return [
            (),
            ("branch", start.branch),
            ("branch", start.branch, start.input),
            ("options", start.options),
            ("input", start.input),
            ("input", start.input, start.options),
            ("wording", clues.input),
            ("wording", clues.input, start.options),
            ("item", clues.item),
            *(("variable", each) for each in clues.variables),
        ]


def _numbers(live: Invocation, stem: str) -> set[int]:
    """Reads each key once, however many steps run an agent."""
    entries, cache = live.history.entries, vars(live.history)
    seen, numbers = cache.get("agent_numbers", (0, defaultdict(set)))
    for key in islice(reversed(entries), len(entries) - seen):
        for match in _NUMBER.finditer(key):
            numbers[key[: match.start()]].add(int(match[1]))
    cache["agent_numbers"] = len(entries), numbers
    return set(numbers[stem])
