"""Tells by the callers' variables which item each of a node's equal concurrent calls is for."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from itertools import groupby

from caxton._engine.variables import Variable
from caxton.langgraph._served.identity import fingerprint

# A pool's worker is no item, and the digest of a short secret could be reversed.
_SKIPPED = re.compile(
    r"worker|pass(word|wd|code|phrase)|pwd|secret|token|api_?key|auth|card|cv[cv]|ssn|pin|otp"
)
# The marks of an argument and of a number.
_ARGUMENT, _NUMBER = "!", "#"
# The digests of values, by those of their names.
Digests = dict[str, str]


def digests(variables: Iterable[Variable]) -> Digests:
    found = {}
    for name, value, is_argument in variables:
        if not any(map(_SKIPPED.fullmatch, re.split(r"\.|(?<!api)_", name.lower()))):
            marks = _ARGUMENT * is_argument + _NUMBER * (type(value) is int)
            found[marks + fingerprint(name)[:4]] = fingerprint(value)[:8]
    return found


class Items:
    """The calls that have one name and input."""

    def __init__(self, recorded: Mapping[int, Digests]) -> None:
        """`recorded` has the variables that earlier executions have saved, by the call's place."""
        self._places: dict[str, dict[str, set[int]]] = defaultdict(dict)
        for place, variables in recorded.items():
            for name, value in variables.items():
                self._places[name].setdefault(value, set()).add(place)
        telling = sorted((n for n, each in self._places.items() if len(each) > 1), key=self._rank)
        self._ranks = [[*names] for _, names in groupby(telling, self._rank)]
        # The variables that have had a recorded value again.
        self._lasting: set[str] = set()
        self._saved, self._callers = set(recorded), set[int]()
        self._unsaved: dict[int, Digests] = {}
        self._first: Digests | None = None

    def _rank(self, name: str) -> tuple[int, bool]:
        """Many numbers only count the items."""
        return -len(self._places[name]), _NUMBER in name

    def find(self, variables: Digests) -> set[int] | None:
        """Returns the places of the item's calls, which a new item lacks, or None if unknown."""
        for names in self._ranks:
            known = [n for n in names if variables.get(n) in self._places[n]]
            if known:
                self._lasting.update(known)
                return set.intersection(*(self._places[n][variables[n]] for n in known)) or None
            if any(_ARGUMENT in n and n in variables and n in self._lasting for n in names):
                return set()
        return None

    def add(self, place: int, caller: int, variables: Digests) -> Iterator[tuple[int, Digests]]:
        """Yields what to save: the variables that differ, once there are several callers."""
        first = self._first = variables if self._first is None else self._first
        self._callers.add(caller)
        if place not in self._saved:
            self._unsaved[place] = variables
        while self._unsaved and len(self._callers) > 1:
            place, own = self._unsaved.popitem()
            other = variables if own is first else first
            self._saved.add(place)
            if differing := {n: value for n, value in own.items() if other.get(n) != value}:
                yield place, differing
