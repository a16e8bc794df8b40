"""Finds a point of one run again in another, whose keys and timing may differ."""

from collections import Counter
from collections.abc import Hashable

EVERY = "every"


class Points:
    """The points of one kind that a run has passed."""

    def __init__(self, target: Hashable = None) -> None:
        self.target = target
        # Keys can be random and concurrent calls end in any order, so the best name comes first.
        self.names: dict[tuple[str, int, str], tuple[Hashable, ...]] = {}
        self._twins: Counter[Hashable] = Counter()

    def reach(self, id: tuple[str, int, str], *paths: Hashable) -> bool:
        """Returns whether to interrupt the run here."""
        if id in self.names:
            return False
        self._twins.update(paths)
        self.names[id] = *((path, self._twins[path]) for path in paths), len(self.names)
        return self.target == EVERY or self.target in self.names[id]
