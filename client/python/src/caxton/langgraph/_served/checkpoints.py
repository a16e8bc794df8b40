"""Marks the checkpoints of a turn, so that it can tell them from those of other turns."""

from __future__ import annotations

from copy import copy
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

from caxton._engine.places import current_branch
from caxton._runtime import blocking
from caxton.errors import FinalFailure, HandlerExit
from caxton.langgraph._served import hooks
from caxton.langgraph._served.calls import Calls, Notes, places_in
from caxton.langgraph._served.channels import (
    ERROR,
    HANDLED,
    INTERRUPT,
    has_next_nodes,
    read_state,
    snapshot,
)
from caxton.langgraph._served.counters import Counts
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.nodes import Node, current_node
from caxton.langgraph._served.unanswered import close_tool_calls
from caxton.langgraph._served.visits import INPUT, INVOCATION, TURN, Visits, asks_anew
from caxton.langgraph.saver import CaxtonSaver
from caxton.run.run import Run

_STEP, _COUNTS, _NOTES = "caxton_step", "caxton_counts", "__caxton_calls__"
# The sources of the checkpoints that update_state writes.
EDITS = ("update", "fork")
_STOPS = (INTERRUPT, ERROR)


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
    repaired: dict[str, dict[str, Any]] = field(default_factory=dict)
    # A checkpoint does not contain the values of these channels.
    deltas: dict[str, Any] = field(default_factory=dict)
    # The namespace that stands in for the root's after later turns; see `branches`.
    branch: str = ""
    # The ids of the turn that this one is a fork of.
    original: dict[str, Any] | None = None
    # The notes from before a fork, by node key.
    _inherited: dict[str, Notes] = field(default_factory=dict)

    async def inherit_notes(self, thread: str, invocation: str) -> None:
        """A fork may repeat calls, so it takes only their places."""
        async for saved in self.saver.alist(
            {"configurable": {"thread_id": thread}}, filter={TURN: invocation}
        ):
            batches = [each for each in saved.pending_writes or () if each[1] == _NOTES]
            for _, _, notes in sorted(batches, key=lambda each: -int(each[0].partition("+")[2])):
                for key, value in places_in(notes).items():
                    self._inherited.setdefault(notes["node"], {}).setdefault(key, value)

    def calls(self, node: Node, task: Task) -> Calls:
        """Its notes are pending writes of the node's checkpoint, which LangGraph ignores."""
        outer = node.outermost_calls() if node.parent and node.parent.parent else None

        async def save(number: int, notes: Notes) -> None:
            if outer and node.is_saved:
                outer.inner[node.key].update(places_in(notes))
            elif outer:
                outer.note_inner(node.key, places_in(notes))
                await outer.flush()
            if task.is_saved and task.thread == self.thread:
                config: RunnableConfig = self.stored({"configurable": task.place()})
                notes = notes | {"node": node.key}
                await self.saver.aput_writes(config, [(_NOTES, notes)], f"{task.id}+{number}")

        inherited = self._inherited.get(node.key, {}) if node.first_round == 1 else {}
        earlier = outer.inner.get(node.key, {}) if outer else {}
        saved = {0: inherited | earlier} | self.notes.pop(task.id, {})
        calls = Calls(saved, save, self.run._live.history)
        calls.inherits_results = bool(earlier)
        if outer and calls.notes:
            outer.inner[node.key] = places_in(calls.notes)
        return calls

    def stored(self, config: RunnableConfig) -> RunnableConfig:
        return self._renamed(config, "", self.branch)

    def shown(self, config: RunnableConfig) -> RunnableConfig:
        return self._renamed(config, self.branch, "")

    def _renamed(self, config: RunnableConfig, old: str, new: str) -> RunnableConfig:
        place = config["configurable"]
        if (place.get("thread_id"), place.get("checkpoint_ns") or "") != (self.thread, old):
            return config
        return {**config, "configurable": place | {"checkpoint_ns": new}}

    def owner(self, node: Node) -> str:
        return self.invocation + node.key[:12]


def refusal(reason: str) -> FinalFailure:
    return FinalFailure(
        f"the thread has changed since this turn stopped, and the turn cannot continue because "
        f"{reason}. Submit a new turn for the remaining work"
    )


