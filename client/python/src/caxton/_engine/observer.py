"""The points at which a test can watch and interrupt an invocation."""

from typing import Any, Protocol

from caxton._engine.scope import Operation


class Observer(Protocol):
    def began(self, operation: Operation, arguments: tuple[Any, ...]) -> None: ...

    def observed(self, operation: Operation) -> None:
        """The handler is about to get this outcome."""

    def called(self, operation: Operation, result: Any, type: Any) -> None:
        """An effect's code has returned. An exception replaces its result."""

    def returned(self, result: object) -> None: ...
