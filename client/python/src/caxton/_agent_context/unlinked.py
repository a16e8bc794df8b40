"""Watches the objects that a call has removed from its data, which the handler may still hold."""

from typing import Any

from caxton._agent_context.changes import are_same
from caxton._agent_context.snapshot import Snapshot
from caxton._agent_context.values import freeze_graph

# Begins the name of the root that such an object becomes once it has changed.
SLOT = "removed @"


class Unlinked:
    def __init__(self) -> None:
        self._known: dict[int, tuple[Any, Any, frozenset[object]]] = {}
        self._snapshot = Snapshot()

    def is_current(self) -> bool:
        return self._snapshot.is_current()

    def add(self, value: Any, before: Any, skip: frozenset[object]) -> None:
        self._known.setdefault(id(value), (value, before, skip))

    def take_changed(self, linked: frozenset[int]) -> list[tuple[Any, frozenset[object]]]:
        self._snapshot, changed = Snapshot(), []
        for key, (value, before, skip) in [*self._known.items()]:
            if key in linked:
                del self._known[key]
            elif not are_same(freeze_graph(value, self._snapshot, skip), before):
                del self._known[key]
                changed.append((value, skip))
        return changed
