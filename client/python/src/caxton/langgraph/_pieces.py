"""Stores the bytes that the values of a thread have in common only once.

A serialized value is cut into pieces at points that depend on its content. Each piece is named by
its hash, and groups of names are pieces too, so an appended or edited message adds only a few.
The choice of points affects only the space: a reader just joins the pieces.

A small value is stored as `[type, data]`, and any other as `[type, first bytes, names]`.
"""

from __future__ import annotations

import base64
import hashlib
import math
import re
import zlib
from collections.abc import Iterable, Iterator
from typing import Any

from langgraph.checkpoint.serde.base import CipherProtocol, SerializerProtocol
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer

from caxton.errors import NotFound
from caxton.langgraph._layout import PIECES, VALUES
from caxton.langgraph._records import Record, Records

Pieces = dict[bytes, Record]

_NAME_BYTES = 16
_DATA, _GROUP = b"d", b"g"
_SMALL_BYTES_MAX = 1024
_PIECE_BYTES_MIN = 160
_PIECE_BYTES_MAX = 4096
_BLOB_BYTES_MAX = 60_000
_INLINE_NAMES_MAX = 4
_RECENT_THREADS_MAX = 256
_RECENT_BYTES_MAX = 64_000_000
# How LangGraph's serializer begins and ends a Pydantic model, such as a message.
_MODEL_START = re.compile(rb"(?:\xc7.|\xc8..|\xc9....)\x05\x94", re.S)
_MODEL_END = b"model_validate_json"
_ONE_IN_1024 = re.compile(rb"\x5a[\x40-\x7f]")


class Codec:
    """Converts values to records and pieces. It encrypts after cutting, so that pieces repeat."""

    def __init__(self, serde: SerializerProtocol) -> None:
        self._serde = self._plain = serde
        self.cipher: CipherProtocol | None = None
        if isinstance(serde, EncryptedSerializer) and all(
            getattr(type(serde), method) is getattr(EncryptedSerializer, method)
            for method in ("dumps_typed", "loads_typed")
        ):
            self._plain, self.cipher = serde.serde, serde.cipher

    def dump(self, value: Any) -> tuple[str, bytes]:
        kind, data = self._plain.dumps_typed(value)
        return kind, bytes(data) if isinstance(data, bytearray) else data

    def split(
        self, dumped: tuple[str, bytes], salt: Record | None, stored: set[bytes], new: Pieces
    ) -> Record:
        """Returns a value's record, and adds the pieces that are not yet stored to `new`."""
        kind, data = dumped
        if len(data) <= _SMALL_BYTES_MAX:
            cipher, data = self._seal(data)
            return [f"{kind}+{cipher}" if self.cipher else kind, data]
        # The first bytes hold the length of a list, and therefore differ in each version.
        model = _MODEL_START.search(data, 0, _SMALL_BYTES_MAX)
        start = model.start() if model else 16
        # The checksum extends a cipher's authentication to the order of the pieces.
        first = self._seal((hashlib.sha256(data).digest() if self.cipher else b"") + data[:start])
        # Without a secret, a name would confirm a guess of the encrypted content.
        secret = self._unseal(salt) + first[0].encode() if salt and self.cipher else b""

        def add(tag: bytes, content: bytes) -> bytes:
            name = (tag + hashlib.sha256(secret + content).digest())[:_NAME_BYTES]
            if name not in stored and name not in new:
                new[name] = self._seal(content) if tag == _DATA else [None, content]
            return name

        # Compressed or encrypted bytes have nothing in common, so small pieces would only cost.
        opaque = len(zlib.compress(data[:_SMALL_BYTES_MAX], 1)) > _SMALL_BYTES_MAX
        cut = _cut_evenly if opaque or kind in ("bytes", "bytearray") else _cut
        level, names = [add(_DATA, piece) for piece in cut(data[start:])], b""
        while level:
            # The last group will still grow, so the record itself lists its members.
            *groups, last = _groups(level)
            level, names = [add(_GROUP, group) for group in groups], last + names
        return [kind, first, names]

    def load(self, value: Record, pieces: Pieces) -> Any:
        if not is_split(value):
            return self._serde.loads_typed((value[0], value[1]))
        kind, first, names = value
        data = b"".join(map(self._unseal, [first, *_leaves(names, pieces)]))
        if first[0] is None:
            return self._serde.loads_typed((kind, data))
        if hashlib.sha256(data[32:]).digest() != data[:32]:
            raise ValueError("an encrypted value of this thread is corrupt")
        return self._plain.loads_typed((kind, data[32:]))

    def _seal(self, data: bytes) -> Record:
        return [*self.cipher.encrypt(data)] if self.cipher else [None, data]

    def _unseal(self, sealed: Record) -> bytes:
        if sealed[0] is None:
            return bytes(sealed[1])
        if not isinstance(self._serde, EncryptedSerializer):
            raise ValueError("this thread is encrypted. Pass its EncryptedSerializer as serde=")
        return self._serde.cipher.decrypt(*sealed)


