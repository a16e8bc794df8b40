"""Writes and reads a run's streamed text."""

import codecs
import threading
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from caxton._protocol import Message, pb
from caxton._runtime import Job, start_io

_PART_BYTES_MAX = 256 << 10


@dataclass(frozen=True)
class Output:
    """New text. If `replaces` is true, a retry took back some output and this is the whole text."""

    text: str
    replaces: bool = False

    def __str__(self) -> str:
        return self.text


class OutputWriter:
    """Sends one part at a time, with all the text that has accumulated meanwhile."""

    def __init__(self, send: Callable[[Message], Awaitable[object]]) -> None:
        self.text = bytearray()
        self.job: Job[None] | None = None
        self._send = send
        self._lock = threading.Lock()
        self._sent = self._seq = 0
        self._changed = self._sending = False

    def write(self, data: bytes, offset: int | None = None) -> None:
        """Appends the data, or replaces everything from `offset` on."""
        with self._lock:
            offset = len(self.text) if offset is None else offset
            self.text[offset:] = data
            self._sent = min(self._sent, offset)
            self._changed = True
            if not self._sending:
                self._sending = True
                self.job = start_io(self._drain())

    async def _drain(self) -> None:
        while part := self._next():
            await self._send(pb.RunItem(part=part))

    def _next(self) -> Message | None:
        with self._lock:
            self._sending = self._changed
            if not self._changed:
                return None
            start, self._sent = self._sent, min(len(self.text), self._sent + _PART_BYTES_MAX)
            self._changed = self._sent < len(self.text)
            self._seq += 1
            return pb.Part(
                seq=self._seq, offset_bytes=start, body=bytes(self.text[start : self._sent])
            )


class OutputReader:
    """Turns parts, which every replay rewrites from the start, into new text."""

    def __init__(self) -> None:
        self._text = bytearray()
        self._end = 0
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")

    def accept(self, part: Message) -> Output | None:
        start, body = part.offset_bytes, part.body
        self._end = start + len(body)
        known = self._text[start : self._end]
        if not body.startswith(known):
            self._text[start:] = body
            return self._replace()
        self._text += (new := body[len(known) :])
        return Output(text) if (text := self._decoder.decode(new)) else None

    def finish(self) -> Output | None:
        return self._replace() if self._end < len(self._text) else None

    def _replace(self) -> Output:
        self._decoder.reset()
        return Output(self._decoder.decode(self._text[: self._end]), replaces=True)
