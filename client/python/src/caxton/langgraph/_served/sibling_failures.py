"""Tells a resume which failures of parallel nodes and tools an operation cannot have reacted to."""

from collections.abc import Iterator

from caxton._engine.invocation import Invocation
from caxton._runtime import is_blocking
from caxton.errors import OperationFailed
from caxton.langgraph._served.except_clauses import has_shared, may_have_shared, passes_errors_on
from caxton.langgraph._served.nodes import Node, calling_node


class SiblingFailures:
    def __init__(self, live: Invocation, root: Node) -> None:
        self._live, self._root = live, root
        # The operations whose failures have ended a node, and have not reached its parent yet.
        self.fatal: frozenset[str] = frozenset()
        # The `requests` of the nodes inside tools, by prefix.
        self.requests: dict[str, dict[object, str]] = {}
        # The `steps` of all nodes, by prefix.
        self.steps: dict[str, dict[object, str]] = {}
        # The exceptions that the code has got, until the tool that got one has returned.
        self.raised: dict[str, OperationFailed] = {}
        # Those that a thread raises straight out of its node, while other threads begin calls.
        self._escaping: dict[str, bool] = {}

    def note(self, error: OperationFailed) -> None:
        self._escaping[error.key] = is_blocking() and passes_errors_on()
        self.raised[error.key] = error

    def first_unseen(self) -> int:
        """Returns its outcome number, or 0."""
        history, node = self._live.history, calling_node() or self._root
        failures, own = history.failures, node.requests
        has_siblings = any(each.parent and len(each.parent.children) > 1 for each in node.lineage())
        if not (failures or has_siblings):
            return 0

        def is_parallel(key: str) -> bool:
            return (
                key in self.fatal
                or _are_parallel(own, self.requests.get(_prefix(key), {}))
                or _are_parallel(node.steps, self.steps.get(_prefix(key), {}))
            )

        # A call beside one of its own tool may be a fallback for that one.
        if own and any(not is_parallel(key) for key in self._related_calls()):
            return 0
        seen = {key for key in failures if not is_parallel(key) or self._is_shared(key)}
        # An entry keeps this number in later tries, which may follow a later try of such a call.
        if any(self.steps.get(_prefix(key), {}).items() & node.steps.items() for key in seen):
            return 0
        last = max((failures[key] for key in seen), default=0)
        unseen = [outcome for outcome in failures.values() if outcome > last]
        # The cluster may have recorded a sibling's failure that has not arrived yet.
        return min([*unseen, max(last, history.seen) + 1]) if unseen or has_siblings else 0

    def _is_shared(self, key: str) -> bool:
        """A sibling that learns of a failure through a variable or an event may be its fallback."""
        if key in self._live.scheduler.operations or not (error := self.raised.get(key)):
            return False
        return has_shared(error) if self._escaping[key] else may_have_shared(error)

    def _related_calls(self) -> Iterator[str]:
        """Yields the running operations of all tools, and of the nodes around the caller."""
        around = {each.prefix for each in (calling_node() or self._root).lineage()}
        for operation in self._live.root.running:
            prefix = _prefix(operation.key)
            if prefix in around or prefix in self.requests:
                yield operation.key


def _prefix(key: str) -> str:
    return key.partition("/")[0] + "/"


def _are_parallel(own: dict[object, str], other: dict[object, str]) -> bool:
    return any(other.get(group, member) != member for group, member in own.items())
