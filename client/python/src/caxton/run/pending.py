"""Operations that a run has started, and waits for several of them."""

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Generator, Sequence
from typing import Any, Generic, TypeVar

from caxton._protocol import Message, pb
from caxton._runtime import Job, Promise, run_sync
from caxton.errors import FinalFailure, WaitCancelled
from caxton.run.live import LiveRun
from caxton.run.scope import Operation
from caxton.run.waits import POLL_MAX, POLL_MIN, wait

T = TypeVar("T", covariant=True)


class Pending(ABC, Generic[T]):
    """Something that a run has started. `key` is its key in the history, including scopes."""

    def __init__(self, operation: Operation) -> None:
        self.key = operation.key
        self._live: LiveRun = operation.live
        # Set for a child that cannot start before this run has ended.
        self._deadlock: Exception | None = None

    def __await__(self) -> Generator[Any, None, T]:
        return self.result().__await__()

    @abstractmethod
    async def result(self) -> T:
        """Waits for the result, or raises the recorded failure."""

    @abstractmethod
    async def cancel(self) -> None:
        """Cancels the operation unless it has an outcome. An effect cannot be cancelled."""


class SyncPending(Generic[T]):
    """The blocking form of `Pending`."""

    def __init__(self, pending: Pending[T]) -> None:
        self.key = pending.key
        self._pending = pending

    def result(self) -> T:
        return run_sync(self._pending.result())

    def cancel(self) -> None:
        run_sync(self._pending.cancel())


class Local(Pending[T]):
    """A step or effect that runs in this process. Only a step has `stop`."""

    def __init__(self, operation: Operation, job: Job[T], stop: Promise[None] | None = None):
        super().__init__(operation)
        self.operation, self.job, self.stop = operation, job, stop

    async def finish(self) -> None:
        self.operation.racing = False
        await self.job.wait()
        self._live.check()

    async def result(self) -> T:
        await self.finish()
        return self.job.result()

    async def cancel(self) -> None:
        self._live.check()
        if self.stop is None:
            problem = "cannot be cancelled, because its outcome would be unknown. Use a timeout"
            raise self._live.scope().fail(FinalFailure(f"effect '{self.key}' {problem}"))
        self.stop.set(None)
        await self.finish()


class Remote(Pending[T]):
    """A sleep, signal, question, child or cleanup, which the cluster settles."""

    def __init__(self, operation: Operation, outcome: Callable[[Message], Awaitable[T]]) -> None:
        super().__init__(operation)
        self._outcome = outcome

    async def result(self) -> T:
        if self._deadlock:
            raise self._deadlock
        with Operation(self._live.scope(), self.key) as operation:
            entry = self._live.history.settled(self.key) or await wait(
                operation, pb.RunItem(key=self.key)
            )
            if entry.cancelled:
                raise WaitCancelled(self.key, "it was cancelled")
            return await self._outcome(entry)

    async def cancel(self) -> None:
        with Operation(self._live.scope(), self.key):
            if not self._live.history.settled(self.key):
                await self._live.write(pb.RunItem(key=self.key, cancel=True))
        self._deadlock = None


def check_members(members: Sequence[Pending[Any]], needed: int) -> None:
    for member in members:
        if not isinstance(member, Pending):
            raise TypeError(
                f"each member must be the result of a start method, not a {type(member).__name__}"
            )
    deadlocks = [member._deadlock for member in members if member._deadlock]
    if len(members) - len(deadlocks) < needed:
        raise deadlocks[0] if deadlocks else FinalFailure("a race needs at least one member")


async def race(operation: Operation, members: Sequence[Pending[T]]) -> Pending[T]:
    """The cluster decides among its own entries and the local ones that have finished."""
    with operation:
        live, key = operation.live, operation.key
        local = [member for member in members if isinstance(member, Local)]
        for member in local:
            member.operation.racing = member.stop is not None
        pause = POLL_MIN
        while not (entry := live.history.settled(key)):
            running = {
                m.key: m.job for m in local if not m.job.done and not _succeeded(live, m.key)
            }
            operation.check()
            ready = [member.key for member in members if member.key not in running]
            item = pb.RunItem(key=key, join=pb.JoinEntries(keys=ready), poll=bool(running))
            if ready:
                await (live.write(item) if running else wait(operation, item))
            if not live.history.settled(key):
                await live.ended.wait_or(*running.values(), seconds=pause)
                pause = min(2 * pause, POLL_MAX)
        for winner in members:
            if winner.key == entry.winner:
                return winner
        raise FinalFailure(
            f"race '{key}' was won by '{entry.winner}', which is no longer one of its members. "
            "Give the changed race a new key"
        )


def _succeeded(live: LiveRun, key: str) -> bool:
    entry = live.history.settled(key)
    return entry is not None and entry.state == pb.EFFECT_STATE_DONE


async def join(operation: Operation, members: Sequence[Pending[Any]]) -> None:
    with operation:
        history, keys = operation.live.history, [member.key for member in members]
        if keys and not history.settled(operation.key):
            await wait(
                operation, pb.RunItem(key=operation.key, join=pb.JoinEntries(keys=keys, all=True))
            )
            await history.read_unsettled(keys)
