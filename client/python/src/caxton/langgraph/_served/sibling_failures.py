"""Tells a resume which failures of parallel nodes and tools an operation cannot have reacted to."""

import math
from collections.abc import Iterator

from caxton._engine.invocation import Invocation
from caxton._protocol import pb
from caxton._runtime import is_blocking
from caxton.errors import OperationFailed
from caxton.langgraph._served import except_clauses as clauses
from caxton.langgraph._served.nodes import Node, Place, calling_node


class SiblingFailures:
    def __init__(self, live: Invocation, root: Node) -> None:
        self._live, self._root = live, root
        # The code of an earlier execution may have stored its knowledge of failures up to this one.
        self._inherited = live.history.seen
        # The operations whose failures have ended a node, and have not reached its parent yet.
        self.fatal: frozenset[str] = frozenset()
        # The exceptions that the code has got, until the tool that got one has returned.
        self.raised: dict[str, OperationFailed] = {}
        # The failures that leave their node's function without telling anyone.
        self._escaped: set[str] = set()
        self._places: dict[str, Place] = {}

    def enter(self, node: Node) -> None:
        self._places[node.prefix] = node.place

    def note(self, error: OperationFailed) -> None:
        self._escaped.discard(error.key)
        # Other threads begin calls while this one unwinds.
        if is_blocking() and clauses.will_leave(self._place(error.key).code):
            self._escaped.add(error.key)
        self.raised[error.key] = error

    def first_unseen(self) -> int:
        """Returns its outcome number, or 0."""
        history, node = self._live.history, calling_node() or self._root
        own, lineage = node.place, node.lineage()
        has_siblings = any(each.parent and len(each.parent.children) > 1 for each in lineage)
        if not (has_siblings or history.failures):
            return 0
        # A call beside one of its own tool may be a fallback for that one.
        if own.requests and any(not self._is_beside(own, key) for key in self._related_calls()):
            return 0
        first, last = math.inf, history.seen
        for key in sorted(history.failures, key=history.failures.__getitem__, reverse=True):
            if not (self._awaits_retry(key) or self._is_unseen(own, key)):
                last = max(last, history.failures[key])
                break
            first = history.failures[key]
        # The cluster may have recorded a sibling's failure that has not arrived yet.
        return int(min(first, last + 1)) if has_siblings or first < math.inf else 0

    def _place(self, key: str) -> Place:
        return self._places.get(key.partition("/")[0] + "/", self._root.place)

    def _is_beside(self, own: Place, key: str) -> bool:
        other = self._place(key).requests
        return key in self.fatal or any(other.get(g, c) != c for g, c in own.requests.items())

    def _is_unseen(self, own: Place, key: str) -> bool:
        """A sibling that learns of a failure through a variable or an event may be its fallback."""
        error = None if key in self._live.scheduler.operations else self.raised.get(key)
        if self._is_beside(own, key):
            return not (error and clauses.may_have_shared(error))
        other = self._place(key)
        members = ((own.steps.get(step), other.steps[step]) for step in other.exits)
        if not other.code or not any(mine not in (None, member) for mine, member in members):
            return False
        if key not in self._escaped and error and error.__traceback__:
            if not clauses.has_left(error, other.code) or clauses.has_shared(error):
                return False
            self._escaped.add(key)
        return key in self._escaped or (self._is_new(key) and not self._was_observed(key))

    def _awaits_retry(self, key: str) -> bool:
        """A resume has given it new tries, so no code gets the recorded failure."""
        entry = self._live.history.entries[key]
        is_renewed = entry.kind == pb.ENTRY_KIND_EFFECT and not entry.failures
        return is_renewed and not self._is_new(key) and key not in self.raised

    def _is_new(self, key: str) -> bool:
        return self._live.history.failures[key] > self._inherited

    def _was_observed(self, key: str) -> bool:
        timeouts = self._live.node_timeouts
        wait = timeouts and timeouts.waits.get(key)
        return not wait or wait.observed < math.inf

    def _related_calls(self) -> Iterator[str]:
        """Yields the running operations of all tools, and of the nodes around the caller."""
        around = {each.prefix for each in (calling_node() or self._root).lineage()}
        for operation in self._live.root.running:
            key = operation.key
            if key.partition("/")[0] + "/" in around or self._place(key).requests:
                yield key
