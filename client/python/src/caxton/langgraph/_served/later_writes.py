"""Finds what later turns have written, because a write need not change a field's value."""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Any

from langchain_core.runnables import RunnableConfig

from caxton.langgraph._pieces import Pieces, fetch
from caxton.langgraph._served.checkpoints import NOTES, TURN, Marks
from caxton.langgraph._served.reads import UPDATED


@dataclass
class LaterWrites:
    values: dict[str, list[Any]] = field(default_factory=lambda: defaultdict(list))
    by_input: set[str] = field(default_factory=set)
    by_node: set[str] = field(default_factory=set)
    # The fields that a node of the resumed turn has read and then changed.
    updated: set[str] = field(default_factory=set)

    def overtake_update(self, name: str) -> bool:
        # A value without a write comes from the merge of an older turn.
        is_computed = name in self.by_node or not self.values[name]
        return is_computed and name in self.updated - self.by_input


async def later_writes(marks: Marks, after: str, fields: Collection[str]) -> LaterWrites:
    """A subgraph copies all fields in and out, so only the writes of its nodes count."""
    saver, found = marks.saver, LaterWrites()
    callers: set[str] = set()
    pieces: Pieces = {}
    config: RunnableConfig = {"configurable": {"thread_id": marks.thread}}
    # The newest come first, so a subgraph precedes the checkpoint of its caller.
    async for thread, head, writes in saver._scan(config, all_namespaces=True):
        if head.id < after:
            break
        namespace, metadata = head.namespace, saver._load(head.metadata)
        if ":" in namespace:
            callers.update(part.rpartition(":")[2] for part in namespace.split("|"))
        else:  # With checkpointer=True, the namespace does not name the calling task.
            callers.update(metadata.get("parents", {}).values())
        is_input = metadata["source"] == "input"
        if namespace and metadata.get(TURN) == marks.invocation:
            wanted = [each for each in writes if each.channel == NOTES]
        elif head.id == after or head.id in callers or (namespace and is_input):
            continue
        else:
            wanted = [w for w in writes if w.channel in fields and w.task_id not in callers]
        await fetch(saver._records, thread.part, [each.value for each in wanted], pieces)
        for write in wanted:
            value = saver._load(write.value, pieces)
            if write.channel == NOTES:
                found.updated.update(value.get(UPDATED, ()))
                continue
            found.values[write.channel].append(value)
            if "__pregel" in write.task_path:  # The writes of update_state have another path.
                (found.by_input if is_input else found.by_node).add(write.channel)
    return found
