"""The ordered key-value store of a fleet."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Iterable
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Any, Protocol, TypeVar, cast

from caxton import _codec
from caxton._engine.pauses import within_quota
from caxton._protocol import Message, pb
from caxton._runtime import blocking, blocking_iter
from caxton._time import Duration, from_optional_wall, from_wall, millis

if TYPE_CHECKING:
    from caxton.client import Client

T = TypeVar("T")

_KEYS_PER_CALL = 1000


class Attempt(Protocol):
    """One attempt of a task, such as a Run or a SyncRun."""

    @property
    def id(self) -> str: ...

    @property
    def fence(self) -> int: ...


@dataclass(frozen=True)
class Document:
    """A stored value. Each put gives it a higher revision."""

    key: str
    data: bytes
    revision: int
    updated: datetime
    expires: datetime | None

    @property
    def value(self) -> Any:
        """The data as plain JSON."""
        return _codec.decode(self.data, Any, f"document {self.key!r}")

    def decode(self, as_type: type[T]) -> T:
        """Returns the JSON data as a dataclass, a Pydantic model or another type."""
        return cast(T, _codec.decode(self.data, as_type, f"document {self.key!r}"))


class DocumentBatch:
    """Puts and deletes that are applied atomically, and only if all conditions hold.

    A batch has at most 1,000 keys and 2 MiB. The last put or delete of a key wins.
    """

    def __init__(self) -> None:
        self._writes: dict[str, Message] = {}

    def __len__(self) -> int:
        return len(self._writes)

    def put(self, key: str, value: object, *, ttl: Duration | None = None) -> DocumentBatch:
        """Stores bytes unchanged and any other value as JSON. Without a ttl, it never expires."""
        if ttl is not None and millis(ttl) < 1:
            raise ValueError(f"ttl is {ttl}, but must be at least one millisecond")
        if not isinstance(value, bytes | bytearray | memoryview):
            value = _codec.encode(value, Any, f"document {key!r}")
        write = self._write(key)
        write.value, write.ttl_millis = bytes(value), millis(ttl)
        return self

    def delete(self, key: str) -> DocumentBatch:
        write = self._write(key)
        write.delete, write.ttl_millis = True, 0
        return self

    def if_revision(self, key: str, revision: int) -> DocumentBatch:
        """Fails the batch with RevisionMismatch unless the document has this revision."""
        self._write(key).expected_revision = revision
        return self

    def if_absent(self, key: str) -> DocumentBatch:
        """Fails the batch with RevisionMismatch if the document exists."""
        return self.if_revision(key, 0)

    def _write(self, key: str) -> Message:
        return self._writes.setdefault(key, pb.DocumentWrite(key=_checked(key), check_only=True))

    async def _add_to(self, writes: Any, client: Client) -> None:
        """Copies the batch into a request, and moves its large values to the object store."""
        for key, write in self._writes.items():
            writes.append(write)
            if write.HasField("value"):
                writes[-1].value = await client._references.slim(write.value, f"document {key!r}")


class Documents:
    """Reads are linearizable. A write with `fenced_by=run` fails once that attempt has ended."""

    def __init__(self, client: Client) -> None:
        self._client = client

    async def put(
        self,
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        if_revision: int | None = None,
        fenced_by: Attempt | None = None,
    ) -> int:
        """Stores a value and returns its revision. `if_revision=0` requires a new key."""
        batch = DocumentBatch().put(key, value, ttl=ttl)
        if if_revision is not None:
            batch.if_revision(key, if_revision)
        return await self.write(batch, fenced_by=fenced_by)

    async def delete(
        self, key: str, *, if_revision: int | None = None, fenced_by: Attempt | None = None
    ) -> bool:
        """Deletes a document and returns whether it existed."""
        batch = DocumentBatch().delete(key)
        if if_revision is not None:
            batch.if_revision(key, if_revision)
        return bool((await self._write(batch, fenced_by)).deleted)

    async def write(self, batch: DocumentBatch, *, fenced_by: Attempt | None = None) -> int:
        """Applies a batch and returns the revision of its puts, or 0 for an empty batch."""
        return int((await self._write(batch, fenced_by)).revision) if batch else 0

    async def delete_prefix(self, prefix: str) -> int:
        """Deletes the documents with a non-empty prefix, 1,000 at a time. Returns their number."""
        deleted = 0
        while True:
            request = pb.PurgeDocumentsRequest(prefix=prefix)
            response = await self._client._transport.call("PurgeDocuments", request)
            deleted += int(response.deleted)
            if not response.more:
                return deleted

    async def get(self, key: str) -> Document | None:
        """Returns None if the document does not exist or has expired."""
        return (await self.get_many([key])).get(key)

    async def get_many(self, keys: Iterable[str]) -> dict[str, Document]:
        """Reads the documents that exist. Up to 1,000 keys and about 1 MiB are one snapshot."""
        if isinstance(keys, str):
            raise TypeError("get_many takes a list of keys. Use get for one key")
        unread = list(dict.fromkeys(map(_checked, keys)))
        found = {}
        while unread:
            request = pb.GetDocumentsRequest(keys=unread[:_KEYS_PER_CALL])
            response = await self._client._transport.call("GetDocuments", request)
            for stored in response.documents:
                found[stored.key] = await self._load(stored)
            unread[:_KEYS_PER_CALL] = response.unread_keys
        return found

    async def scan(
        self,
        prefix: str = "",
        *,
        start: str = "",
        end: str = "",
        descending: bool = False,
        limit: int | None = None,
        page_size: int = _KEYS_PER_CALL,
    ) -> AsyncGenerator[Document]:
        """Yields documents in key order. In both directions, `start <= key < end`."""
        async for stored in self._list(
            limit, page_size, prefix=prefix, start_key=start, end_key=end, descending=descending
        ):
            yield await self._load(stored)

    async def keys(
        self,
        prefix: str = "",
        *,
        start: str = "",
        end: str = "",
        descending: bool = False,
        limit: int | None = None,
        page_size: int = _KEYS_PER_CALL,
    ) -> AsyncGenerator[str]:
        """Yields the keys that `scan` would find, without reading their values."""
        bounds = {"prefix": prefix, "start_key": start, "end_key": end, "descending": descending}
        async for stored in self._list(limit, page_size, keys_only=True, **bounds):
            yield stored.key

    put_sync = blocking(put)
    delete_sync = blocking(delete)
    write_sync = blocking(write)
    delete_prefix_sync = blocking(delete_prefix)
    get_sync = blocking(get)
    get_many_sync = blocking(get_many)
    scan_sync = blocking_iter(scan)
    keys_sync = blocking_iter(keys)

    async def _write(
        self, batch: DocumentBatch, attempt: Attempt | None, owned: Iterable[str] = ()
    ) -> Message:
        request = pb.WriteDocumentsRequest(owned_prefixes=owned)
        await batch._add_to(request.writes, self._client)

        async def send() -> Message:
            with ExitStack() as cleanup:
                # A fence is valid only while its run is not suspended.
                if live := getattr(attempt, "_live", None):
                    await cleanup.enter_context(live.holding())
                if attempt is not None:
                    request.task_fence.task_id, request.task_fence.fence = attempt.id, attempt.fence
                return await self._client._transport.call("WriteDocuments", request)

        return await within_quota(send)

    async def _list(
        self, limit: int | None, page_size: int, **fields: object
    ) -> AsyncGenerator[Message]:
        if page_size < 1 or (limit is not None and limit < 0):
            raise ValueError("page_size must be positive, and limit must not be negative")
        request = pb.ListDocumentsRequest(**fields)
        while limit != 0:
            request.page.size = min(page_size, limit or page_size, _KEYS_PER_CALL)
            response = await self._client._transport.call("ListDocuments", request)
            for stored in response.documents:
                yield stored
            if not response.next_page_token:
                return
            request.page.token = response.next_page_token
            if limit is not None:
                limit -= len(response.documents)

    async def _load(self, stored: Message) -> Document:
        return Document(
            key=stored.key,
            data=await self._client._references.load(stored.value),
            revision=stored.revision,
            updated=from_wall(stored.updated_wall_millis),
            expires=from_optional_wall(stored.expires_wall_millis),
        )


def _checked(key: str) -> str:
    if not isinstance(key, str):
        raise TypeError(f"a document's key must be a str, not {type(key).__name__}")
    return key
