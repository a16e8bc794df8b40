"""Records finished nodes as steps, which show in the run's timeline and which a fork reuses."""

import json
import re
from collections import defaultdict
from typing import Any

from langgraph.constants import END

from caxton._protocol import pb
from caxton.errors import FinalFailure
from caxton.langgraph._served import decisions
from caxton.langgraph._served.checkpoints import Marks
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph._served.nodes import Node
from caxton.langgraph._served.saved_writes import SavedWrites, Writes

# Leaves most of the 10,000 entries of a history to the graph's own operations.
_ENTRIES_MAX = 2000
_AGAIN, _GAPS = ":again-", "later-nodes-omitted"
_REROUTED = (
    "node '{}' has finished and leads to '{}', but the graph no longer has that edge. With the "
    "unfinished node '{}', both the old and the new successor would run. Restore the edge, and "
    "resume the run"
)


class Timeline:
    def __init__(self, marks: Marks) -> None:
        self._live, self._marks = marks.run._live, marks
        self._saved = SavedWrites(marks.saver)
        # Where the checkpointer has each finished node's writes.
        self.places: dict[str, dict[str, Any]] = {
            key.partition(_AGAIN)[0]: json.loads(entry.result)
            for key, entry in list(self._live.history.entries.items())
            if key.startswith("node/") and entry.result
        }
        self._inherited_callers = {
            caller
            for place in self.places.values()
            if place["thread_id"] != marks.thread
            for caller in place.get("callers", ())
        }
        # By checkpoint, the edges that finished nodes have followed.
        self._edges: dict[str, set[tuple[str, str]]] = defaultdict(set)
        for place in self.places.values():
            self._edges[place["checkpoint_id"]].update(map(tuple, place.get("edges", ())))
        self.has_gaps = _GAPS in self._live.history.entries
        if self.has_gaps and self._live.history.entries[_GAPS].reused:
            raise FinalFailure(
                f"this fork would repeat finished nodes. Fork from '{_GAPS}' or an earlier entry"
            )

    async def record(self, node: Node, task: Task, seconds: float) -> None:
        live, key = self._live, _key(node)
        with live.lock:
            earlier = self.places.get(key)
            if self.has_gaps or not task.is_saved or (earlier and earlier["task_id"] == task.id):
                return
            if node.is_left_over(None):
                return  # Its result must not replace that of the retry.
            place = self._marks.stored({"configurable": task.place()})["configurable"]
            place["task_id"] = task.id
            if callers := [each.key[:12] for each in node.lineage()[1:]]:
                place["callers"] = callers
            if node.input_digest:
                visit = self.visit(node)
                changes = node.input_changes if node.has_answer else 0
                place["visit"] = _outermost(node), node.input_digest, visit, changes
            place["at"] = [each.position for each in node.lineage() if each.position]
            if targets := task.followed_edges():
                place["edges"] = [(task.name, target) for target in targets]
            # Such a node records its calls, so it can run again.
            if node.round().keys and not (node.has_unrecorded_call or node.tool_count):
                place["replayable"] = True
            if untracked := task.unsaved_writes():
                place["untracked"] = untracked
            self.places[key] = place
            if earlier:
                key, place["is_repeat"] = f"{key}{_AGAIN}{task.id[-8:]}", True
            if max(len(live.history.entries), len(self.places)) >= _ENTRIES_MAX:
                key, self.has_gaps = _GAPS, True
            step = {"result": json.dumps(place).encode(), "duration_millis": int(1000 * seconds)}
            # With a site, a resume does not take the step for a reaction that it should repeat.
            unseen = live.root.framework.unseen_failure() if live.root.framework else 0
            origin = pb.Origin(site=1, outer_turn=unseen)
            live.scheduler.exchange.queue(pb.RunItem(key=key, step=step, origin=origin))
            written = live.scheduler.exchange.written
            live.scheduler.advance()
        if written:
            await written.wait_or(live.scheduler.closed)

    def check_edges(self, task: Task) -> None:
        """Parallel nodes that lead to one successor must not finish on different versions."""
        own = task.successors.get(task.name, set())
        for source, target in sorted(followed := self._edges.get(task.checkpoint_id, set())):
            present = task.successors.get(source, set())
            shared = (own & present) - {END}
            if target not in present and any((source, each) not in followed for each in shared):
                raise self._live.fail(FinalFailure(_REROUTED.format(source, target, task.name)))

    def visit(self, node: Node) -> str:
        """Is not empty if the node has finished before, which has used up its approvals."""
        place = self.places.get(_key(node))
        if node.parent and node.parent.parent:
            node.input_digest = node.input_digest or fingerprint(node.input)[:16]
            outermost, digest, visit, changes = (*(place or {}).get("visit", ("", "", "")), 0)[:4]
            if outermost == _outermost(node):
                node.input_changes = changes + (digest != node.input_digest)
                if digest == node.input_digest:
                    return str(visit)  # A retry with the same input keeps the approvals.
        is_repeat = place and (place["task_id"] != node.task_id or "is_repeat" in place)
        return node.task_id if is_repeat else ""

    def has_inherited_calls(self, node: Node) -> bool:
        return node.key[:12] in self._inherited_callers

    async def inherited(self, node: Node, task: Task) -> tuple[Writes, set[str]]:
        """Returns the writes of a node that had finished before a fork, or led to an effect.

        Also returns the channels for which the node must run again.
        """
        if not (place := self.places.get(_key(node))):
            return [], set()
        if place["thread_id"] == task.thread:
            if place["task_id"] == task.id or not decisions.is_binding(self._live, node):
                return [], set()
            writes, doubtful = await self._saved.read(place, task)
            doubtful.update(place.get("untracked", ()))
            # Messages and Sends contain decisions, so they must not be mixed with old ones.
            is_usable = all(task.replaces(each) or task.is_untracked(each) for each in doubtful)
            return writes if is_usable else [], doubtful
        writes, _ = await self._saved.read(place, task)
        if not writes:
            problem = f"thread '{place['thread_id']}' no longer has the result of '{_key(node)}'"
            raise self._live.fail(
                FinalFailure(f"{problem}. Fork from that entry or an earlier one")
            )
        return writes, set()


def _outermost(node: Node) -> str:
    return node.lineage()[-1].task_id[-12:]


def _key(node: Node) -> str:
    name = re.sub(r"[^A-Za-z0-9._/-]", "_", "/".join(node.path))[-64:]
    return f"node/{name}.{node.step}-{node.key[:12]}"
