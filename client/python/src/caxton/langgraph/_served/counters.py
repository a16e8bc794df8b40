"""Keeps the counts of LangChain's call limits across attempts.

LangGraph does not save their channels. Other such values stay unsaved, as secrets must.
"""

from typing import Any

from langgraph.channels import UntrackedValue

Counts = dict[str, Any]


class Counter(UntrackedValue[Any]):
    """Mirrors its value in `counts` if that is an integer or a dict of integers."""

    def __init__(self, original: UntrackedValue[Any], counts: Counts) -> None:
        super().__init__(original.typ, original.guard)
        self.key, self._counts = original.key, counts

    def copy(self) -> Any:
        plain = UntrackedValue(self.typ, self.guard)
        plain.key, plain.value = self.key, self.value
        return plain

    def from_checkpoint(self, checkpoint: Any) -> Any:
        loaded = type(self)(self, self._counts)
        loaded.value = self._counts.get(self.key, loaded.value)
        return loaded

    def update(self, values: Any) -> bool:
        if changed := super().update(values):
            self._counts.pop(self.key, None)
            parts = self.value.values() if isinstance(self.value, dict) else [self.value]
            if all(type(each) is int for each in parts):
                self._counts[self.key] = self.value
        return changed


def counting(channels: dict[str, Any], counts: Counts) -> dict[str, Any]:
    return {n: Counter(c, counts) if type(c) is UntrackedValue else c for n, c in channels.items()}
