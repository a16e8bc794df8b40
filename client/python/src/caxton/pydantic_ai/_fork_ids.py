"""Recognises the keys that differ from the original run's only by ids that a fork draws again."""

import re

from caxton._engine.history import History

UUID_RESULT = re.compile(rb'"[0-9a-f-]{36}"')
# A shorter part of an id could match by chance.
_PART = 6


def _parts(text: str) -> list[str]:
    return [text[start : start + _PART] for start in range(len(text) - _PART + 1)]


def _without(name: str, hidden: frozenset[int]) -> str:
    return "".join("*" if index in hidden else each for index, each in enumerate(name))


class ForkIds:
    def __init__(self, history: History, steps: tuple[str, ...], names: set[str]) -> None:
        self._history, self._steps, self._names = history, steps, names
        self._unread = {key for key in history.entries if key.startswith(steps)} if steps else set()
        self._parts: set[str] = set()
        # By the positions of an id, the original's names without those positions.
        self._shapes: dict[frozenset[int], set[str]] = {}

    def note_value(self, key: str) -> None:
        if key.startswith(self._steps):
            self._unread.add(key)

    def is_renamed(self, name: str) -> bool:
        for entry in list(filter(None, map(self._history.settled, self._unread))):
            self._unread.remove(entry.key)
            if UUID_RESULT.fullmatch(entry.result):
                text = entry.result.decode().strip('"')
                self._parts.update(_parts(text), _parts(text.replace("-", "")))
        starts = (n for n, part in enumerate(_parts(name.lower())) if part in self._parts)
        if not (hidden := frozenset(start + n for start in starts for n in range(_PART))):
            return False
        if hidden not in self._shapes:
            self._shapes[hidden] = {_without(each, hidden) for each in self._names}
        return _without(name, hidden) in self._shapes[hidden]
