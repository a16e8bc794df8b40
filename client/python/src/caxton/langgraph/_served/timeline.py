"""Records finished nodes as steps, which show in the run's timeline and which a fork reuses."""

import json
import re
from typing import Any

from caxton._protocol import pb
from caxton.errors import FinalFailure
from caxton.langgraph._served import hooks
from caxton.langgraph._served.nodes import Node
from caxton.langgraph.saver import CaxtonSaver
from caxton.run.run import Run

# Leaves most of the 10,000 entries of a history to the graph's own operations.
_ENTRIES_MAX = 2000


class Timeline:
    def __init__(self, run: Run, saver: CaxtonSaver) -> None:
        self._live, self._saver = run._live, saver
        # Where the checkpointer has each finished node's writes.
        self._places: dict[str, dict[str, str]] = {
            key: json.loads(entry.result)
            for key, entry in list(self._live.history.entries.items())
            if key.startswith("node/") and entry.result
        }

    async def record(self, node: Node, task: hooks.Task, seconds: float) -> None:
        live, key = self._live, _key(node)
        with live.lock:
            full = max(len(live.history.entries), len(self._places)) >= _ENTRIES_MAX
            if full or not task.is_saved or key in self._places:
                return
            self._places[key] = place = {**task.place(), "task_id": task.id}
            step = {"result": json.dumps(place).encode(), "duration_millis": int(1000 * seconds)}
            # With a site, a resume does not take the step for a reaction that it should repeat.
            unseen = live.root.framework.unseen_failure() if live.root.framework else 0
            origin = pb.Origin(site=1, outer_turn=unseen)
            live.scheduler.exchange.queue(pb.RunItem(key=key, step=step, origin=origin))
            written = live.scheduler.exchange.written
            live.scheduler.advance()
        if written:
            await written.wait_or(live.scheduler.closed)

    def visit(self, node: Node) -> str:
        """Is not empty if the node has finished before, which has used up its approvals."""
        place = self._places.get(_key(node))
        return node.task_id if place and place["task_id"] != node.task_id else ""

    async def inherited(self, node: Node, task: hooks.Task) -> list[tuple[str, Any]]:
        """Returns the writes of a node that the original of this fork had finished."""
        place = self._places.get(_key(node))
        if not place or place["thread_id"] == task.thread:
            return []
        saved = await self._saver.aget_tuple({"configurable": place})
        writes = [
            (channel, value)
            for task_id, channel, value in (saved and saved.pending_writes) or ()
            if task_id == place["task_id"] and channel not in (hooks.INTERRUPT, hooks.ERROR)
        ]
        if not writes:
            problem = f"thread '{place['thread_id']}' no longer has the result of '{_key(node)}'"
            raise self._live.fail(
                FinalFailure(f"{problem}. Fork from that entry or an earlier one")
            )
        return writes


def _key(node: Node) -> str:
    name = re.sub(r"[^A-Za-z0-9._/-]", "_", "/".join(node.path))[-64:]
    return f"node/{name}.{node.step}-{node.key[:12]}"
