"""Tells by the caller's variables which item each of a node's equal calls is made for."""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping

from caxton._engine.variables import Variable
from caxton.langgraph._served.identity import fingerprint

# Random ids, times and prose may differ each time that a node runs.
_UNSTABLE = re.compile(r"[0-9a-f]{8}|\d:\d\d|\s.*\s|.{65}")
# The marks of an argument that looks like a lasting name, and of a number.
_NAME, _NUMBER = "!", "#"


def digests(variables: Iterable[Variable]) -> str:
    """A pool's worker is no item. Numbers come last, because many only count the items."""
    found = {}
    for name, value, is_argument in sorted(variables, key=lambda each: type(each.value) is int):
        if "worker" not in name.lower():
            is_name = is_argument and not _UNSTABLE.search(str(value))
            marks = _NAME * is_name + _NUMBER * (type(value) is int)
            found[fingerprint(name)[:4]] = marks + fingerprint(value)[:10]
    return " ".join(map("=".join, found.items()))


def _parse(digests: str) -> dict[str, str]:
    return dict(each.split("=") for each in digests.split())


class Items:
    def __init__(self, recorded: Mapping[int, str]) -> None:
        """`recorded` has the digests of each call's variables, by its place."""
        places: dict[str, dict[str, set[int]]] = defaultdict(lambda: defaultdict(set))
        for place, variables in recorded.items():
            for name, value in _parse(variables).items():
                places[name][value].add(place)
        telling = [(name, values) for name, values in places.items() if len(values) > 1]
        self._variables = sorted(telling, key=lambda each: -len(each[1]))

    def find(self, variables: str) -> set[int] | None:
        """Returns the places of the item's calls, which a new item lacks, or None if unknown."""
        own, names = _parse(variables), 0
        for name, values in self._variables:
            value = own.get(name, "")
            if value in values and len(values) >= names and not (names and _NUMBER in value):
                return values[value]
            if value not in values and _NAME in value and _NAME in next(iter(values)):
                names = max(names, len(values))
        return set() if names else None
