"""Finds what later turns have written, because a write need not change a field's value."""

from collections import defaultdict
from typing import Any

from caxton.langgraph._served.checkpoints import TURN, Marks


async def later_writes(marks: Marks, after: str) -> dict[str, list[Any]]:
    """A subgraph copies all fields in and out, so only the writes of its nodes count."""
    saver, found = marks.saver, defaultdict(list)
    callers: set[str] = set()
    # The newest come first, so a subgraph precedes the checkpoint of its caller.
    async for saved in saver.alist({"configurable": {"thread_id": marks.thread}}):
        if (id := saved.checkpoint["id"]) <= after:
            break
        namespace, metadata = saved.config["configurable"]["checkpoint_ns"], saved.metadata
        if ":" in namespace:
            callers.update(part.rpartition(":")[2] for part in namespace.split("|"))
        else:  # With checkpointer=True, the namespace does not name the calling task.
            callers.update(metadata.get("parents", {}).values())
        if namespace and (metadata["source"] == "input" or metadata.get(TURN) == marks.invocation):
            continue
        for task, channel, value in saved.pending_writes or ():
            if callers.isdisjoint((task, id)):
                found[channel].append(value)
    return found
