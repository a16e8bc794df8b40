"""Keeps a retry of a node from repeating a failed call after its fallback or undo."""

import math
import time
from collections.abc import Callable, Iterable, Iterator
from copy import copy

from caxton._engine.branches import Wait
from caxton._engine.invocation import Invocation
from caxton._engine.places import current_branch
from caxton._log import describe, log
from caxton.errors import OperationFailed
from caxton.langgraph._served.except_clauses import has_shared

_KEPT = (
    "run %s does not try '%s' again in a retry of its node, because '%s' followed its failure and "
    "may be a fallback or an undo. To retry the call itself, use its tries option"
)
_KEPT_CALL = (
    "run %s raises %s again in a retry of its node, because '%s' followed that failure and may be "
    "a fallback or an undo. To retry the task or subgraph itself, give it a RetryPolicy"
)


def keep_handled_failure(live: Invocation, key: str, error: BaseException | None) -> None:
    """`error` is the exception that an earlier round got from this operation."""
    waits = live.node_timeouts.waits if live.node_timeouts else {}
    if key in live.history.failures and key not in live.handled:
        for call in _reactions(live, _rounds(waits.get(key)), error):
            return keep_failure(live, key, call.key)


def keep_failure(live: Invocation, key: str, follower: str) -> None:
    log.warning(_KEPT, live.history.run_id, key, follower)
    live.handled.add(key)


class FailedCalls:
    """The tasks and subgraphs whose own code has failed, which the history does not show."""

    def __init__(self, live: Invocation) -> None:
        self._live = live
        self._failures: dict[str, tuple[Wait, Exception]] = {}
        # An earlier execution has continued after these. Each tells whether an effect followed.
        self.replayed: dict[str, tuple[BaseException, Callable[[], bool]]] = {}

    def add(self, key: str, error: Exception) -> None:
        wait = self._live.node_timeouts and self._live.node_timeouts.waits.get(key)
        if wait and not isinstance(error, OperationFailed) and key not in self._failures:
            (failure := copy(wait)).observed = math.inf
            self._failures[key] = failure, error

    def observe(self, key: str) -> None:
        """The caller gets the outcome, so only what it begins from now on can be a reaction."""
        if found := self._failures.get(key):
            found[0].observed = min(found[0].observed, time.monotonic())

    def kept(self, key: str) -> BaseException | None:
        """Returns the call's failure if an effect or child has followed it."""
        if replayed := self.replayed.get(key):
            if replayed[1]():
                return replayed[0]
            self.replayed.pop(key, None)
        if not (found := self._failures.get(key)):
            return None
        (failure, error), history = found, self._live.history
        for call in _reactions(self._live, [failure], None):
            if call.key in history.reached:
                log.warning(_KEPT_CALL, history.run_id, describe(error), call.key)
                return error
        self._failures.pop(key, None)
        return None


def _reactions(
    live: Invocation, failures: Iterable[Wait], error: BaseException | None
) -> Iterator[Wait]:
    """Yields the calls that may have acted on a failure, inside the code that is being retried."""
    if not (branch := current_branch()) or not live.node_timeouts:
        return
    shared = bool(error and has_shared(error, in_retry=True))
    for failure in failures:
        # The failure has not left the code that is retried, unless that has shared it.
        around = set(failure.branch.lineage())
        retried = next((each for each in branch.lineage() if each in around), None)
        reach = branch.root() if retried and shared else retried
        for call in _calls(live, list(live.node_timeouts.waits.values())) if reach else ():
            follows = call.rounds <= failure.rounds and call.follows(failure, shared)
            if follows and reach in list(call.branch.lineage()):
                yield call


def preceding_failure(live: Invocation, key: str) -> str:
    """Returns the last failed operation of the same node to which this call can be a reaction."""
    waits = live.node_timeouts.waits if live.node_timeouts else {}
    if call := waits.get(key):
        for failed in reversed([*live.history.failures]):
            wait = waits.get(failed)
            if wait and wait.branch.root() is call.branch.root() and call.follows(wait, False):
                return failed
    return ""


def _calls(live: Invocation, waits: list[Wait]) -> Iterator[Wait]:
    """Yields the operations that may have acted, in each round that did more than replay them."""
    history = live.history
    for wait in waits:
        if (wait.acts and wait.key not in history.failures) or history.has_acted_in(wait.key):
            yield from (each for each in _rounds(wait) if each.retries or not each.earlier)


def _rounds(wait: Wait | None) -> Iterator[Wait]:
    while wait:
        yield wait
        wait = wait.earlier
