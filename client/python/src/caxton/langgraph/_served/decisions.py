"""Keeps an inner graph that starts again on the path that led to its effects.

Its keys follow its steps, so another choice of a model would repeat one effect and skip another.
"""

from typing import Any

from langchain_core.messages import BaseMessage
from langgraph.types import Send

from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._protocol import pb
from caxton.errors import FinalFailure
from caxton.langgraph._served import hooks
from caxton.langgraph._served.calls import REORDERED
from caxton.langgraph._served.identity import fingerprint, lasting_parts
from caxton.langgraph._served.nodes import Node

_BEGAN = "began/"
_CHANGED = (
    "node '{}' ran again and returned another result than the one that led to its graph's effects, "
    "so the graph could repeat or skip a call. Submit a new turn for the remaining work. A "
    "subgraph without its own thread_id or checkpointer=False keeps such results"
)


def note_operation(node: Node, operation: Operation) -> None:
    if operation.kind in (*ACTING_KINDS, pb.ENTRY_KIND_STEP):
        calls = node.outermost_calls()
        for each in node.lineage():
            if each.turn:
                calls.note_inner(each.turn.call, {_BEGAN + operation.key: each.turn.step})
                calls.start_flush()


def is_binding(live: Invocation, node: Node) -> bool:
    """Whether an effect that may have acted has followed this node in its graph."""
    if not node.turn:
        return False
    notes = node.outermost_calls().inner[node.turn.call]
    return any(
        key.startswith(_BEGAN) and step > node.turn.step and _has_acted(live, key[len(_BEGAN) :])
        for key, step in reversed([*notes.items()])
    )


def _has_acted(live: Invocation, key: str) -> bool:
    """An operation that a failed round has left running may yet act."""
    entry = live.history.entries.get(key)
    acts = entry and entry.kind in ACTING_KINDS and entry.state != pb.EFFECT_STATE_FAILED
    return bool(acts) or key in live.scheduler.operations or live.history.has_acted_in(key)


async def compare(live: Invocation, node: Node, task: hooks.Task) -> None:
    """Call this when a node has finished. Another result matters only if an operation follows."""
    if not node.turn or not node.parent or node.is_left_over(None) or _changed(node):
        return
    calls, key = node.outermost_calls(), f"result/{node.key}"
    result = _digest(task.writes)
    if calls.inner[node.turn.call].get(key, result) != result and is_binding(live, node):
        node.parent.changed_turns[node.turn.call, node.first_round] = "/".join(node.path)
    elif node.is_saved:
        calls.inner[node.turn.call][key] = result
    else:
        calls.note_inner(node.turn.call, {key: result})
        await calls.flush()


def refusal(node: Node) -> FinalFailure | None:
    """Says why the node must begin no operation."""
    for each in node.lineage():
        if each.is_unmatched:
            return FinalFailure(REORDERED)
        if name := _changed(each):
            return FinalFailure(_CHANGED.format(name))
    return None


def _changed(node: Node) -> str:
    if not node.turn or not node.parent:
        return ""
    return node.parent.changed_turns.get((node.turn.call, node.first_round), "")


def _digest(writes: Any) -> str:
    try:
        choices = _choices(list(writes))
    except RecursionError:
        return ""
    return lasting_parts(choices)[0] or fingerprint(choices)[:16]


def _choices(value: Any) -> Any:
    """A model words each answer differently, so only a message's tool calls count."""
    if isinstance(value, BaseMessage):
        return [(each["name"], each["args"]) for each in getattr(value, "tool_calls", ())]
    if isinstance(value, Send):
        return value.node  # `Restarts` checks the argument.
    if isinstance(value, list | tuple):
        return [each for each in map(_choices, value) if type(each) is not list or each]
    return {key: _choices(each) for key, each in value.items()} if type(value) is dict else value
