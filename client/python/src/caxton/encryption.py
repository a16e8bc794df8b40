"""Payload codecs, which encrypt values before they leave the client."""

import base64
import hmac
import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Protocol

_ID = "[A-Za-z0-9._-]{1,32}"
_LINE = re.compile(f"({_ID}) *= *([A-Za-z0-9+/]{{43}}=)")
_HEADER = re.compile(f"({_ID}):(.{{12}})(?=.{{16}})".encode(), re.DOTALL)


class PayloadCodec(Protocol):
    """Its methods are called on any thread, including the I/O loop, and must not block.

    A codec may also have `fingerprint(data, context)`; see `AesGcmCodec`.
    """

    def encode(self, data: bytes, context: str | None, /) -> bytes:
        """Unless `context` is None, the same arguments must give the same output."""

    def decode(self, data: bytes, /) -> bytes:
        """Raises any exception if it cannot, with a message that says why."""


class AesGcmCodec:
    """AES-256-GCM with key ids, in the format that the Java and TypeScript SDKs also use.

    `keys` is the text of a key file: lines of ID=BASE64. One id is "fingerprint", and the first
    of the other keys encrypts. Keys that share an id are tried in turn.
    """

    def __init__(self, keys: str) -> None:
        try:
            from cryptography.hazmat.primitives.ciphers.aead import AESGCM
        except ImportError:
            raise ImportError("AES-GCM needs: pip install cryptography") from None
        parsed = _parse(keys)
        self._fingerprint_key = parsed.pop("fingerprint", [b""])[0]
        if not self._fingerprint_key or not parsed:
            raise ValueError("the keys need a line fingerprint=KEY and at least one other key")
        self._ciphers = {id.encode(): list(map(AESGCM, same)) for id, same in parsed.items()}

    @classmethod
    def from_file(cls, file: str | os.PathLike[str]) -> AesGcmCodec:
        try:
            return cls(Path(file).read_text("utf-8", "replace"))
        except OSError:
            if "=" in str(file):
                raise ValueError("it must be the path of a readable file, not the keys") from None
            raise ValueError(f"cannot read {file}") from None

    def encode(self, data: bytes, context: str | None = None) -> bytes:
        id, ciphers = next(iter(self._ciphers.items()))
        nonce = os.urandom(12) if context is None else self._mac(data, context)[16:28]
        return id + b":" + nonce + ciphers[0].encrypt(nonce, data, id)

    def decode(self, data: bytes) -> bytes:
        from cryptography.exceptions import InvalidTag

        if not (header := _HEADER.match(data)):
            raise ValueError("it was written by another codec")
        id, nonce = header.groups()
        if id not in self._ciphers:
            raise ValueError(f"this client has no key '{id.decode()}'")
        for cipher in self._ciphers[id]:
            with suppress(InvalidTag):
                return cipher.decrypt(nonce, data[header.end() :], id)
        raise ValueError(f"the key '{id.decode()}' is wrong, or the value was altered")

    def fingerprint(self, data: bytes, context: str) -> bytes:
        """16 bytes that survive a key rotation. The cluster compares them if an id is reused."""
        return self._mac(data, context)[:16]

    def _mac(self, data: bytes, context: str) -> bytes:
        id = context.encode()
        return hmac.digest(self._fingerprint_key, b"%d:%b%b" % (len(id), id, data), "sha256")


def _parse(text: str) -> dict[str, list[bytes]]:
    if not isinstance(text, str):
        raise TypeError("keys must be the text of a key file; for a path, use from_file")
    keys: dict[str, list[bytes]] = {}
    for number, line in enumerate(map(str.strip, text.lstrip("\ufeff").splitlines()), 1):
        if not line or line.startswith("#"):
            continue
        if not (key := _LINE.fullmatch(line)):
            raise ValueError(
                f"line {number} of the keys must be ID=KEY, with an id of 1 to 32 characters of"
                " [A-Za-z0-9._-] and a key of 32 bytes in Base64"
            )
        keys.setdefault(key[1], []).append(base64.b64decode(key[2]))
    return keys