async def last_metadata(
    saver: CaxtonSaver, config: RunnableConfig, before: RunnableConfig | None = None
) -> dict[str, Any]:
    """Returns the metadata of the newest checkpoint that a graph has written."""
    async for head, writes in saver._find(config, before):
        if (metadata := saver._load(head.metadata)).get("source") not in EDITS:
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
    own: Any = saver._fenced(marks.run.client, marks.run)
    own.__class__, own._marks = _with_marks(own.__class__), marks
    return cast(CaxtonSaver, own)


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
        marks = self._marks
        node, namespace = self._caller(config)
        visit = node.visits.get(namespace) if node else None
        place: RunnableConfig | None = config
        if node and visit:
            try:
                visits = Visits(
                    marks.saver, config, marks.run._live.history, marks.invocation, marks.original
                )
                place = await visits.select(node.key[:12], visit)
            except FinalFailure as rejection:
                raise marks.run._fail(rejection) from None
        if found := await super().aget_tuple(marks.stored(place)) if place else None:
            parent = found.parent_config and marks.shown(found.parent_config)
            found = found._replace(config=marks.shown(found.config), parent_config=parent)
        if node and node.parent:
            await node.owner.calls.flush()
        # After loading an older checkpoint, LangGraph also looks at the newest one.
        if not node or not found or "" in node.first_steps:
            return found
        last: dict[str, Any] = dict(found.metadata)
        if last["source"] in EDITS:
            last = await last_metadata(self, marks.stored(config))
        is_own = last.get(INVOCATION) == marks.owner(node)
        if is_own and not asks_anew(visit, last):
            node.first_steps[namespace] = found.metadata["step"] - last[_STEP]
            if visit:
                hooks.resume(config)
            (counts := marks.counts.get(namespace, {})).update(last.get(_COUNTS, ()))
            for task_id, channel, value in found.pending_writes or ():
                if channel == INTERRUPT:
                    marks.interrupts[task_id] = list(value)
                    counts.clear()  # LangGraph also counts from zero after an interrupt.
                elif channel == _NOTES:
                    owner, _, number = task_id.partition("+")
                    marks.notes.setdefault(owner, {})[int(number)] = value
            return found
        if marks.branch and not is_own:
            async for head, _ in self._find(config):
                if self._load(head.metadata).get(INVOCATION) == marks.owner(node):
                    raise marks.run._fail(
                        refusal("it stopped in a subgraph that has checkpointer=True")
                    )
        hooks.take_input(config)
        # The input and the start of a graph take a step each. A further request needs other keys.
        node.first_steps[namespace] = found.metadata["step"] + (-last[_STEP] if is_own else 2)
        versions: Any = found.checkpoint["channel_versions"]
        values = found.checkpoint["channel_values"]
        if not namespace and has_next_nodes(found.checkpoint):
            values.update(await read_state(marks.deltas, marks.saver, found))
        changed = close_tool_calls(found, marks.run._grant.payload)
        marks.repaired[namespace] = {channel: copy(values[channel]) for channel in changed}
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
        visit = node.visits.get(namespace) if node else None
        if node and visit and node.is_left_over(current_branch()):
            raise HandlerExit("a retry of the node or tool has taken over this subgraph's memory")
        if node:
            step = metadata["step"] - node.first_steps.get(namespace, 0)
            own = {INVOCATION: marks.owner(node), _STEP: step, TURN: marks.invocation}
            if counts := marks.counts.get(namespace):
                own[_COUNTS] = dict(counts)
            if visit:
                own[INPUT] = visit.input
            run_id = config.get("metadata", {}).get("run_id", marks.run.id)
            metadata = cast(CheckpointMetadata, {**metadata, **own, "run_id": run_id})
            for channel, value in marks.repaired.pop(namespace, {}).items():
                new_versions = {**new_versions, channel: checkpoint["channel_versions"][channel]}
                if channel in marks.deltas and not namespace:
                    checkpoint["channel_values"][channel] = snapshot(value)
        stored = await super().aput(marks.stored(config), checkpoint, metadata, new_versions)
        return marks.shown(stored)

    async def aput_writes(
        self, config: RunnableConfig, writes: Any, task_id: str, task_path: str = ""
    ) -> None:
        if config["configurable"].get("thread_id") == self._marks.thread:
            writes = [each for each in writes if each[0] != HANDLED]  # See `error_handlers`.
        await super().aput_writes(self._marks.stored(config), writes, task_id, task_path)

    async def aget_delta_channel_history(self, *, config: RunnableConfig, channels: Any) -> Any:
        stored = self._marks.stored(config)
        return await super().aget_delta_channel_history(config=stored, channels=channels)

    if not TYPE_CHECKING:
        get_tuple = blocking(aget_tuple)
        put = blocking(aput)
        put_writes = blocking(aput_writes)