class Recent:
    """The pieces that the last reads used. A name is a hash, so a piece is never out of date."""

    def __init__(self) -> None:
        self._threads: dict[str, tuple[Pieces, int]] = {}

    def take(self, part: str) -> Pieces:
        return self._threads.pop(part, ({}, 0))[0]

    def keep(self, part: str, pieces: Pieces) -> None:
        if size := sum(len(piece[1]) for piece in pieces.values()):
            self._threads[part] = pieces, size
        room = _RECENT_BYTES_MAX
        for count, (each, (_, size)) in enumerate(reversed(self._threads.copy().items())):
            room -= size
            if room < 0 or count >= _RECENT_THREADS_MAX:
                self.take(each)


def is_split(value: Record) -> bool:
    return len(value) == 3


def inline_size(value: Record) -> float:
    """A copy of a long list of names in each checkpoint would cost more than a second request."""
    if not is_split(value):
        return len(value[1])
    fits = len(value[2]) <= _INLINE_NAMES_MAX * _NAME_BYTES
    return len(value[1][1]) + len(value[2]) if fits else math.inf


def piece_key(part: str, name: bytes) -> str:
    return VALUES + part + PIECES + base64.urlsafe_b64encode(name).decode().rstrip("=")


async def fetch(
    records: Records, part: str, values: Iterable[Record], pieces: Pieces, data: bool = True
) -> set[bytes]:
    """Reads missing pieces level by level. Returns the names of all that the values use."""
    level = {name for value in values if is_split(value) for name in _names(value[2])}
    used: set[bytes] = set()
    while level:
        used |= level
        groups = {name for name in level if name.startswith(_GROUP)}
        keys = {piece_key(part, n): n for n in (level if data else groups) if n not in pieces}
        pieces.update((keys[key], piece) for key, piece in (await records.get(keys)).items())
        level = {name for group in groups & pieces.keys() for name in _names(pieces[group][1])}
    return used


def _names(joined: bytes) -> Iterator[bytes]:
    return _cut_evenly(joined, _NAME_BYTES)


def _leaves(names: bytes, pieces: Pieces) -> Iterator[Record]:
    for name in _names(names):
        if name not in pieces:
            raise NotFound("part of this checkpoint has been deleted")
        if name.startswith(_GROUP):
            yield from _leaves(pieces[name][1], pieces)
        else:
            yield pieces[name]


def _groups(names: list[bytes]) -> Iterator[bytes]:
    """Joins about 11 names at a time. More would enlarge each record, and fewer add requests."""
    start = 0
    for end, name in enumerate(names, 1):
        if end - start == 24 or (end - start >= 6 and name[-1] % 6 == 0):
            yield b"".join(names[start:end])
            start = end
    yield b"".join(names[start:])


def _cut(data: bytes) -> Iterator[bytes]:
    start = 0
    while (end := data.find(_MODEL_END, start + _PIECE_BYTES_MIN)) >= 0:
        model = data[start : end + len(_MODEL_END)]
        start += len(model)
        if len(model) <= _PIECE_BYTES_MAX:
            yield model
        elif b"langchain_core.messages" in model[:40]:
            yield from _cut_evenly(model)
        else:
            yield from _cut_by_hash(model)
    yield from _cut_by_hash(data[start:])


def _cut_evenly(data: bytes, size: int = _BLOB_BYTES_MAX) -> Iterator[bytes]:
    return (data[start : start + size] for start in range(0, len(data), size))


def _cut_by_hash(data: bytes) -> Iterator[bytes]:
    # Each byte of the product mixes eight bytes of the data: a rolling hash without a Python loop.
    mixed = (int.from_bytes(data, "little") * 0x9E3779B97F4A7C15).to_bytes(len(data) + 8, "little")
    start = 0
    while start < len(data):
        point = _ONE_IN_1024.search(mixed, start + _PIECE_BYTES_MIN, start + _PIECE_BYTES_MAX)
        end = point.end() if point else start + _PIECE_BYTES_MAX
        yield data[start:end]
        start = end
