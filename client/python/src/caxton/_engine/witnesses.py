"""Tells an agent when code that can see its tools' errors begins an effect or a child."""

from collections.abc import Collection
from contextvars import ContextVar
from typing import Protocol


class Witness(Protocol):
    @property
    def is_over(self) -> bool: ...

    @property
    def has_failures(self) -> bool: ...

    @property
    def unanswered(self) -> Collection[str]: ...

    def forget_failures(self) -> None: ...


# The agent runs whose hooks or stream the calling code belongs to.
# Where it is unset, the code may receive the events of any stream of its handler.
witnesses: ContextVar[tuple[Witness, ...]] = ContextVar("caxton_witnesses")


def note_action(streams: tuple[Witness, ...]) -> None:
    """The operation may be a fallback, so a resume must not repeat the failed tools."""
    for each in witnesses.get(streams):
        if each.has_failures:
            each.forget_failures()
