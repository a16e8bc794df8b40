"""Finds the namespace in which a subgraph with checkpointer=True keeps its memory.

It contains the numbers of the calls that lead there, and a retry gives each call a new number.
"""

from caxton.langgraph._served.hooks import is_shared
from caxton.langgraph._served.nodes import Node


def locate(caller: Node, namespace: str, number: int) -> tuple[str, int]:
    """Returns both as they would be without any retry."""
    parts = namespace.split("|")
    for node in () if caller.is_foreign else caller.lineage():
        if node.namespace == node.task_id or not node.parent:
            continue  # A task has no namespace of its own.
        if is_shared(node.namespace):
            break
        *outer, last = node.namespace.split("|")
        if last.isdecimal():
            first = node.parent.owner.calls.first_number("graph", int(last))
            parts[len(outer) : len(outer) + 1] = [str(first)] if first else []
    return "|".join(parts), caller.owner.calls.first_number("graph", number)
