"""Replaces large values with the text caxton-ref:SHA256:BYTES:TYPE, and loads them again."""

import hashlib
import os
from typing import Protocol

from caxton._envelopes import HEADER, REFERENCE, Envelopes, check_plain
from caxton._runtime import in_thread
from caxton.errors import PayloadError
from caxton.store.folder import FolderStore
from caxton.store.s3 import S3Store


class ObjectStore(Protocol):
    """Named bytes that all clients of a cluster share. Methods may block, and raise OSError."""

    def put(self, name: str, content: bytes) -> None:
        """Stores the object atomically and durably."""

    def get(self, name: str) -> bytes | None:
        """Returns the object, or None if it does not exist."""


class ObjectAlteredError(OSError):
    """The store returned an object that does not match its hash."""


class References:
    """Moves values to and from an optional store, without blocking the event loop."""

    def __init__(
        self,
        store: ObjectStore | str | os.PathLike[str] | None = None,
        above_bytes: int = 65_536,
        envelopes: Envelopes | None = None,
    ) -> None:
        if not 256 <= above_bytes <= 65_536:
            raise ValueError(f"store_above is {above_bytes}, but must be from 256 to 65536")
        self._store = _open(os.fspath(store)) if isinstance(store, str | os.PathLike) else store
        self._above_bytes = above_bytes
        self.envelopes = envelopes or Envelopes()

    async def slim(
        self, data: bytes, what: str = "the value", limit: int = 1 << 20, sealed: bool = False
    ) -> bytes:
        """Returns what the cluster should store. Raises PayloadError if that exceeds the limit."""
        if not sealed:
            check_plain(data, what)
        if self._store is None:
            if len(data) > limit:
                raise PayloadError(
                    f"{what} has {len(data)} bytes, but the limit is {limit}. Use a smaller value,"
                    " or configure an object store with Client(store=...)"
                )
            return data
        # Data that looks like a reference is stored too, so that it is read back unchanged.
        if len(data) <= self._above_bytes and not REFERENCE.fullmatch(data):
            return data
        # With a context, a replay stores the same object again instead of another one.
        return await in_thread(
            _save, self._store, data if sealed else self.envelopes.seal(data, "")
        )

    def is_reference(self, data: bytes) -> bool:
        return REFERENCE.fullmatch(data) is not None

    async def load(self, data: bytes) -> bytes:
        """Returns the object that a reference names, and any other data unchanged."""
        reference = REFERENCE.fullmatch(data)
        if reference is None:
            return self.envelopes.open(data)
        problem = f"{data.decode()} cannot be read"
        if self._store is None:
            raise OSError(
                f"{problem} without an object store. Configure one with Client(store=...)"
            )
        return self.envelopes.open(
            await in_thread(_fetch, self._store, reference[1].decode(), problem)
        )


def _open(place: str) -> ObjectStore:
    if place.startswith("s3://"):
        return S3Store(place)
    if not place or "://" in place:
        raise ValueError(f"the store {place!r} is neither a folder nor s3://BUCKET/FOLDER")
    return FolderStore(place)


def _save(store: ObjectStore, data: bytes) -> bytes:
    digest = hashlib.sha256(data).hexdigest()
    # An existing object is written again, because pruning goes by its age.
    store.put(digest, data)
    try:
        data.decode()
        media_type = "text/plain"
    except UnicodeDecodeError:
        media_type = "application/octet-stream"
    if header := HEADER.match(data):
        media_type = header[0].decode()
    return f"caxton-ref:{digest}:{len(data)}:{media_type}".encode()


def _fetch(store: ObjectStore, digest: str, problem: str) -> bytes:
    failure = OSError(f"{problem}: its object is missing from the store")
    # A concurrent 'caxton store prune' may move the object in either direction.
    for name in (digest, digest + ".unused", digest):
        try:
            content = store.get(name)
        except PermissionError as denied:
            # S3 also denies access to a missing object if the caller may not list the bucket.
            failure = PermissionError(f"{problem}: {denied}")
            continue
        if content is not None:
            if hashlib.sha256(content).hexdigest() == digest:
                return content
            failure = ObjectAlteredError(f"{problem}: its object in the store was altered")
    raise failure
