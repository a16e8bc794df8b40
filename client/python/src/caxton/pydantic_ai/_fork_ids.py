"""Finds the key that an operation had before a fork drew the ids of a step again."""

import re
from itertools import product

from caxton._engine.history import History

UUID_RESULT = re.compile(rb'"[0-9a-f-]{36}"')
# A shorter part of an id could match by chance.
_PART = 6
# So many characters of the user's text beside such a part may continue the id by chance.
_OVERLAPS = range(5)


def ids_of(history: History, keys: dict[str, str]) -> dict[str, str]:
    """Returns the ids among these operations, by name."""
    entries = ((name, history.settled(key)) for name, key in keys.items())
    return {
        name.lower(): entry.result.decode().strip('"')
        for name, entry in entries
        if entry and UUID_RESULT.fullmatch(entry.result)
    }


def _parts(text: str) -> list[str]:
    return [text[start : start + _PART] for start in range(len(text) - _PART + 1)]


class ForkIds:
    def __init__(
        self, history: History, tool: str, steps: tuple[str, ...], originals: dict[str, str]
    ) -> None:
        self._history, self._tool, self._steps, self._originals = history, tool, steps, originals
        self._unread = {key for key in history.entries if key.startswith(steps)} if steps else set()
        # For each part of a new id, the same part of the original one.
        self._parts: dict[str, str] = {}

    def note_value(self, key: str) -> None:
        if key.startswith(self._steps):
            self._unread.add(key)

    def earlier_names(self, name: str) -> set[str]:
        """Returns, in lower case, what the name may have been with the original ids."""
        history = self._history
        settled = sorted(filter(None, map(history.settled, self._unread)), key=history.number)
        self._unread -= {entry.key for entry in settled}
        keys = {entry.key.removeprefix(self._tool): entry.key for entry in settled}
        for value, new in ids_of(history, keys).items():
            for old in filter(None, map(self._originals.get, {value, *self._translated(value)})):
                for dash in ("-", ""):
                    parts = (_parts(each.replace("-", dash)) for each in (new, old))
                    self._parts.update(zip(*parts, strict=True))
        return self._translated(name.lower())

    def _translated(self, name: str) -> set[str]:
        old: dict[int, str] = {}
        for start, part in enumerate(_parts(name)):
            old.update(enumerate(self._parts.get(part, ""), start))
        return {
            "".join(
                old.get(n, each) if n - left in old and n + right in old else each
                for n, each in enumerate(name)
            )
            for left, right in (product(_OVERLAPS, _OVERLAPS) if old else ())
        }
