"""Each turn is stored as a document, which outlives the run that wrote its reply."""

from dataclasses import dataclass


@dataclass
class Turn:
    chat: str
    number: int
    text: str
    reply: str | None = None

    @property
    def key(self) -> str:
        return turn_key(self.chat, self.number)


def turn_key(chat: str, number: int) -> str:
    """Names both the turn's document and its run."""
    return f"chats/{chat}/{number:06}"
