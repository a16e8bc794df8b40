"""A LangGraph checkpointer that stores its data in documents."""

from __future__ import annotations

import copy
import secrets
from collections.abc import AsyncGenerator, AsyncIterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    WRITES_IDX_MAP,
    BaseCheckpointSaver,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    DeltaChannelHistory,
    get_checkpoint_id,
    get_checkpoint_metadata,
)
from langgraph.checkpoint.serde.base import SerializerProtocol

from caxton._runtime import blocking, blocking_iter
from caxton.client import Client
from caxton.documents import Attempt
from caxton.langgraph import _maintenance
from caxton.langgraph._layout import (
    CHECKPOINTS,
    Head,
    Write,
    checkpoints,
    delta_ancestors,
    head_key,
    path,
)
from caxton.langgraph._records import Record, Records

_INLINE_BYTES = 4096


class CaxtonSaver(BaseCheckpointSaver[str]):
    """Saves checkpoints for sync and async graphs, on any thread or event loop.

    Savers with the same `name` in one fleet share their threads.
    """

    def __init__(
        self,
        client: Client | None = None,
        *,
        name: str = "default",
        serde: SerializerProtocol | None = None,
    ) -> None:
        super().__init__(serde=serde)
        if not isinstance(client, Client | None):
            raise TypeError("CaxtonSaver takes a Client, as in CaxtonSaver(Client('HOST:PORT'))")
        self._records = Records((client or Client()).documents, path("langgraph", name), None)

    def _fenced(self, client: Client, attempt: Attempt) -> CaxtonSaver:
        saver = copy.copy(self)
        saver._records = Records(client.documents, self._records.root, attempt)
        return saver

    async def aput(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        dump = self.serde.dumps_typed
        metadata = get_checkpoint_metadata(config, metadata)
        thread, namespace = _place(config)
        head = Head(
            thread=thread,
            namespace=namespace,
            id=checkpoint["id"],
            parent=get_checkpoint_id(config),
            run=str(metadata["run_id"]) if metadata.get("run_id") else None,
            versions=checkpoint["channel_versions"],
            delta_channels=[*(metadata.get("counters_since_delta_snapshot") or ())],
            checkpoint=dump({**checkpoint, "channel_values": {}, "channel_versions": {}}),
            metadata=dump(metadata),
            inline={},
        )
        values = checkpoint["channel_values"]
        changed = head.value_keys(channel for channel in new_versions if channel in values)
        records: dict[str, Record] = {key: [*dump(values[c])] for key, c in changed.items()}
        room = _INLINE_BYTES
        for key, channel in head.value_keys().items():
            if channel not in values:
                head.inline[channel] = None
            elif key in records and len(records[key][1]) <= room:
                head.inline[channel] = records[key]
                room -= len(records[key][1])
        await self._records.put(records | head.records())
        return _config(head, head.id)

    async def aput_writes(
        self,
        config: RunnableConfig,
        writes: Sequence[tuple[str, Any]],
        task_id: str,
        task_path: str = "",
    ) -> None:
        dump = self.serde.dumps_typed
        added = [
            Write(task_path, task_id, WRITES_IDX_MAP.get(channel, number), channel, dump(value))
            for number, (channel, value) in enumerate(writes)
        ]

        def merged(old: Record) -> Record:
            by_position = {Write(*write).position: write for write in old}
            for write in added:
                # Errors, interrupts and resume values overwrite. Others keep their first value.
                if write.position < 0 or write.position not in by_position:
                    by_position[write.position] = [*write]
            return [*by_position.values()]

        key = CHECKPOINTS + path(*_place(config), config["configurable"]["checkpoint_id"], task_id)
        await self._records.merge(key, merged)

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        async for head, writes in self._find(config):
            return await self._tuple(head, writes)
        return None

    async def alist(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> AsyncGenerator[CheckpointTuple, None]:
        if limit is not None and limit <= 0:
            return
        count = 0
        async for head, writes in self._find(config, before, all_namespaces=True):
            if filter:
                metadata = self._load(head.metadata)
                if any(metadata.get(key) != value for key, value in filter.items()):
                    continue
            yield await self._tuple(head, writes)
            count += 1
            if count == limit:
                return

    async def aget_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        histories = {channel: DeltaChannelHistory(writes=[]) for channel in channels}
        if target := await anext(self._find(config), None):
            async for _, writes, seeds in delta_ancestors(self._records, target[0], channels):
                for write in reversed(writes):
                    histories[write.channel]["writes"].append(self._pending(write))
                for channel, seed in seeds.items():
                    histories[channel]["seed"] = self._load(seed)
        for history in histories.values():
            history["writes"].reverse()
        return histories

    async def adelete_thread(self, thread_id: str) -> None:
        await _maintenance.delete_thread(self._records, thread_id)

    async def adelete_for_runs(self, run_ids: Sequence[str]) -> None:
        for run_id in _ids(run_ids):
            await _maintenance.delete_run(self._records, run_id)

    async def acopy_thread(self, source_thread_id: str, target_thread_id: str) -> None:
        await _maintenance.copy_thread(self._records, source_thread_id, str(target_thread_id))

    async def aprune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        """Deletes old checkpoints. The newest one of each namespace keeps its whole state."""
        actions = {"keep_latest": _maintenance.keep_latest, "delete": _maintenance.delete_thread}
        if strategy not in actions:
            raise ValueError(f"strategy is {strategy!r}, but must be 'keep_latest' or 'delete'")
        for thread_id in _ids(thread_ids):
            await actions[strategy](self._records, thread_id)

    def get_next_version(self, current: str | None, channel: None) -> str:
        # The random part keeps the values of two branches of one thread distinct.
        return f"{int(str(current or 0).partition('.')[0]) + 1:012}.{secrets.token_hex(8)}"

    if not TYPE_CHECKING:  # The base class declares the types.
        put = blocking(aput)
        put_writes = blocking(aput_writes)
        get_tuple = blocking(aget_tuple)
        list = blocking_iter(alist)
        get_delta_channel_history = blocking(aget_delta_channel_history)
        delete_thread = blocking(adelete_thread)
        delete_for_runs = blocking(adelete_for_runs)
        copy_thread = blocking(acopy_thread)
        prune = blocking(aprune)

    async def _find(
        self,
        config: RunnableConfig | None,
        before: RunnableConfig | None = None,
        all_namespaces: bool = False,
    ) -> AsyncIterator[tuple[Head, Sequence[Write]]]:
        """Yields the checkpoints that a config selects, newest first."""
        place = _place(config) if config else ()
        only = get_checkpoint_id(config) if config else None
        below = get_checkpoint_id(before) if before else None
        if not config or (all_namespaces and config["configurable"].get("checkpoint_ns") is None):
            keys = set(map(head_key, await self._records.keys(CHECKPOINTS + path(*place[:1]))))
            ordered = sorted(((key.split("/", 3)[3], key) for key in keys), reverse=True)
            scans = (
                checkpoints(self._records, key)
                for part, key in ordered
                if (not only or part == path(only)) and (not below or part < path(below))
            )
            for scan in scans:
                async for found in scan:
                    if not found[0].hidden:
                        yield found
            return
        prefix = CHECKPOINTS + path(*place)
        end = prefix + path(below) if below else ""
        prefix, first_page = (prefix + path(only), 1000) if only else (prefix, 1)
        async for found in checkpoints(self._records, prefix, end, first_page):
            if not found[0].hidden:
                yield found

    async def _tuple(self, head: Head, writes: Sequence[Write]) -> CheckpointTuple:
        values = {channel: value for channel, value in head.inline.items() if value}
        # A DeltaChannel that was saved as empty can still have the version of an earlier snapshot.
        stored = (head.versions.keys() - head.inline.keys()) | {*head.delta_channels}
        if channels := head.value_keys(stored - values.keys()):
            values |= {channels[k]: v for k, v in (await self._records.get(channels)).items()}
        checkpoint = self._load(head.checkpoint)
        checkpoint["channel_versions"] = head.versions
        checkpoint["channel_values"] = {c: self._load(v) for c, v in values.items()}
        return CheckpointTuple(
            config=_config(head, head.id),
            checkpoint=checkpoint,
            metadata=self._load(head.metadata),
            parent_config=_config(head, head.parent) if head.parent else None,
            pending_writes=[self._pending(write) for write in writes],
        )

    def _pending(self, write: Write) -> tuple[str, str, Any]:
        return write.task_id, write.channel, self._load(write.value)

    def _load(self, typed: Record) -> Any:
        return self.serde.loads_typed((typed[0], typed[1]))


def _place(config: RunnableConfig) -> tuple[str, str]:
    configurable = config.get("configurable", {})
    if configurable.get("thread_id") is None:
        raise ValueError('the config needs a thread: {"configurable": {"thread_id": "..."}}')
    return str(configurable["thread_id"]), configurable.get("checkpoint_ns") or ""


def _config(head: Head, checkpoint_id: str) -> RunnableConfig:
    place = {"thread_id": head.thread, "checkpoint_ns": head.namespace}
    return {"configurable": {**place, "checkpoint_id": checkpoint_id}}


def _ids(ids: Sequence[str]) -> Sequence[str]:
    if isinstance(ids, str):
        raise TypeError(f"expected a list of ids, such as [{ids!r}]")
    return [str(each) for each in ids]
