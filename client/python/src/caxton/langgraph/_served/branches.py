"""Finishes a turn that is resumed after later turns of its thread.

The turn continues from a copy of its last checkpoint, in a namespace that other turns do not read.
When it ends, one checkpoint merges its changes into the thread. If it stops instead, the next
new turn merges the changes so far, and a further merge continues from there.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple, empty_checkpoint

from caxton._log import describe, log
from caxton.errors import CaxtonError, FinalFailure, NotFound
from caxton.langgraph._layout import Head, Write
from caxton.langgraph._served import merges
from caxton.langgraph._served.channels import is_delta, lasting, read_state, snapshot, state_writes
from caxton.langgraph._served.checkpoints import EDITS, Marks, last_metadata, refusal
from caxton.langgraph._served.later_writes import later_writes
from caxton.langgraph._served.unanswered import close_tool_calls
from caxton.langgraph._served.visits import INVOCATION, TURN

_START, _KEPT, _LOST = "caxton_start", "caxton_kept", "caxton_lost"
_REPORT = "merge-conflict"
# How much of an unfinished branch the thread has.
_PROGRESS = "caxton_progress"
# The newest checkpoint in this namespace lists the branches that ran since the last new turn.
_ENTERED = "caxton-branches"
_DELTA_COUNTERS = "counters_since_delta_snapshot"
DELETED = "its checkpoints were deleted"


async def merge_stopped(marks: Marks, channels: dict[str, Any]) -> None:
    """Shows a new turn the work of resumed turns that were cancelled or failed again."""
    if invocations := await _entered(marks):
        deltas = {name: each for name, each in channels.items() if is_delta(each)}
        for invocation in invocations:
            branch = Branch(replace(marks, invocation=invocation, deltas=deltas), channels)
            try:
                await branch.merge(has_stopped=True)
            except Exception as error:
                # A failed request is retried, but a broken branch must not block the thread.
                if isinstance(error, CaxtonError) and not isinstance(error, NotFound):
                    raise
                log.warning(
                    "thread '%s' continues without the work of a resumed turn: %s",
                    marks.thread,
                    describe(error),
                )
        await _set_entered(marks, [])


def _entered_config(marks: Marks) -> RunnableConfig:
    return {"configurable": {"thread_id": marks.thread, "checkpoint_ns": _ENTERED}}


async def _entered(marks: Marks) -> list[str]:
    saved = await marks.saver.aget_tuple(_entered_config(marks))
    metadata: Any = saved.metadata if saved else {}
    return list(metadata.get(_ENTERED, ()))


async def _set_entered(marks: Marks, invocations: list[str]) -> None:
    metadata: Any = {"source": "update", "step": -1, _ENTERED: invocations}
    await marks.saver.aput(_entered_config(marks), empty_checkpoint(), metadata, {})


def _progress(head: Head, writes: Sequence[Write]) -> list[Any]:
    return [head.id, len(state_writes([(each.channel, None) for each in writes]))]


def _shown(value: Any) -> str:
    return text if len(text := repr(value)) <= 160 else f"{text[:40]}...{text[-117:]}"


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
            if self._marks.invocation not in (entered := await _entered(self._marks)):
                await _set_entered(self._marks, [*entered, self._marks.invocation])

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
        head, stored = await anext(saver._find(saved.config))
        metadata[_PROGRESS] = _progress(head, stored)
        for write, (_, channel, value) in zip(stored, saved.pending_writes or (), strict=True):
            tasks[write.task_id, write.task_path, write.position < 0].append((channel, value))
        for (task, path, _special), writes in tasks.items():
            await saver.aput_writes(self._config(self._namespace, last), writes, task, path)
        await self._put(self._config(self._namespace), saved, metadata)
        return True

    async def finish(self) -> None:
        """Merges the branch. If that loses an update, the run fails until it is resumed."""
        run = self._marks.run
        lost = (await run.step("merge", self.merge)).get("lost_updates")
        # A failed step runs again only after a resume, so a crash cannot skip the report.
        is_reported = _REPORT in run._live.history.entries

        async def report() -> None:
            if lost and not is_reported:
                raise FinalFailure(
                    "this turn and a later one both added to a field that has no reducer. "
                    "Everything else is merged. Add a reducer, or correct the field with "
                    "update_state. Another resume completes the run without repeating anything. "
                    + " ".join(lost)
                )

        if lost:
            await run.step(_REPORT, report)

    async def merge(self, *, has_stopped: bool = False) -> dict[str, list[str]]:
        """Returns the fields in which the thread keeps a later value instead of this turn's."""
        saver, marks = self._saver, self._marks
        steps = [step async for step in saver._find(self._config(self._namespace))]
        if not steps or (first := steps[-1][0]).parent:
            raise refusal(DELETED)
        origin, progress = saver._load(first.metadata), _progress(*steps[0])
        merged, lost = origin.get(_PROGRESS, [first.id, 0]), dict[str, str]()
        async for head, _ in saver._find(self._config()):
            if head.id <= first.id:
                break
            metadata = saver._load(head.metadata)
            if metadata.get(TURN) == marks.invocation and _KEPT in metadata:
                lost = metadata.get(_LOST, {})
                if not (merged := metadata.get(_PROGRESS)):
                    return {"kept_later": metadata[_KEPT], "lost_updates": [*lost.values()]}
                break
        if has_stopped and merged == progress:
            return {}
        base, own = [await self._read(self._namespace, id) for id, _ in (merged, progress)]
        before, now = await self._read(id=origin[_START]), await self._read()
        close_tool_calls(now, b"")
        writes = [
            each.pending_writes
            async for each in saver.alist(self._config(self._namespace))
            if each.checkpoint["id"] >= merged[0]
        ]
        if has_stopped:
            close_tool_calls(own, marks.run._grant.payload)
            del writes[0]  # Their step has not finished.
        states = [each.checkpoint["channel_values"] for each in (before, base, now, own)]
        fields = {
            name: merges.Sides(*(each.get(name, merges.ABSENT) for each in states))
            for name in lasting(self._channels)
        }
        changed = {name for name, each in fields.items() if not merges.same(each.own, each.base)}
        others = await later_writes(marks, first.id, changed)
        values, kept = dict(states[-1]), list[str]()
        versions: Any = own.checkpoint["channel_versions"]
        for name, sides in fields.items():
            updates = [[w[2] for w in step or () if w[1] == name] for step in reversed(writes)]
            channel = self._channels[name]
            value = merges.merge(name, channel, sides, updates, others.values[name], kept)
            if name in changed - others.assigned and merges.both_grew(
                name, channel, sides, updates
            ):
                lost[name] = (
                    f"This turn changed '{name}' to {_shown(sides.own)}, "
                    f"and the thread keeps the later turn's {_shown(value)}."
                )
                if name not in kept:
                    kept.append(name)
            values.pop(name, None)
            if value is not merges.ABSENT:
                values[name], versions[name] = (
                    value,
                    saver.get_next_version(versions.get(name), None),
                )
        merges.align_summary(values, *states[2:])
        fresh = empty_checkpoint()
        own.checkpoint.update({"id": fresh["id"], "ts": fresh["ts"], "channel_values": values})
        metadata = {**own.metadata, "step": now.metadata["step"] + 1, _KEPT: kept, _LOST: lost}
        await self._put(now.config, own, metadata | {_PROGRESS: progress if has_stopped else None})
        if kept:
            log.warning(
                "run %s and a later turn both changed %s. Thread '%s' keeps the later values",
                metadata.get("run_id", marks.run.id),
                ", ".join(kept),
                marks.thread,
            )
        return {"kept_later": kept, "lost_updates": [*lost.values()]}

    async def _read(self, namespace: str = "", id: Any = None) -> CheckpointTuple:
        if not (saved := await self._saver.aget_tuple(self._config(namespace, id))):
            raise refusal(DELETED)
        deltas = await read_state(self._marks.deltas, self._saver, saved)
        saved.checkpoint["channel_values"].update(deltas)
        return saved

    async def _put(self, parent: RunnableConfig, saved: CheckpointTuple, metadata: Any) -> None:
        """Writes all values, because namespaces do not share them."""
        values = saved.checkpoint["channel_values"]
        values.update({c: snapshot(values[c]) for c in self._marks.deltas if c in values})
        metadata.pop(_DELTA_COUNTERS, None)
        await self._saver.aput(
            parent, saved.checkpoint, metadata, saved.checkpoint["channel_versions"]
        )

    def _config(self, namespace: str = "", id: str | None = None) -> RunnableConfig:
        place = {"thread_id": self._marks.thread, "checkpoint_ns": namespace, "checkpoint_id": id}
        return {"configurable": place}
