"""Stops a fork on changed code before it repeats an effect that it reuses.

Keys follow the graph's steps, so an added or removed step changes all later ones.
"""

import json
from collections import defaultdict

from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.nodes import Node

_MOVED = (
    "this fork reuses '{}', but its graph takes another path at node '{}', so it could repeat a "
    "reused effect. Fork from an earlier entry, or on the original's code if that has changed"
)


class ForkPath:
    def __init__(self, live: Invocation) -> None:
        self._live = live
        reused = [each for each in live.history.entries.values() if each.reused]
        # The effects after the last reused node belong to nodes that must reach them again.
        self._unfinished: dict[str, Message] = {}
        # For each call of a graph and each step, the checkpoint and the names of the reused nodes
        # and their callers.
        self._steps: dict[str, dict[int, tuple[str, set[str]]]] = defaultdict(dict)
        self._has_effects = False
        for entry in sorted(reused, key=lambda each: each.outcome):
            if entry.kind in ACTING_KINDS and not entry.failure:
                self._has_effects = True
                if self._reached(entry.key) not in live.history.entries:
                    self._unfinished[entry.key] = entry
            elif entry.key.startswith("node/") and entry.result:
                self._unfinished.clear()
                for position in json.loads(entry.result).get("at", ()):
                    self._add(*position)
        self._next_step = max(self._steps[""], default=0) + 1

    def _add(self, checkpoint: str, call: str, step: int, name: str) -> None:
        steps = self._steps[call]
        if steps.get(step, (checkpoint,))[0] != checkpoint:
            # The graph has started again here, which abandoned its later steps.
            steps = self._steps[call] = {n: each for n, each in steps.items() if n < step}
        steps.setdefault(step, (checkpoint, set()))[1].add(name)

    def check_step(self, node: Node, task: Task) -> None:
        at = node.position[1:] if self._has_effects and not node.is_foreign else []
        if at and (reused := self._steps[at[0]].get(at[1])):
            if missing := reused[1] - task.step_names():
                raise self._live.fail(FinalFailure(_MOVED.format(min(missing), task.name)))
            self._steps[at[0]].pop(at[1], None)

    def check_effect(self, node: Node, operation: Operation) -> None:
        live, key = self._live, operation.key
        if self._unfinished.pop(key, None):
            # A later attempt skips the node if that has finished.
            item = pb.RunItem(key=self._reached(key), step={"value": True})
            live.scheduler.exchange.queue(item)
        for entry in () if key in live.history.entries else self._unfinished.values():
            is_alike = entry.origin.arguments_digest == operation.origin.arguments_digest
            if is_alike and self._has_moved(node, entry.key):
                raise FinalFailure(_MOVED.format(entry.key, "/".join(node.path)))

    def _reached(self, key: str) -> str:
        return f"fork/reached/{fingerprint(self._live.history.run_id, key)[:12]}"

    def _has_moved(self, node: Node, key: str) -> bool:
        """Otherwise a parallel node may still reach that key."""
        nodes, inner = node.lineage(), node.outermost_calls().inner
        return nodes[-1].step > self._next_step or any(
            inner[each.turn.call].get(key, each.turn.step) != each.turn.step
            for each in nodes
            if each.turn
        )
