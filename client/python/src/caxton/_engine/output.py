"""Writes a run's streamed text, so that a replay or a retry continues it."""

import re
import threading
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from typing import Any

from caxton._engine.keys import KeySpace
from caxton._log import log
from caxton._protocol import Message, pb
from caxton._runtime import Promise

_PART_BYTES_MAX = 256 << 10
_SPANS_MAX = 4_000


async def _discard(part: Message) -> None:
    pass


class OutputWriter:
    """Knows who said each range of the text. Code that runs again is compared with its own text."""

    def __init__(
        self,
        send: Callable[[Message], Awaitable[object]],
        start: Callable[[Callable[[], Coroutine[Any, Any, None]]], None],
        lock: threading.RLock,
    ) -> None:
        # Set when everything that was said so far has been sent, or never will be.
        self.written: Promise[None] | None = None
        # Turns text into a record, if the output is a series of records.
        self.frame: Callable[[bytes], bytes] = bytes
        self._send, self._start, self._lock = send, start, lock
        self._text = bytearray()
        # Where each range starts, and its speaker.
        self._spans: list[tuple[int, str]] = []
        self._said: dict[str, bytearray] = {}
        # The speakers inside each step or effect.
        self._nested: dict[str, list[str]] = {}
        self._sent = self._seq = 0
        self._changed = self._sending = False

    def load(self, parts: Sequence[Message]) -> None:
        for part in parts:
            self._truncate(part.offset_bytes)
            body, at = part.body, 0
            for span in part.spans or [pb.PartSpan(bytes=len(body))]:
                self._append(span.speaker, body[at : at + span.bytes])
                at += span.bytes
        self._sent = len(self._text)
        if not parts[-1].spans:
            # The cluster keeps the text of an earlier release only after a part with spans.
            self._flush()

    def detach(self) -> None:
        if not self._sending:
            self._send, self._start = _discard, lambda write: None

    def continue_in_child(self, lock: threading.RLock) -> None:
        """After a fork, the parent completes the write that is in progress."""
        self._lock, self.written, self._changed, self._sending = lock, None, False, False
        frame = self.frame

        def warn_once(data: bytes) -> bytes:
            log.warning("text that a forked process streams can be lost. Stream it in the handler")
            self.frame = frame
            return frame(data)

        self.frame = warn_once

    def has_text(self, prefix: str) -> bool:
        with self._lock:
            return any(self._said.get(each) for each in (prefix, *self._nested.get(prefix, ())))

    def has_own_text(self, prefix: str) -> bool:
        return bool(self._said.get(prefix))

    def say(self, space: KeySpace, data: bytes) -> None:
        self.write(space, self.frame(data))

    def write(self, space: KeySpace, data: bytes) -> None:
        with self._lock:
            known = self._said.get(space.prefix, b"")[space.said : space.said + len(data)]
            if not data.startswith(known):
                self.finish(space)
                known = b""
            space.said += len(data)
            if len(data) > len(known):
                self._append(space.prefix, data[len(known) :])
                self._flush()

    def finish(self, space: KeySpace) -> None:
        """Takes back what an earlier try said beyond this one."""
        with self._lock:
            others = []
            while (extra := len(self._said.get(space.prefix, b"")) - space.said) > 0:
                start, speaker = self._spans[-1]
                if speaker == space.prefix:
                    start = max(start, len(self._text) - extra)
                else:
                    others.append((speaker, bytes(self._text[start:])))
                self._truncate(start)
                self._flush()
            for speaker, data in reversed(others):
                self._append(speaker, data)

    def has_more(self, space: KeySpace) -> bool:
        return len(self._said.get(space.prefix, b"")) > space.said

    def join(self, space: KeySpace, size: int) -> None:
        """Unites the speaker's last bytes, whose start may have matched an earlier try's text."""
        with self._lock:
            if self.has_more(space):
                return
            ranges, end = [], len(self._text)
            for start, speaker in reversed(self._spans):
                if size <= 0:
                    break
                ranges.append((speaker, bytes(self._text[start:end])))
                size, end = size - (end - start) * (speaker == space.prefix), start
            if sum(speaker == space.prefix for speaker, _ in ranges) > 1:
                self._truncate(end)
                for each in sorted(reversed(ranges), key=lambda each: each[0] != space.prefix):
                    self._append(*each)
                self._flush()

    def forget(self, speakers: re.Pattern[str]) -> None:
        with self._lock:
            for speaker in filter(speakers.fullmatch, reversed(list(self._said))):
                self.finish(KeySpace(speaker))

    def _append(self, speaker: str, data: bytes) -> None:
        if data and (not self._spans or self._spans[-1][1] != speaker):
            self._spans.append((len(self._text), speaker))
        if speaker not in self._said:
            for slash in re.finditer("/(?=.)", speaker):
                self._nested.setdefault(speaker[: slash.end()], []).append(speaker)
        self._text += data
        self._said.setdefault(speaker, bytearray()).extend(data)

    def _truncate(self, size: int) -> None:
        self._sent = min(self._sent, size)
        while len(self._text) > size:
            start, speaker = self._spans[-1]
            removed = len(self._text) - max(start, size)
            del self._text[-removed:], self._said[speaker][-removed:]
            if start >= size:
                self._spans.pop()

    def _flush(self) -> None:
        if not self._changed:
            self._changed, self.written = True, Promise()
        if not self._sending:
            self._sending = True
            self._start(self._drain)

    async def _drain(self) -> None:
        """Sends one part at a time, with all the text that has accumulated meanwhile."""
        while True:
            with self._lock:
                part, written = self._next(), None if self._changed else self.written
            if not part:
                return
            await self._send(part)
            if written:
                written.set(None)

    def _next(self) -> Message | None:
        with self._lock:
            self._sending = self._changed
            if not self._changed:
                return None
            self._seq += 1
            start, index = self._sent, len(self._spans) - 1
            part = pb.Part(seq=self._seq, offset_bytes=start)
            while index > 0 and self._spans[index][0] > start:
                index -= 1
            end = min(len(self._text), start + _PART_BYTES_MAX)
            while self._sent < end and len(part.spans) < _SPANS_MAX:
                speaker, index = self._spans[index][1], index + 1
                stop = min(end, self._spans[index][0]) if index < len(self._spans) else end
                part.spans.add(speaker=speaker, bytes=stop - self._sent)
                self._sent = stop
            if not part.spans:
                part.spans.add()
            part.body = bytes(self._text[start : self._sent])
            self._changed = self._sent < len(self._text)
            return part
