"""Puts single values into envelopes and takes them out; see docs/internals/encryption.md."""

import base64
import re
from collections.abc import Callable

from caxton._protocol import Message
from caxton._runtime.lazy import lazy
from caxton.encryption import PayloadCodec
from caxton.errors import PayloadError, UnreadablePayload

HEADER = re.compile(rb"caxton-encrypted(-text)?:(?:[0-9a-f]{32})?:")
REFERENCE = re.compile(rb"caxton-ref:([0-9a-f]{64}):[0-9]{1,18}:[ -~]{0,128}")
# What the cluster reads in a failure when it plans a resume.
_HINT = re.compile(
    "^the call was made, but its result is unusable"
    "|(?:(?:Step|Effect|Child)Failed:|step|effect) '[A-Za-z0-9._:/-]{1,128}' failed"
    "|child run [0-9a-fx]{1,64}/[A-Za-z0-9._:/-]{1,128} failed"
)


def check_plain(data: bytes, what: str) -> None:
    """Readers would try to decrypt such a value, and its run would wait for a key forever."""
    if header := HEADER.match(data):
        raise PayloadError(f"{what} begins with '{header[0].decode()}', which is reserved")


def identity(data: bytes) -> bytes:
    """The reference to an encrypted object changes with the key, but its fingerprint does not."""
    header = REFERENCE.fullmatch(data) and HEADER.search(data)
    return header[0] if header and not header[0].endswith(b"::") else data


class Envelopes:
    def __init__(self, find_codec: Callable[[], PayloadCodec | None] = lambda: None) -> None:
        self._find_codec = find_codec

    @lazy
    def codec(self) -> PayloadCodec | None:
        return self._find_codec()

    def seal(self, data: bytes, context: str | None = None) -> bytes:
        if self.codec is None:
            return data
        header = f"caxton-encrypted:{self._fingerprint(data, context)}:"
        return header.encode() + self.codec.encode(data, context)

    def seal_text(self, text: str, context: str | None, hint: str = "") -> str:
        if self.codec is None or not text:
            return text
        data = text.encode()
        encoded = base64.b64encode(self.codec.encode(data, context)).decode()
        return f"caxton-encrypted-text:{self._fingerprint(data, context)}:{encoded}:{hint};"

    def seal_failure(self, text: str) -> str:
        if text == "cancelled by the handler":
            return text
        hint = _HINT.search(text)
        return self.seal_text(text, None, hint[0] if hint else "")

    def open(self, data: bytes) -> bytes:
        """Returns plaintext unchanged, and raises UnreadablePayload without the right key."""
        if not (header := HEADER.match(data)):
            return data
        if self.codec is None:
            raise UnreadablePayload("it is encrypted, but this client has no keys")
        data = data[header.end() :]
        try:
            return self.codec.decode(base64.b64decode(data.split(b":")[0]) if header[1] else data)
        except Exception as error:
            raise UnreadablePayload(str(error) or type(error).__name__) from None

    def require(self, *values: bytes) -> None:
        """Raises if the transport had to leave a value in its envelope."""
        for value in filter(HEADER.match, values):
            self.open(value)
            raise UnreadablePayload("the codec failed temporarily, or the value is encrypted twice")

    def require_entry(self, entry: Message) -> None:
        self.require(entry.result, entry.failure.encode(), entry.origin.encrypted_digest)
        if entry.HasField("question"):
            question = entry.question
            self.require(*map(str.encode, (question.asked.text, question.answer, question.note)))

    def _fingerprint(self, data: bytes, context: str | None) -> str:
        if context is None or not (fingerprint := getattr(self.codec, "fingerprint", None)):
            return ""
        hash: bytes = fingerprint(data, context)
        if len(hash) != 16:
            raise ValueError(f"the codec's fingerprint has {len(hash)} bytes, but must have 16")
        return hash.hex()
