"""Keeps an inner graph that starts again on the path that led to its effects.

Its keys follow its steps, so another choice of a model would repeat one effect and skip another.
"""

from contextlib import suppress
from typing import Any

from langchain_core.messages import BaseMessage, convert_to_messages
from langgraph.types import Send

from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation
from caxton._protocol import pb
from caxton.errors import FinalFailure
from caxton.langgraph._served import shapes
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.identity import fingerprint, lasting_parts
from caxton.langgraph._served.nodes import Node
from caxton.langgraph._served.slots import Slot

_RESULTS, _STEPS, _ANSWERS = "results", "steps", "answers"
_ANOTHER = (
    "a node ran again and invoked graph '{}' with the tools {} in place of graph '{}' with the "
    "tools {}. Keep each graph's name and one of its tools, and put an added or removed call "
    "behind run.version"
)
_MOVED = (
    "an inner graph ran again and has reached node '{}' in place of '{}', so it could repeat an "
    "effect. Give the graph its earlier code and input, and resume the run"
)
_CHANGED = (
    "node '{}' ran again and returned another result than the one that led to its graph's effects, "
    "so the graph could repeat or skip a call. See the finished effects with 'caxton run show', "
    "and submit a new turn for the remaining work. A subgraph without its own thread_id or "
    "checkpointer=False keeps such results"
)


def note_operation(node: Node, operation: Operation) -> None:
    if operation.kind in (*ACTING_KINDS, pb.ENTRY_KIND_STEP):
        calls = node.outermost_calls()
        for each in node.lineage():
            if each.turn:
                calls.note_inner(each.turn.call, {operation.key: each.turn.step})
                calls.start_flush()


def note_answer(node: Node) -> None:
    for each in node.lineage():
        if each.turn:
            node.outermost_calls().note_inner(_ANSWERS, {each.turn.call: each.turn.step})


def is_answered(caller: Node, call: str) -> bool:
    return call in caller.outermost_calls().inner[_ANSWERS]


def is_binding(live: Invocation, node: Node, in_its_step: bool = False) -> bool:
    """Whether an effect that may have acted, or was approved, has followed it in its graph."""
    if not node.turn:
        return False
    steps, first = node.outermost_calls().inner[node.turn.call], node.turn.step + (not in_its_step)
    last = max(steps.values(), default=-1)
    # Even if its effect has failed, an approval holds only for the decisions that led to it.
    if first <= node.outermost_calls().inner[_ANSWERS].get(node.turn.call, -1) <= last:
        return True
    return last >= first and any(
        step >= first and not key.startswith(node.prefix) and has_acted(live, key)
        for key, step in reversed([*steps.items()])
    )


def has_acted(live: Invocation, key: str) -> bool:
    """An operation that a failed round has left running may yet act."""
    entry = live.history.entries.get(key)
    acts = entry and entry.kind in ACTING_KINDS and entry.state != pb.EFFECT_STATE_FAILED
    return bool(acts) or key in live.scheduler.operations or live.history.has_acted_in(key)


def check_graph(live: Invocation, caller: Node, slot: Slot, traits: list[Any]) -> None:
    """Another agent must take neither the checkpoint of a call nor the keys that it has used."""
    calls, key = caller.owner.calls, f"traits/{slot.name}/{slot.place}"
    if (recorded := calls.notes.get(key)) and shapes.is_another(traits, recorded):
        continues = not slot.thread and calls.continues(slot)
        if continues or caller.outermost_calls().inner[caller.call_key(slot)]:
            raise live.fail(FinalFailure(_ANOTHER.format(*traits, *recorded)))
    if recorded != traits:
        calls.note(key, traits)


def check_step(live: Invocation, node: Node, task: Task) -> None:
    """New code that adds or removes a step changes the keys of all later ones."""
    if not (node.turn and node.position and node.parent) or node.is_left_over(None):
        return
    if task.checkpoint_id not in node.parent.checked_steps:
        calls, key, names = node.outermost_calls(), "{}.{}".format(*node.turn), task.step_names()
        # A saved graph that continues in its namespace may have been edited.
        start = fingerprint(task.namespace)[:8] if node.is_saved else ""
        earlier_start, earlier_names = calls.inner[_STEPS].get(key, ("", ()))
        missing = set() if start and start == earlier_start else {*earlier_names} - names
        if missing and is_binding(live, node, in_its_step=True):
            raise live.fail(FinalFailure(_MOVED.format("/".join(node.path), min(missing))))
        calls.note_inner(_STEPS, {key: [start, sorted(names)]})
        node.parent.checked_steps.add(task.checkpoint_id)


async def compare(live: Invocation, node: Node, task: Task) -> None:
    """Call this when a node has finished. Even a graph that now ends would hide its effects."""
    if not node.turn or node.is_left_over(None):
        return
    calls, digests = node.outermost_calls(), _digests(task)
    is_other = {*digests}.isdisjoint(calls.inner[_RESULTS].get(node.key, digests))
    if is_other and is_binding(live, node):
        raise live.fail(FinalFailure(_CHANGED.format("/".join(node.path))))
    calls.note_inner(_RESULTS, {node.key: digests})
    if not node.is_saved:
        await calls.flush()


def _digests(task: Task) -> list[str]:
    """Any of these may recur, because a recent time or an echo of the input can be a constant."""
    writes = [(c, _as_messages(c, value)) for c, value in task.writes if not task.is_untracked(c)]
    try:
        forms = _choices(writes), _choices([each for each in writes if not _is_echo(task, *each)])
    except RecursionError:
        return [""]
    digests = {d for each in forms for d in (fingerprint(each)[:16], lasting_parts(each)[0])}
    return sorted(digests - {""}) or [""]


def _is_echo(task: Task, channel: str, value: Any) -> bool:
    current = task.value(channel) if task.replaces(channel) else None
    # The node may have changed a mutable value in place.
    return (
        isinstance(value, str | int | float) and type(current) is type(value) and value == current
    )


def _as_messages(channel: str, value: Any) -> Any:
    with suppress(Exception):  # A field with that name can hold anything.
        if channel == "messages":
            return convert_to_messages(value if isinstance(value, list) else [value])
    return value


def _choices(value: Any) -> Any:
    """A model words each answer differently, so only a message's tool calls count."""
    if isinstance(value, BaseMessage):
        return [(each["name"], each["args"]) for each in getattr(value, "tool_calls", ())]
    if isinstance(value, Send):
        return value.node  # `Restarts` checks the argument.
    if isinstance(value, list | tuple):
        return [each for each in map(_choices, value) if type(each) is not list or each]
    return {key: _choices(each) for key, each in value.items()} if type(value) is dict else value
