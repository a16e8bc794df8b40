"""Keeps a retry of a node from repeating a failed effect after its fallback or undo."""

from collections.abc import Iterator

from caxton._engine.branches import Wait
from caxton._engine.invocation import Invocation
from caxton._engine.places import current_branch
from caxton._engine.scope import Operation
from caxton._log import log
from caxton.langgraph._served.except_clauses import has_shared

_KEPT = (
    "run %s does not try '%s' again in a retry of its node, because '%s' followed its failure and "
    "may be a fallback or an undo. To retry the call itself, use its tries option"
)


def keep_handled_failure(
    live: Invocation, waits: dict[str, Wait], operation: Operation, error: BaseException | None
) -> None:
    """`error` is the exception that an earlier round got from this operation."""
    key, branch = operation.key, current_branch()
    if not (error and branch) or key not in live.history.failures or key in live.handled:
        return
    root, shared = branch.root(), has_shared(error)
    failures = [each for each in _rounds(waits.get(key)) if each.branch.root() is root]
    for latest in list(waits.values()) if failures else ():
        if _has_acted(live, latest) and latest.branch.root() is root:
            *_, call = _rounds(latest)
            if any(call.rounds <= each.rounds and call.follows(each, shared) for each in failures):
                log.warning(_KEPT, live.history.run_id, key, call.key)
                return live.handled.add(key)


def _rounds(wait: Wait | None) -> Iterator[Wait]:
    while wait:
        yield wait
        wait = wait.earlier


def _has_acted(live: Invocation, wait: Wait) -> bool:
    history = live.history
    return (wait.acts and wait.key not in history.failures) or history.has_acted_in(wait.key)
