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
from caxton._time import Duration, limit
from caxton.client import Client
from caxton.documents import Attempt
from caxton.errors import NotFound
from caxton.langgraph import _clock, _maintenance
from caxton.langgraph._layout import (
    CHECKPOINTS,
    Head,
    Write,
    checkpoints,
    delta_ancestors,
    head_key,
    path,
)
from caxton.langgraph._pieces import Codec, Pieces, Recent, fetch, inline_size, piece_key
from caxton.langgraph._records import TTL_SECONDS_MAX, Record, Records
from caxton.langgraph._sweeper import Sweeper, sweep
from caxton.langgraph._threads import Thread, Threads

_INLINE_BYTES = 4096


class CaxtonSaver(BaseCheckpointSaver[str]):
    """Saves checkpoints for sync and async graphs, on any thread or event loop.

    Savers with the same `name` in one fleet share their threads. With a `ttl`, a thread is deleted
    once it has not been written for that long, unless a served run still needs it.
    """

    def __init__(
        self,
        client: Client | None = None,
        *,
        name: str = "default",
        serde: SerializerProtocol | None = None,
        ttl: Duration | None = None,
    ) -> None:
        super().__init__(serde=serde)
        if not isinstance(client, Client | None):
            raise TypeError("CaxtonSaver takes a Client, as in CaxtonSaver(Client('HOST:PORT'))")
        client = client or Client()
        self._records = Records(client.documents, path("langgraph", name), None)
        self._threads = Threads(client, self._records, _ttl_seconds(ttl))
        self._sweeper = Sweeper()
        self._recent = Recent()

    def _fenced(self, client: Client, attempt: Attempt) -> CaxtonSaver:
        saver = copy.copy(self)
        saver._records = Records(
            client.documents, self._records.root, attempt, unclaimed=[*self._records.unclaimed]
        )
        saver._threads = Threads(client, saver._records, self._threads.ttl)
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
        _clock.check_order(head.parent, head.id)
        codec, values = Codec(self.serde), checkpoint["channel_values"]
        changed = {c: codec.dump(values[c]) for c in new_versions if c in values}

        async def write(records: Records, thread: Thread) -> None:
            if thread.had_ttl and head.parent and not await records.get([head.parent_key]):
                # The thread expired during a step, and the unchanged values with it.
                if head.delta_channels:
                    raise NotFound(f"thread {head.thread!r} expired while in use. Raise its ttl")
                changed.update({c: codec.dump(v) for c, v in values.items() if c not in changed})
            new: Pieces = {}
            stored = {
                key: codec.split(changed[channel], thread.settings.salt, thread.stored, new)
                for key, channel in head.value_keys(changed).items()
            }
            room = _INLINE_BYTES
            for key, channel in head.value_keys().items():
                if channel not in values:
                    head.inline[channel] = None
                elif key in stored and (size := inline_size(stored[key])) <= room:
                    head.inline[channel] = stored[key]
                    room -= int(size)
            await records.put(_by_key(thread, new) | stored | head.records())
            thread.stored.update(new)

        await self._threads.write(path(thread), write, codec.cipher)
        self._start_sweeping()
        return _config(head, head.id)

    async def aput_writes(
        self,
        config: RunnableConfig,
        writes: Sequence[tuple[str, Any]],
        task_id: str,
        task_path: str = "",
    ) -> None:
        codec, place = Codec(self.serde), _place(config)
        dumped = [(channel, codec.dump(value)) for channel, value in writes]
        key = CHECKPOINTS + path(*place, config["configurable"]["checkpoint_id"], task_id)

        async def write(records: Records, thread: Thread) -> None:
            new: Pieces = {}
            added = []
            for number, (channel, data) in enumerate(dumped):
                value = codec.split(data, thread.settings.salt, thread.stored, new)
                position = WRITES_IDX_MAP.get(channel, number)
                added.append(Write(task_path, task_id, position, channel, value))
            await records.merge(key, lambda old: _merged(old, added), _by_key(thread, new))
            thread.stored.update(new)

        await self._threads.write(path(place[0]), write, codec.cipher)

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        if get_checkpoint_id(config):
            # A branch from this checkpoint must sort after the newest one.
            prefix = self._records.root + CHECKPOINTS + path(*_place(config))
            async for key in self._records.documents.keys(prefix, descending=True, limit=1):
                _clock.observe(key.removeprefix(prefix).partition("/")[0])
        while newest := await anext(self._scan(config), None):
            thread, head, writes = newest
            _clock.observe(head.id)
            pieces = self._recent.take(thread.part)
            if found := await self._tuple(thread, head, writes, pieces):
                self._recent.keep(thread.part, pieces)
                return found
        return None

    async def alist(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> AsyncGenerator[CheckpointTuple]:
        if limit is not None and limit <= 0:
            return
        count = 0
        pieces: Pieces = {}
        previous = None
        async for thread, head, writes in self._scan(config, before, all_namespaces=True):
            if thread is not previous:
                previous, pieces = thread, {}
            if filter:
                metadata = self._load(head.metadata)
                if any(metadata.get(key) != value for key, value in filter.items()):
                    continue
            if found := await self._tuple(thread, head, writes, pieces):
                yield found
                count += 1
            if count == limit:
                return

    async def aget_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        histories = {channel: DeltaChannelHistory(writes=[]) for channel in channels}
        if target := await anext(self._scan(config), None):
            thread, head, _ = target
            writes, seeds = [], {}
            async for _, written, snapshots in delta_ancestors(self._records, head, channels):
                writes += written[::-1]
                seeds.update(snapshots)
            pieces: Pieces = {}
            if not await self._fetch(thread, head, seeds, writes, pieces):
                raise _overtaken(config)
            config = _config(head, head.id)
            for write in writes:
                histories[write.channel]["writes"].append(self._pending(write, pieces))
            for channel, seed in seeds.items():
                histories[channel]["seed"] = self._load(seed, pieces)
        # A prune that overtook the read would otherwise leave the channels empty or incomplete.
        if (id := get_checkpoint_id(config)) and not await anext(self._scan(config), None):
            whole: RunnableConfig = {
                "configurable": {**config["configurable"], "checkpoint_id": ""}
            }
            newest = await anext(self._scan(whole), None)
            if target or (newest and newest[1].id > id):
                raise _overtaken(config)
        for history in histories.values():
            history["writes"].reverse()
        return histories

    async def adelete_thread(self, thread_id: str) -> None:
        await _maintenance.delete_thread(self._threads, thread_id)

    async def adelete_for_runs(self, run_ids: Sequence[str]) -> None:
        for run_id in _ids(run_ids):
            await _maintenance.delete_run(self._threads, run_id)

    async def acopy_thread(self, source_thread_id: str, target_thread_id: str) -> None:
        await _maintenance.copy_thread(self._threads, source_thread_id, str(target_thread_id))

    async def aprune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        """Deletes old checkpoints. The newest one of each namespace keeps its whole state."""
        actions = {"keep_latest": _maintenance.keep_latest, "delete": _maintenance.delete_thread}
        if strategy not in actions:
            raise ValueError(f"strategy is {strategy!r}, but must be 'keep_latest' or 'delete'")
        for thread_id in _ids(thread_ids):
            await actions[strategy](self._threads, thread_id)

    async def asweep(self) -> None:
        """Deletes the expired threads now. A saver with a ttl also does this in the background."""
        await sweep(self._threads.client, self._records.root)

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

    sweep = blocking(asweep)

    def _start_sweeping(self) -> None:
        if self._threads.ttl:
            self._sweeper.start(self._threads.client, self._records.root)

    async def _find(
        self, config: RunnableConfig, before: RunnableConfig | None = None
    ) -> AsyncIterator[tuple[Head, Sequence[Write]]]:
        async for _, head, writes in self._scan(config, before):
            yield head, writes

    async def _scan(
        self,
        config: RunnableConfig | None,
        before: RunnableConfig | None = None,
        all_namespaces: bool = False,
    ) -> AsyncIterator[tuple[Thread, Head, Sequence[Write]]]:
        """Yields the checkpoints that a config selects, newest first."""
        self._start_sweeping()
        place = _place(config) if config else ()
        only = get_checkpoint_id(config) if config else None
        below = get_checkpoint_id(before) if before else None
        if not config or (all_namespaces and config["configurable"].get("checkpoint_ns") is None):
            keys = set(map(head_key, await self._records.keys(CHECKPOINTS + path(*place[:1]))))
            ordered = sorted(((key.split("/", 3)[3], key) for key in keys), reverse=True)
            opened: dict[str, Thread] = {}
            for id, key in ordered:
                if (only and id != path(only)) or (below and id >= path(below)):
                    continue
                part = key.split("/")[1] + "/"
                thread = opened[part] = opened.get(part) or await self._threads.open(part)
                async for head, writes in checkpoints(self._records, key):
                    if not head.hidden and not thread.settings.expired:
                        yield thread, head, writes
            return
        thread = await self._threads.open(path(*place[:1]))
        prefix = CHECKPOINTS + path(*place)
        end = prefix + path(below) if below else ""
        prefix, first_page = (prefix + path(only), 1000) if only else (prefix, 1)
        async for head, writes in checkpoints(self._records, prefix, end, first_page):
            if not head.hidden and not thread.settings.expired:
                yield thread, head, writes

    async def _tuple(
        self, thread: Thread, head: Head, writes: Sequence[Write], pieces: Pieces
    ) -> CheckpointTuple | None:
        values = {channel: value for channel, value in head.inline.items() if value}
        # A DeltaChannel that was saved as empty can still have the version of an earlier snapshot.
        stored = (head.versions.keys() - head.inline.keys()) | {*head.delta_channels}
        if channels := head.value_keys(stored - values.keys()):
            values |= {channels[k]: v for k, v in (await self._records.get(channels)).items()}
        missing = head.versions.keys() - head.inline.keys() - values.keys()
        if missing and not await self._records.get([head.key]):
            return None
        if not await self._fetch(thread, head, values, writes, pieces):
            return None
        checkpoint = self._load(head.checkpoint)
        checkpoint["channel_versions"] = head.versions
        checkpoint["channel_values"] = {c: self._load(v, pieces) for c, v in values.items()}
        return CheckpointTuple(
            config=_config(head, head.id),
            checkpoint=checkpoint,
            metadata=self._load(head.metadata),
            parent_config=_config(head, head.parent) if head.parent else None,
            pending_writes=[self._pending(write, pieces) for write in writes],
        )

    async def _fetch(
        self,
        thread: Thread,
        head: Head,
        values: Mapping[str, Record],
        writes: Sequence[Write],
        pieces: Pieces,
    ) -> bool:
        """Makes `pieces` those of the values and writes. Returns false if `head` is gone."""
        wanted = [*values.values(), *(write.value for write in writes)]
        used = await fetch(self._records, thread.part, wanted, pieces)
        for name in pieces.keys() - used:
            del pieces[name]
        if len(pieces) < len(used) and not await self._records.get([head.key]):
            return False
        thread.stored.update(pieces)
        if not thread.settings.ttl:
            return True
        now = await self._threads.read(thread.part)
        return not now.settings.expired and (
            now.revision == thread.revision or bool(await self._records.get([head.key]))
        )

    def _pending(self, write: Write, pieces: Pieces) -> tuple[str, str, Any]:
        return write.task_id, write.channel, self._load(write.value, pieces)

    def _load(self, value: Record, pieces: Pieces | None = None) -> Any:
        return Codec(self.serde).load(value, pieces or {})


def _overtaken(config: RunnableConfig) -> NotFound:
    return NotFound(f"thread {_place(config)[0]!r} expired or was pruned during a read. Try again")


def _by_key(thread: Thread, pieces: Pieces) -> dict[str, Record]:
    return {piece_key(thread.part, name): piece for name, piece in pieces.items()}


def _merged(old: Record, added: Sequence[Write]) -> Record:
    by_position = {Write(*write).position: write for write in old}
    for write in added:
        # Errors, interrupts and resume values overwrite. Others keep their first value.
        if write.position < 0 or write.position not in by_position:
            by_position[write.position] = [*write]
    return [*by_position.values()]


def _ttl_seconds(ttl: Duration | None) -> float | None:
    seconds = limit(ttl)
    if seconds is not None and not 1 <= seconds <= TTL_SECONDS_MAX:
        raise ValueError(f"a thread's ttl is {ttl}, but must be between one second and ten years")
    return seconds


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
