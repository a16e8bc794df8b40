"""Compressed MessagePack records of any size, stored in documents below a prefix.

A record that exceeds one document is split into `chunks/KEY/DIGEST/N`. Its own document is written
last and names the digest, so a reader sees either the old record or the complete new one.
"""

from __future__ import annotations

import hashlib
import zlib
from collections.abc import AsyncIterator, Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

import ormsgpack

from caxton.documents import Attempt, Document, DocumentBatch, Documents
from caxton.errors import CaxtonError, NotFound, RevisionMismatch

_CHUNKS = "chunks/"
_CHUNK_BYTES = 950_000
BATCH_BYTES = 2_000_000
BATCH_KEYS = 990  # A guard adds a few.
TTL_SECONDS_MAX = 3650 * 86400

# No MessagePack value begins with 0xC1, so a saver that does not know this format fails on it.
_FORMAT = b"\xc1\x01"
# Most records are too short to compress without a dictionary. Changing it needs a new _FORMAT.
_WORDS = (
    "counters_since_delta_snapshot __interrupt__ __no_writes__ langgraph.types Send token_usage "
    "completion_tokens prompt_tokens model_provider model_name system_fingerprint finish_reason "
    "input_tokens output_tokens total_tokens input_token_details output_token_details role user "
    "langchain_core.messages.tool ToolMessage tool_call_id artifact status success args "
    "langchain_core.messages.human HumanMessage langchain_core.messages.ai AIMessage content "
    "additional_kwargs response_metadata type name id lc_run-- tool_calls invalid_tool_calls "
    "usage_metadata model_validate_json ~__pregel_pull ~__pregel_push __pregel_tasks +00:00 "
    "channel_values channel_versions versions_seen __input__ __start__ updated_channels source "
    "loop step parents ls_integration langchain_create_agent run_id caxton_invocation caxton_step "
    "branch:to:tools branch:to:model messages null msgpack 000000000"
)
_DICTIONARY = ormsgpack.packb(_WORDS.split())

Record = list[Any]


@dataclass(frozen=True)
class Records:
    documents: Documents
    root: str
    fenced_by: Attempt | None
    # Adds conditions or writes to every batch.
    guard: Callable[[DocumentBatch], object] = lambda _: None
    # The prefixes of `own` that the cluster has yet to learn. Copies share the list.
    unclaimed: list[str] = field(default_factory=list)

    def own(self, *prefixes: str) -> None:
        """Has these records erased with the fencing run, from its first write to one of them."""
        self.unclaimed.extend(self.root + kind + p for p in prefixes for kind in ("", _CHUNKS))

    async def put(self, records: Mapping[str, Record]) -> None:
        """Writes the records in order, in one request if they fit."""
        parts = (part for key, record in records.items() for part in _split(key, record))
        await self.send(await self._last_batch(parts))

    async def merge(
        self, key: str, merged: Callable[[Record], Record], first: Mapping[str, Record]
    ) -> None:
        """Puts `first`, and replaces a record atomically. Creating it takes one request."""
        old: Document | None = None
        while True:
            records = {**first, key: merged(await self._load(old) if old else [])}
            batch = await self._last_batch(p for each in records.items() for p in _split(*each))
            try:
                await self.send(batch.if_revision(self.root + key, old.revision if old else 0))
                return
            except RevisionMismatch:
                expected, old = old, await self.documents.get(self.root + key)
                if old == expected:  # The guard has failed.
                    raise

    async def get(self, keys: Iterable[str]) -> dict[str, Record]:
        found = await self.documents.get_many(self.root + key for key in keys)
        return {key.removeprefix(self.root): await self._load(doc) for key, doc in found.items()}

    async def descending(
        self, prefix: str, below: str = "", first_page: int = 1
    ) -> AsyncIterator[tuple[str, Record]]:
        """Reads growing pages, because most callers stop after the first few records."""
        end, size = below and self.root + below, first_page
        while True:
            scan = self.documents.scan(self.root + prefix, end=end, descending=True, limit=size)
            count = 0
            async for document in scan:
                end, count = document.key, count + 1
                yield end.removeprefix(self.root), await self._load(document)
            if count < size:
                return
            size = min(size * 8, BATCH_KEYS)

    async def keys(self, prefix: str) -> list[str]:
        return [k.removeprefix(self.root) async for k in self.documents.keys(self.root + prefix)]

    async def delete(self, prefix: str, selected: Callable[[str], bool] = lambda _: True) -> None:
        """Deletes the selected records below a prefix, and then their chunks."""
        keys = [key for key in await self.keys(prefix) if selected(key)]
        for chunk in await self.keys(_CHUNKS + prefix):
            if selected(chunk.removeprefix(_CHUNKS).rsplit("/", 2)[0]):
                keys.append(chunk)
        await self.delete_keys(keys)

    async def delete_keys(self, keys: Iterable[str]) -> None:
        await self.send(await self._last_batch((key, None) for key in keys))

    async def _last_batch(self, parts: Iterable[tuple[str, bytes | None]]) -> DocumentBatch:
        """Sends the batches that fill up and returns the remainder. None deletes a key."""
        batch, total = DocumentBatch(), 0
        for relative, data in parts:
            key = self.root + relative
            size = len(key.encode()) + len(data or b"")
            if len(batch) == BATCH_KEYS or total + size > BATCH_BYTES:
                await self.send(batch)
                batch, total = DocumentBatch(), 0
            batch = batch.delete(key) if data is None else batch.put(key, data)
            total += size
        return batch

    async def send(self, batch: DocumentBatch) -> int:
        if batch:
            self.guard(batch)
        owned = tuple(self.unclaimed)
        if owned and any(key.startswith(owned) for key in batch._writes):
            try:
                response = await self.documents._write(batch, self.fenced_by, owned)
                self.unclaimed.clear()
                return int(response.revision)
            except CaxtonError as error:
                if error.reason != "UNSUPPORTED":  # Below feature level 12, nothing is owned.
                    raise
                self.unclaimed.clear()
        return await self.documents.write(batch, fenced_by=self.fenced_by)

    async def _load(self, document: Document) -> Record:
        record: Record | str = unpack(document.data)
        if not isinstance(record, str):
            return record
        prefix = f"{self.root}{_CHUNKS}{document.key.removeprefix(self.root)}/{record}/"
        data = b"".join([chunk.data async for chunk in self.documents.scan(prefix)])
        if digest(data) != record:
            raise NotFound(f"part of document {document.key!r} has been deleted")
        return list(unpack(data))


def pack(record: Record) -> bytes:
    data = ormsgpack.packb(record)
    # Large records are mostly media, which would block the event loop for little gain.
    deflate = zlib.compressobj(6 if len(data) < 32_768 else 0, wbits=-15, zdict=_DICTIONARY)
    return _FORMAT + deflate.compress(data) + deflate.flush()


def unpack(data: bytes) -> Any:
    if data.startswith(_FORMAT):
        data = zlib.decompressobj(-15, _DICTIONARY).decompress(data[len(_FORMAT) :])
    elif data.startswith(_FORMAT[:1]):
        raise ValueError("a newer version of Caxton's SDK stored this data. Upgrade the SDK")
    return ormsgpack.unpackb(data)


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:32]


def _split(key: str, record: Record) -> Iterator[tuple[str, bytes]]:
    data = pack(record)
    if len(data) > _CHUNK_BYTES:
        name = digest(data)
        for number, start in enumerate(range(0, len(data), _CHUNK_BYTES)):
            yield f"{_CHUNKS}{key}/{name}/{number:06}", data[start : start + _CHUNK_BYTES]
        data = ormsgpack.packb(name)
    yield key, data
