"""Fits the saved writes of a finished node to the state of a fork or a retry."""

import threading
from collections import defaultdict
from contextlib import suppress
from copy import deepcopy
from typing import Any, NamedTuple

from langchain_core.messages import BaseMessage, RemoveMessage

from caxton._runtime import Job, start_io
from caxton.langgraph._served.channels import INTERRUPT, is_delta, read_state
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.identity import fingerprint
from caxton.langgraph.saver import CaxtonSaver

Writes = list[tuple[str, Any]]
_NO_RESULTS = (INTERRUPT, "__error", "__caxton")
_STEPS_MAX = 32


class _Step(NamedTuple):
    given: dict[str, Any]
    writes: dict[str, Writes]


class SavedWrites:
    def __init__(self, saver: CaxtonSaver) -> None:
        self._saver, self._lock = saver, threading.Lock()
        # The nodes of a fan-out share a checkpoint, which has the writes of all of them.
        self._steps: dict[str, Job[_Step]] = {}

    async def read(self, place: dict[str, Any], task: Task) -> tuple[Writes, set[str]]:
        """Also returns the channels whose writes may not fit, because the input has changed."""
        with self._lock:
            if not (loading := self._steps.get(id := _identity(place))):
                loading = self._steps[id] = start_io(self._load(place, task.channels))
                if len(self._steps) > _STEPS_MAX:
                    del self._steps[next(iter(self._steps))]
        await loading.wait()
        try:
            given, writes = loading.result()
        except Exception:
            self._steps.pop(id, None)  # A retry loads it again.
            raise
        fitted, doubtful = [], set()
        for channel, value in writes.get(place["task_id"], ()):
            # Later nodes may change the value, and another retry needs it again.
            with suppress(Exception):
                value = deepcopy(value)
            if task.replaces(channel):
                is_whole = not _may_be_echo(value, given.get(channel), task.value(channel))
            else:
                value, is_whole = _with_new_ids(value, given.get(channel), task.value(channel))
            fitted.append((channel, value))
            if not is_whole:
                doubtful.add(channel)
        return fitted, doubtful

    async def _load(self, place: dict[str, Any], channels: dict[str, Any]) -> _Step:
        if not (saved := await self._saver.aget_tuple({"configurable": place})):
            return _Step({}, {})
        writes: dict[str, Writes] = defaultdict(list)
        for task_id, channel, value in saved.pending_writes or ():
            if not channel.startswith(_NO_RESULTS):
                writes[task_id].append((channel, value))
        deltas = {name: each for name, each in channels.items() if is_delta(each)}
        rebuilt = await read_state(deltas, self._saver, saved) if deltas else {}
        return _Step(saved.checkpoint["channel_values"] | rebuilt, writes)


def _identity(place: dict[str, Any]) -> str:
    """A resumed turn's branch has a copy of a checkpoint with the same id."""
    return f"{place['checkpoint_id']}/{place['checkpoint_ns']}"


def _may_be_echo(written: Any, given: Any, current: Any) -> bool:
    """It equals a field of the old input that has changed, perhaps by coincidence."""
    return given is not None and fingerprint(written) == fingerprint(given) != fingerprint(current)


def _with_new_ids(written: Any, given: Any, current: Any) -> tuple[Any, bool]:
    """Also returns whether that has kept every edit of the input's messages."""
    messages = written if isinstance(written, list) else [written]
    own = {each.id: each for each in messages if isinstance(each, BaseMessage) and each.id}
    if not (own and isinstance(given, list) and isinstance(current, list)):
        return written, True
    if not (ids := _new_ids(given, current, {*own})):
        return written, True
    lost = [
        each for each in given if (id := getattr(each, "id", None)) in own and not ids.get(id, 1)
    ]
    removes = any(isinstance(each, RemoveMessage) for each in messages)
    return [
        each.model_copy(update={"id": ids[id]}) if id in ids else each
        for each in messages
        if ids.get(id := getattr(each, "id", None), True)
    ], not any(removes or fingerprint(each) != fingerprint(own[each.id]) for each in lost)


def _new_ids(given: list[Any], current: list[Any], wanted: set[Any]) -> dict[Any, str | None]:
    """The messages of the input have other ids each time. A missing one maps to None."""
    old, new = ({m.id: m for m in side if isinstance(m, BaseMessage)} for side in (given, current))
    if wanted.isdisjoint(old.keys() - new.keys()):
        return {}
    by_content: dict[str, list[str | None]] = defaultdict(list)
    for id in reversed([id for id in new if id not in old]):
        by_content[fingerprint(new[id])].append(id)
    equal = {id: by_content[fingerprint(old[id])] for id in old if id not in new}
    return {id: candidates.pop() if candidates else None for id, candidates in equal.items()}
