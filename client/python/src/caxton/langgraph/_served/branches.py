"""Finishes a turn that is resumed after later turns of its thread.

The turn continues from a copy of its last checkpoint, in a namespace that other turns do not read.
When it ends, one checkpoint merges its changes into the thread.
"""

from collections import defaultdict
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple, empty_checkpoint

from caxton._log import log
from caxton.langgraph._served import hooks, merges
from caxton.langgraph._served.checkpoints import (
    EDITS,
    INVOCATION,
    TURN,
    Marks,
    last_metadata,
    refusal,
)
from caxton.langgraph._served.unanswered import close_tool_calls

_START, _KEPT = "caxton_start", "caxton_kept"
_DELTA_COUNTERS = "counters_since_delta_snapshot"
DELETED = "its checkpoints were deleted"


class Branch:
    def __init__(self, marks: Marks, channels: dict[str, Any]) -> None:
        self._marks, self._saver, self._channels = marks, marks.saver, channels
        self._namespace = f"caxton-branch:{marks.invocation}"

    async def enter(self, after: str) -> None:
        """Sets `marks.branch` if other turns have followed the checkpoints of this one."""
        heads = [head async for head, _ in self._saver._find(self._config(self._namespace))]
        if heads and heads[-1].parent:
            raise refusal(DELETED)
        if heads or await self._create(after):
            self._marks.branch = self._namespace

    async def _create(self, after: str) -> bool:
        saver = self._saver
        following = last = start = ""
        async for head, _ in saver._find(self._config()):
            metadata = saver._load(head.metadata)
            if head.id <= after:
                break
            if metadata["source"] in EDITS:
                last = last or head.id
            elif metadata.get(INVOCATION) == self._marks.invocation:
                if not following:
                    return False
                last, start = last or head.id, head.id
            elif start:
                break
            else:
                following, last = head.id, ""
        if not start:
            return False
        saved = await self._read(id=last)
        metadata = await last_metadata(saver, self._config(), self._config(id=following))
        metadata |= {"step": saved.metadata["step"], _START: start}
        # With the same checkpoint id, tasks keep their ids and find their writes and subgraphs.
        tasks = defaultdict(list)
        _, stored = await anext(saver._find(saved.config))
        for write, (_, channel, value) in zip(stored, saved.pending_writes or (), strict=True):
            tasks[write.task_id, write.task_path, write.position < 0].append((channel, value))
        for (task, path, _special), writes in tasks.items():
            await saver.aput_writes(self._config(self._namespace, last), writes, task, path)
        await self._put(self._config(self._namespace), saved, metadata)
        return True

    async def merge(self) -> dict[str, list[str]]:
        """Returns the fields in which the thread keeps a later value instead of this turn's."""
        saver, marks = self._saver, self._marks
        steps = [head async for head, _ in saver._find(self._config(self._namespace))][::-1]
        if not steps or steps[0].parent:
            raise refusal(DELETED)
        async for head, _ in saver._find(self._config()):
            if head.id <= steps[-1].id:
                break
            if (metadata := saver._load(head.metadata)).get(
                TURN
            ) == marks.invocation and _KEPT in metadata:
                return {"kept_later": metadata[_KEPT]}
        base, own = [await self._read(self._namespace, steps[end].id) for end in (0, -1)]
        before, now = await self._read(id=dict(base.metadata)[_START]), await self._read()
        close_tool_calls(now, b"")
        writes = [each.pending_writes async for each in saver.alist(self._config(self._namespace))]
        states = [each.checkpoint["channel_values"] for each in (before, base, now, own)]
        values, kept = dict(states[-1]), list[str]()
        versions: Any = own.checkpoint["channel_versions"]
        for name, channel in hooks.lasting(self._channels).items():
            updates = [[w[2] for w in step or () if w[1] == name] for step in reversed(writes)]
            sides = merges.Sides(*(each.get(name, merges.ABSENT) for each in states))
            value = merges.merge(name, channel, sides, updates, kept)
            values.pop(name, None)
            if value is not merges.ABSENT:
                values[name], versions[name] = (
                    value,
                    saver.get_next_version(versions.get(name), None),
                )
        merges.align_summary(values, *states[2:])
        fresh = empty_checkpoint()
        own.checkpoint.update({"id": fresh["id"], "ts": fresh["ts"], "channel_values": values})
        await self._put(
            now.config, own, {**own.metadata, "step": now.metadata["step"] + 1, _KEPT: kept}
        )
        if kept:
            log.warning(
                "run %s and a later turn both changed %s. Thread '%s' keeps the later values",
                marks.run.id,
                ", ".join(kept),
                marks.thread,
            )
        return {"kept_later": kept}

    async def _read(self, namespace: str = "", id: Any = None) -> CheckpointTuple:
        if not (saved := await self._saver.aget_tuple(self._config(namespace, id))):
            raise refusal(DELETED)
        deltas = await hooks.state(self._marks.deltas, self._saver, saved)
        saved.checkpoint["channel_values"].update(deltas)
        return saved

    async def _put(self, parent: RunnableConfig, saved: CheckpointTuple, metadata: Any) -> None:
        """Writes all values, because namespaces do not share them."""
        values = saved.checkpoint["channel_values"]
        values.update({c: hooks.snapshot(values[c]) for c in self._marks.deltas if c in values})
        metadata.pop(_DELTA_COUNTERS, None)
        await self._saver.aput(
            parent, saved.checkpoint, metadata, saved.checkpoint["channel_versions"]
        )

    def _config(self, namespace: str = "", id: str | None = None) -> RunnableConfig:
        place = {"thread_id": self._marks.thread, "checkpoint_ns": namespace, "checkpoint_id": id}
        return {"configurable": place}
