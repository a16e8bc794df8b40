"""Finds the namespace in which a subgraph with checkpointer=True keeps its memory.

It contains the numbers of the calls that lead there, and a retry gives each call a new number.
"""

from typing import Any

from caxton._engine.invocation import Invocation
from caxton.langgraph._served.decisions import has_acted
from caxton.langgraph._served.hooks import is_shared
from caxton.langgraph._served.identity import fingerprint, lasting_parts
from caxton.langgraph._served.nodes import Node, Visit


def visit(
    live: Invocation, caller: Node, namespace: str, number: int, input: Any
) -> tuple[str, int]:
    """Returns the namespace and the number as they would be without any retry."""
    calls = caller.owner.calls
    keys = caller.outermost_calls().inner[caller.call_key(calls.slots["graph", number])]
    namespace, number = _renumbered(caller, namespace), calls.first_number(number)
    caller.visits[f"{namespace}|{number}" if number else namespace] = Visit(
        lasting_parts(input)[0] or fingerprint(input)[:16],
        any(has_acted(live, key) for key in [*keys]),
        caller.round().rounds > 1,
    )
    return namespace, number


def _renumbered(caller: Node, namespace: str) -> str:
    parts = namespace.split("|")
    for node in () if caller.is_foreign else caller.lineage():
        if node.namespace == node.task_id or not node.parent:
            continue  # A task has no namespace of its own.
        if is_shared(node.namespace):
            break
        *outer, last = node.namespace.split("|")
        if last.isdecimal():
            first = node.parent.owner.calls.first_number(int(last))
            parts[len(outer) : len(outer) + 1] = [str(first)] if first else []
    return "|".join(parts)
