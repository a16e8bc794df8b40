"""Operations that a run has started."""

import asyncio
from collections.abc import Awaitable, Callable, Generator, Sequence
from typing import Any, Generic, TypeVar

from caxton._engine.invocation import Invocation
from caxton._engine.operations import abandon, observe
from caxton._engine.scope import Operation
from caxton._protocol import Message, pb
from caxton._runtime import run_sync
from caxton.errors import FinalFailure, OperationFailed, WaitCancelled

T = TypeVar("T", covariant=True)


# Turns the entry and its loaded result into what the handler gets.
Reader = Callable[[Message, bytes], Awaitable[T]]


class Pending(Generic[T]):
    """Something that a run has started. `key` is its key in the history, including scopes."""

    def __init__(
        self, live: Invocation, operation: Operation, read: Reader[T] | None = None
    ) -> None:
        self.key = operation.key
        self._live = live
        self._operation = operation
        # None for a step or effect.
        self._read = read
        # Set for a child that cannot start before this run has ended.
        self._deadlock: Exception | None = None

    def __await__(self) -> Generator[Any, None, T]:
        return self.result().__await__()

    async def result(self) -> T:
        """Waits for the result, or raises the recorded failure."""
        return await self._result(sole=False)

    async def _result(self, sole: bool) -> T:
        if self._deadlock:
            raise self._deadlock
        live, operation = self._live, self._operation
        await observe(live, operation, sole)
        entry = live.history.entries[self.key]
        if entry.failure and not sole:
            live.failures_read.setdefault(self.key, operation.scope.queue.position)
        if not self._read:
            value: T = operation.ended.result()
            return value
        if entry.cancelled:
            raise WaitCancelled(self.key, "it was cancelled")
        if isinstance(operation.data, Exception):
            raise live.fail(operation.data)
        try:
            return await self._read(entry, operation.data)
        except asyncio.CancelledError:
            if sole:
                abandon(live, operation)
            raise
        except OperationFailed:
            raise
        except Exception as error:
            raise live.fail(error) from None

    async def cancel(self) -> None:
        """Cancels the operation unless it has an outcome. An effect cannot be cancelled."""
        live, operation = self._live, self._operation
        live.check()
        if operation.kind == pb.ENTRY_KIND_EFFECT:
            problem = "cannot be cancelled, because its outcome would be unknown. Use a timeout"
            raise live.fail(FinalFailure(f"effect '{self.key}' {problem}"))
        with live.lock:
            if not self._read:
                operation.stop()
            elif not live.history.settled(self.key):
                live.scheduler.exchange.queue(pb.RunItem(key=self.key, cancel=True))
        self._deadlock = None
        await observe(live, operation)


class SyncPending(Generic[T]):
    """The blocking form of `Pending`."""

    def __init__(self, pending: Pending[T]) -> None:
        self.key = pending.key
        self._pending = pending

    def result(self) -> T:
        return run_sync(self._pending.result())

    def cancel(self) -> None:
        run_sync(self._pending.cancel())


def check_members(members: Sequence[Pending[Any]], needed: int) -> None:
    for member in members:
        if not isinstance(member, Pending):
            raise TypeError(
                f"each member must be the result of a start method, not a {type(member).__name__}"
            )
    deadlocks = [member._deadlock for member in members if member._deadlock]
    if len(members) - len(deadlocks) < needed:
        raise deadlocks[0] if deadlocks else FinalFailure("a race needs at least one member")
