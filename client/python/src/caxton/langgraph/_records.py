"""MessagePack records of any size, stored in documents below a prefix.

A record that exceeds one document is split into `chunks/KEY/DIGEST/N`. Its own document is written
last and names the digest, so a reader sees either the old record or the complete new one.
"""

from __future__ import annotations

import hashlib
from collections.abc import AsyncIterator, Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import ormsgpack

from caxton.documents import Attempt, Document, DocumentBatch, Documents
from caxton.errors import NotFound, RevisionMismatch

_CHUNKS = "chunks/"
_CHUNK_BYTES = 950_000
_BATCH_BYTES = 2_000_000
_BATCH_KEYS = 1000

Record = list[Any]


@dataclass(frozen=True)
class Records:
    documents: Documents
    root: str
    fenced_by: Attempt | None

    async def put(self, records: Mapping[str, Record]) -> None:
        """Writes the records in order, in one request if they fit."""
        parts = (part for key, record in records.items() for part in _split(key, record))
        await self._send(await self._last_batch(parts))

    async def merge(self, key: str, merged: Callable[[Record], Record]) -> None:
        """Replaces a record atomically. Creating it, from an empty list, takes one request."""
        old: Document | None = None
        while True:
            batch = await self._last_batch(
                _split(key, merged(await self._load(old) if old else []))
            )
            try:
                await self._send(batch.if_revision(self.root + key, old.revision if old else 0))
                return
            except RevisionMismatch:
                old = await self.documents.get(self.root + key)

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
            size = min(size * 8, _BATCH_KEYS)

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
        await self._send(await self._last_batch((key, None) for key in keys))

    async def _last_batch(self, parts: Iterable[tuple[str, bytes | None]]) -> DocumentBatch:
        """Sends the batches that fill up and returns the remainder. None deletes a key."""
        batch, total = DocumentBatch(), 0
        for relative, data in parts:
            key = self.root + relative
            size = len(key.encode()) + len(data or b"")
            if len(batch) == _BATCH_KEYS or total + size > _BATCH_BYTES:
                await self._send(batch)
                batch, total = DocumentBatch(), 0
            batch = batch.delete(key) if data is None else batch.put(key, data)
            total += size
        return batch

    async def _send(self, batch: DocumentBatch) -> None:
        await self.documents.write(batch, fenced_by=self.fenced_by)

    async def _load(self, document: Document) -> Record:
        record: Record | str = ormsgpack.unpackb(document.data)
        if not isinstance(record, str):
            return record
        prefix = f"{self.root}{_CHUNKS}{document.key.removeprefix(self.root)}/{record}/"
        data = b"".join([chunk.data async for chunk in self.documents.scan(prefix)])
        if digest(data) != record:
            raise NotFound(f"part of document {document.key!r} has been deleted")
        return list(ormsgpack.unpackb(data))


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:32]


def _split(key: str, record: Record) -> Iterator[tuple[str, bytes]]:
    data = ormsgpack.packb(record)
    if len(data) > _CHUNK_BYTES:
        name = digest(data)
        for number, start in enumerate(range(0, len(data), _CHUNK_BYTES)):
            yield f"{_CHUNKS}{key}/{name}/{number:06}", data[start : start + _CHUNK_BYTES]
        data = ormsgpack.packb(name)
    yield key, data
