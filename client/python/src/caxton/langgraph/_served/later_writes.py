"""Finds what later turns have written, because a write need not change a field's value."""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Any

from langchain_core.runnables import RunnableConfig

from caxton.langgraph._pieces import Pieces, fetch
from caxton.langgraph._served.checkpoints import Marks
from caxton.langgraph._served.visits import TURN


@dataclass
class LaterWrites:
    values: dict[str, list[Any]] = field(default_factory=lambda: defaultdict(list))
    # The fields that an input or update_state has set.
    assigned: set[str] = field(default_factory=set)


async def later_writes(marks: Marks, after: str, fields: Collection[str]) -> LaterWrites:
    """A subgraph copies all fields in and out, so only the writes of its nodes count."""
    saver, found = marks.saver, LaterWrites()
    callers: set[str] = set()
    pieces: Pieces = {}
    config: RunnableConfig = {"configurable": {"thread_id": marks.thread}}
    # The newest come first, so a subgraph precedes the checkpoint of its caller.
    async for thread, head, writes in saver._scan(config, all_namespaces=True):
        if head.id <= after:
            break
        namespace, metadata = head.namespace, saver._load(head.metadata)
        if ":" in namespace:
            callers.update(part.rpartition(":")[2] for part in namespace.split("|"))
        else:  # With checkpointer=True, the namespace does not name the calling task.
            callers.update(metadata.get("parents", {}).values())
        is_input = metadata["source"] == "input"
        is_own = metadata.get(TURN) == marks.invocation
        if head.id in callers or (namespace and (is_input or is_own)):
            continue
        wanted = [w for w in writes if w.channel in fields and w.task_id not in callers]
        await fetch(saver._records, thread.part, [each.value for each in wanted], pieces)
        for write in wanted:
            found.values[write.channel].append(saver._load(write.value, pieces))
            if is_input or "__pregel" not in write.task_path:
                found.assigned.add(write.channel)
    return found
