"""Keeps a retry of a node from repeating a failed effect after its fallback or undo."""

from collections.abc import Iterator

from caxton._engine.branches import Wait
from caxton._engine.invocation import Invocation
from caxton._engine.places import current_branch
from caxton._log import log
from caxton.langgraph._served.except_clauses import has_shared

_KEPT = (
    "run %s does not try '%s' again in a retry of its node, because '%s' followed its failure and "
    "may be a fallback or an undo. To retry the call itself, use its tries option"
)


def keep_handled_failure(live: Invocation, key: str, error: BaseException | None) -> None:
    """`error` is the exception that an earlier round got from this operation."""
    branch, waits = current_branch(), live.node_timeouts.waits if live.node_timeouts else {}
    if not branch or key not in live.history.failures or key in live.handled:
        return
    shared = bool(error and has_shared(error))
    for failure in _rounds(waits.get(key)):
        # The failure has not left the code that is retried, unless that has shared it.
        around = set(failure.branch.lineage())
        retried = next((each for each in branch.lineage() if each in around), None)
        reach = branch.root() if retried and shared else retried
        for call in _calls(live, list(waits.values())) if reach else ():
            follows = call.rounds <= failure.rounds and call.follows(failure, shared)
            if follows and reach in list(call.branch.lineage()):
                log.warning(_KEPT, live.history.run_id, key, call.key)
                return live.handled.add(key)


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
