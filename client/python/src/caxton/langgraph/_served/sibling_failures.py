"""Tells a resume which failures of parallel nodes and tools an operation cannot have reacted to."""

from collections.abc import Iterator
from itertools import takewhile

from caxton._engine.invocation import Invocation
from caxton.errors import OperationFailed
from caxton.langgraph._served.except_clauses import may_have_shared
from caxton.langgraph._served.nodes import Node, calling_node


class SiblingFailures:
    def __init__(self, live: Invocation, root: Node) -> None:
        self._live, self._root = live, root
        # The operations whose failures have ended a node, and have not reached its parent yet.
        self.fatal: frozenset[str] = frozenset()
        # The `requests` of the nodes inside tools, by prefix.
        self.requests: dict[str, dict[object, str]] = {}
        # The exceptions that the code has got, until the tool that got one has returned.
        self.raised: dict[str, OperationFailed] = {}

    def first_unseen(self) -> int:
        """Returns its outcome number, or 0."""
        own = (calling_node() or self._root).requests
        if not self._live.history.failures or not (self.fatal or own):
            return 0

        def is_unseen(key: str) -> bool:
            other = self.requests.get(key.partition("/")[0] + "/", {})
            return key in self.fatal or any(other.get(g, call) != call for g, call in own.items())

        # A call beside one of its own tool may be a fallback for that one.
        if own and any(not is_unseen(key) for key in self._related_calls()):
            return 0
        failures = self._live.history.failures
        latest_first = sorted(failures, key=failures.__getitem__, reverse=True)
        unseen = takewhile(lambda key: is_unseen(key) and not self._is_shared(key), latest_first)
        return min((failures[key] for key in unseen), default=0)

    def _is_shared(self, key: str) -> bool:
        """A sibling that learns of a failure through a variable or an event may be its fallback."""
        delivered = key not in self._live.scheduler.operations
        return delivered and key in self.raised and may_have_shared(self.raised[key])

    def _related_calls(self) -> Iterator[str]:
        """Yields the running operations of all tools, and of the nodes around the caller."""
        around = {each.prefix for each in (calling_node() or self._root).lineage()}
        for operation in self._live.root.running:
            prefix = operation.key.partition("/")[0] + "/"
            if prefix in around or prefix in self.requests:
                yield operation.key
