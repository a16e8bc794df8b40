"""Marks the checkpoints of a turn, so that it can tell them from those of other turns."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING, Any, cast

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
)
from langgraph.types import Interrupt

from caxton._runtime import blocking
from caxton.errors import FinalFailure
from caxton.langgraph._served import hooks
from caxton.langgraph._served.calls import Calls, Notes
from caxton.langgraph._served.counters import Counts
from caxton.langgraph._served.nodes import Node, current_node
from caxton.langgraph._served.unanswered import close_tool_calls
from caxton.langgraph.saver import CaxtonSaver
from caxton.run.run import Run

INVOCATION, _STEP, _COUNTS = "caxton_invocation", "caxton_step", "caxton_counts"
_NOTES = "__caxton_calls__"
# The sources of the checkpoints that update_state writes.
_EDITS = ("update", "fork")
_STOPS = (hooks.INTERRUPT, hooks.ERROR)


@dataclass
class Marks:
    run: Run
    thread: str
    invocation: str
    is_fork: bool
    saver: CaxtonSaver
    # The interrupts at which tasks had stopped, by task id.
    interrupts: dict[str, list[Interrupt[Any]]] = field(default_factory=dict)
    notes: dict[str, dict[int, Notes]] = field(default_factory=dict)
    counts: dict[str, Counts] = field(default_factory=dict)
    # The channels that were changed while they were loaded, by namespace.
    repaired: dict[str, list[str]] = field(default_factory=dict)

    def calls(self, task: hooks.Task) -> Calls:
        """Its notes are pending writes of the node's checkpoint, which LangGraph ignores."""

        async def save(number: int, notes: Notes) -> None:
            if task.is_saved and task.thread == self.thread:
                config: RunnableConfig = {"configurable": task.place()}
                await self.saver.aput_writes(config, [(_NOTES, notes)], f"{task.id}+{number}")

        return Calls(self.notes.pop(task.id, {}), save)

    def owner(self, node: Node) -> str:
        return self.invocation + node.key[:12]


async def last_metadata(saver: CaxtonSaver, config: RunnableConfig) -> dict[str, Any]:
    """Returns the metadata of the newest checkpoint that a graph has written."""
    async for head, writes in saver._find(config):
        if (metadata := saver._load(head.metadata)).get("source") not in _EDITS:
            stopped = {each.task_id for each in writes if each.channel in _STOPS}
            if (
                _STEP in metadata
                and stopped
                and stopped <= {w.task_id for w in writes if w.position >= 0}
            ):
                # An edit with as_node has finished this step, so a next visit needs other keys.
                metadata[_STEP] += 1
            return dict(metadata)
    return {}


def marking(saver: CaxtonSaver, marks: Marks) -> CaxtonSaver:
    copy: Any = saver._fenced(marks.run.client, marks.run)
    copy.__class__, copy._marks = _with_marks(copy.__class__), marks
    return cast(CaxtonSaver, copy)


@cache
def _with_marks(own: type) -> type:
    return _MarkingSaver if own is CaxtonSaver else type(own.__name__, (own, _MarkingSaver), {})


class _MarkingSaver(CaxtonSaver):
    _marks: Marks

    def _caller(self, config: RunnableConfig) -> tuple[Node | None, str]:
        """Returns the node that invokes the graph with this config, and the graph's namespace."""
        node, place = current_node.get(None), config["configurable"]
        namespace = place.get("checkpoint_ns") or ""
        own = node and place.get("thread_id") == self._marks.thread
        return node if node and own and bool(node.parent) == bool(namespace) else None, namespace

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        found, marks = await super().aget_tuple(config), self._marks
        node, namespace = self._caller(config)
        if node and node.parent:
            await node.owner.calls.flush()
        # After loading an older checkpoint, LangGraph also looks at the newest one.
        if not node or not found or "" in node.first_steps:
            return found
        last: dict[str, Any] = dict(found.metadata)
        if last["source"] in _EDITS:
            last = await last_metadata(self, config)
        if last.get(INVOCATION) == marks.owner(node):
            node.first_steps[namespace] = found.metadata["step"] - last[_STEP]
            (counts := marks.counts.get(namespace, {})).update(last.get(_COUNTS, ()))
            for task_id, channel, value in found.pending_writes or ():
                if channel == hooks.INTERRUPT:
                    marks.interrupts[task_id] = list(value)
                    counts.clear()  # LangGraph also counts from zero after an interrupt.
                elif channel == _NOTES:
                    owner, _, number = task_id.partition("+")
                    marks.notes.setdefault(owner, {})[int(number)] = value
            return found
        if namespace and marks.is_fork:
            problem = "a fork cannot rewind a subgraph that has checkpointer=True"
            raise marks.run._fail(FinalFailure(f"{problem}. Submit a new turn instead"))
        hooks.take_input(config)
        # The input and the start of a graph take a step each.
        node.first_steps[namespace] = found.metadata["step"] + 2
        versions: Any = found.checkpoint["channel_versions"]
        marks.repaired[namespace] = close_tool_calls(found, marks.run._grant.payload)
        for channel in marks.repaired[namespace]:
            versions[channel] = self.get_next_version(versions[channel], None)
        return found

    async def aput(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        (node, namespace), marks = self._caller(config), self._marks
        if node:
            step = metadata["step"] - node.first_steps.get(namespace, 0)
            own = {INVOCATION: marks.owner(node), _STEP: step}
            if counts := marks.counts.get(namespace):
                own[_COUNTS] = dict(counts)
            run_id = config.get("metadata", {}).get("run_id", marks.run.id)
            metadata = cast(CheckpointMetadata, {**metadata, **own, "run_id": run_id})
            for channel in marks.repaired.pop(namespace, ()):
                new_versions = {**new_versions, channel: checkpoint["channel_versions"][channel]}
        return await super().aput(config, checkpoint, metadata, new_versions)

    if not TYPE_CHECKING:
        get_tuple = blocking(aget_tuple)
        put = blocking(aput)
