"""Finds the namespace in which a subgraph with checkpointer=True keeps its memory.

It contains the numbers of the calls that lead there, and a retry gives each call a new number.
"""

from typing import Any

from caxton._engine.invocation import Invocation
from caxton.langgraph._served.decisions import has_acted, is_answered
from caxton.langgraph._served.hooks import is_shared
from caxton.langgraph._served.identity import fingerprint, lasting_parts
from caxton.langgraph._served.nodes import Node, Visit

_VISITS = "visits"


def visit(
    live: Invocation, caller: Node, namespace: str, number: int, input: Any
) -> tuple[str, int]:
    """Returns the namespace and the number as they would be without any retry."""
    calls, outer = caller.owner.calls, caller.outermost_calls()
    call = caller.call_key(calls.slots["graph", number])
    namespace, number = _renumbered(caller, namespace), calls.first_number(number)
    caller.visits[f"{namespace}|{number}" if number else namespace] = Visit(
        [*filter(None, (fingerprint(input)[:16], lasting_parts(input)[0]))],
        any(has_acted(live, key) for key in [*outer.inner[call]]),
        is_answered(caller, call),
        caller.round().rounds > 1 and call in outer.inner[_VISITS],
    )
    outer.note_inner(_VISITS, {call: True})
    return namespace, number


def _renumbered(caller: Node, namespace: str) -> str:
    parts = namespace.split("|")
    for node in () if caller.is_foreign else caller.lineage():
        if node.is_call or not node.parent:
            continue  # A task has no namespace of its own.
        if is_shared(node.namespace):
            break
        *outer, last = node.namespace.split("|")
        if last.isdecimal():
            first = node.parent.owner.calls.first_number(int(last))
            parts[len(outer) : len(outer) + 1] = [str(first)] if first else []
    return "|".join(parts)
