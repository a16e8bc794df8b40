"""Finds the key that an operation had before a fork drew the ids of a step again."""

import re
from bisect import bisect_left
from collections import defaultdict

from caxton._engine.history import History

UUID_RESULT = re.compile(rb'"[0-9a-f-]{36}"')
# A shorter part of an id could match by chance.
_PART = 6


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


def _id_parts(text: str) -> list[str]:
    return _parts(text) + _parts(text.replace("-", ""))


class ForkIds:
    def __init__(
        self,
        history: History,
        tool: str,
        steps: tuple[str, ...],
        names: set[str],
        ids: dict[str, str],
    ) -> None:
        self._history, self._tool, self._steps, self._ids = history, tool, steps, ids
        self._names = sorted(name.lower() for name in names)
        self._unread = {key for key in history.entries if key.startswith(steps)} if steps else set()
        # For each part of a new id, the same part of the original one. Ids can share a part.
        self._parts: dict[str, set[str]] = defaultdict(set)

    def note_value(self, key: str) -> None:
        if key.startswith(self._steps):
            self._unread.add(key)

    def is_renamed(self, name: str) -> bool:
        """Whether it is one of the original's names, but with new ids."""
        history = self._history
        settled = sorted(filter(None, map(history.settled, self._unread)), key=history.number)
        self._unread -= {entry.key for entry in settled}
        keys = {entry.key.removeprefix(self._tool): entry.key for entry in settled}
        for value, new in ids_of(history, keys).items():
            for old in filter(None, map(self._ids.get, self._originals(value))):
                for part, original in zip(_id_parts(new), _id_parts(old), strict=True):
                    self._parts[part].add(original)
        return bool(self._originals(name.lower()) - {name.lower()})

    def _originals(self, name: str) -> set[str]:
        # The user's text beside a part may continue the id by chance, so it can also be unchanged.
        choices = [{each} for each in name]
        for start, part in enumerate(_parts(name)):
            for original in self._parts.get(part, ()):
                for index, each in enumerate(original, start):
                    choices[index].add(each)
        found = {""}
        for characters in choices:
            longer = (prefix + each for prefix in found for each in characters)
            found = {prefix for prefix in longer if self._following(prefix).startswith(prefix)}
        return {each for each in found if self._following(each) == each}

    def _following(self, prefix: str) -> str:
        index = bisect_left(self._names, prefix)
        return self._names[index] if index < len(self._names) else ""
