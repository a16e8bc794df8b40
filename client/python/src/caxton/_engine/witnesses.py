"""Tells an agent when code that can see its tools' errors begins an effect or a child."""

from contextvars import ContextVar
from typing import Protocol


class Witness(Protocol):
    @property
    def is_over(self) -> bool: ...

    @property
    def has_failures(self) -> bool: ...

    def forget_failures(self) -> None: ...


# The agent runs whose hooks or stream the calling code belongs to.
witnesses: ContextVar[tuple[Witness, ...]] = ContextVar("caxton_witnesses", default=())


def note_action() -> None:
    """The operation may be a fallback, so a resume must not repeat the failed tools."""
    for each in witnesses.get():
        if not each.is_over:
            each.forget_failures()
