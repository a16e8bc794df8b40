"""Tells a retry about the failures and fallbacks in the inner code that ended before a restart.

After a crash or an interrupt, LangGraph skips that code, so the node does not see them again. A
retry does run it, and would repeat a failed call after its fallback.
"""

from caxton import _failures
from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.invocation import Invocation
from caxton._engine.places import current_branch
from caxton._engine.scope import Operation
from caxton._log import describe
from caxton.errors import OperationFailed
from caxton.langgraph._served.calls import causes
from caxton.langgraph._served.decisions import has_acted
from caxton.langgraph._served.except_clauses import has_shared
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.nodes import Node
from caxton.langgraph._served.retries import keep_failure
from caxton.langgraph._served.slots import Slot


class SkippedFailures:
    def __init__(self, live: Invocation) -> None:
        self._live, self._inherited = live, live.history.seen
        # A fork inherits notes, but may run their calls again.
        self._owner = f"caught-{fingerprint(live.history.run_id)[:8]}"
        self._followers = f"followers-{fingerprint(live.history.run_id)[:8]}"
        # The retry sees these itself, and knows their rounds.
        self._new_followers: set[str] = set()

    def note_follower(self, node: Node, operation: Operation) -> None:
        """An inner node or tool that was told of a failure is skipped once it has finished."""
        history, is_inner = self._live.history, node.parent and node.parent.parent
        if is_inner and history.failures and (key := operation.key) not in history.entries:
            self._new_followers.add(key)
            outer = node.outermost_calls()
            outer.note_inner(self._followers, {key: max(list(history.failures.values()))})
            outer.start_flush()
            operation.save_notes = outer.confirm_writes

    def keep_effect(self, node: Node, operation: Operation, error: BaseException | None) -> None:
        """`error` is the exception that an earlier round got from this operation."""
        key, failures = operation.key, self._live.history.failures
        if key not in failures or operation.rounds == 1 or operation.scope.owner:
            return
        follower = ""
        if self._is_unseen(node, key):
            follower = self._follower(failures[key])
        elif failures[key] <= self._inherited and error and has_shared(error, in_retry=True):
            noted = dict(node.outermost_calls().inner[self._followers])
            earlier = sorted(noted.keys() - self._new_followers - {key})
            later = (each for each in earlier if noted[each] >= failures[key])
            follower = next((each for each in later if has_acted(self._live, each)), "")
        if follower:
            keep_failure(self._live, key, follower)

    async def note_caught(self, node: Node, fatal: BaseException | None = None) -> None:
        """Call this when a node has ended, because no later execution reads its own notes."""
        calls, outer = node.calls, node.outermost_calls()
        if calls is outer:
            return
        caught: dict[str, object] = {}
        for (kind, number), slot in sorted(calls.slots.items()):
            error, earlier = calls.error(kind, number), outer.inner[self._owner].get(_name(slot))
            if error is not None and not isinstance(error, OperationFailed):
                is_followed = calls.is_followed(kind, number, lambda k: has_acted(self._live, k))
                if fatal is not None and error in causes(fatal) and not is_followed:
                    continue
                # A retry that has kept the failure ends after the effects that followed it.
                outcome = 0 if is_followed else earlier[2] if earlier else self._live.history.seen
                caught[_name(slot)] = [describe(error), _failures.record(error), outcome]
            elif earlier or _name(slot) in caught:
                caught[_name(slot)] = None
        if caught:
            outer.note_inner(self._owner, caught)
            await outer.flush()

    def kept_call(self, node: Node, slot: Slot, key: str) -> BaseException | None:
        """Returns the exception of a task or subgraph if an effect or child has followed it."""
        caught = node.outermost_calls().inner[self._owner].get(_name(slot))
        if caught and self._is_unseen(node, key) and self._follower(caught[2]):
            return _failures.read(caught[1], caught[0]).cause
        return None

    def _is_unseen(self, node: Node, key: str) -> bool:
        """Whether it is in an inner node, and this execution has not reached it before."""
        timeouts, branch = self._live.node_timeouts, current_branch()
        if not (timeouts and branch) or node.owner.calls is node.outermost_calls():
            return False
        return not (wait := timeouts.waits.get(key)) or wait.branch.root() is not branch.root()

    def _follower(self, outcome: int) -> str:
        """Returns an effect or child of any node that had not ended before that outcome."""
        for entry in reversed(list(self._live.history.entries.values())):
            is_later = entry.outcome > outcome or not entry.outcome
            if is_later and entry.kind in ACTING_KINDS and has_acted(self._live, entry.key):
                return str(entry.key)
        return ""


def _name(slot: Slot) -> str:
    return f"{slot.name}/{slot.place}"
