"""Reads a run's streamed text."""

import codecs
from dataclasses import dataclass

from caxton._protocol import Message


@dataclass(frozen=True)
class Output:
    """New text. If `replaces` is true, a retry took back some output and this is the whole text."""

    text: str
    replaces: bool = False

    def __str__(self) -> str:
        return self.text


class OutputReader:
    """Turns parts, which can replace earlier ones, into new text."""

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
