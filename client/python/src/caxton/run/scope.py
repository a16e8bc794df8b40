"""The tree of operations that are in progress in one invocation of a handler."""

from __future__ import annotations

from collections.abc import Coroutine, Iterator
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, TypeVar

from caxton._runtime import Job, Promise, spawn
from caxton.errors import FinalFailure, HandlerExit, InvalidArgument, OperationFailed

if TYPE_CHECKING:
    from caxton.run.live import LiveRun

T = TypeVar("T")

current: ContextVar[Scope | None] = ContextVar("caxton_scope", default=None)


class KeySpace:
    """A prefix for keys, and the keys that have been used with it."""

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix
        self.keys: set[str] = set()


class Scope(KeySpace):
    """The handler itself, or one try of a step or effect, whose key prefixes nested keys."""

    def __init__(self, live: LiveRun, owner: Operation | None = None) -> None:
        self.live = live
        self.owner = owner
        super().__init__(owner.key + "/" if owner else "")
        self.operations: set[Operation] = set()
        # The scope's code has returned, so stray tasks must start nothing more.
        self.returned = False
        self.closed = False
        # The attempt ended inside this scope, so what its code returns is not its outcome.
        self.incomplete = False
        self.said = 0
        self._output_start = len(live.output.text)

    def check(self) -> None:
        if self.closed or self.live.has_ended():
            raise self.exit()

    def key_space(self) -> KeySpace:
        return self if self.owner else self.live.framework_keys() or self

    def exit(self) -> HandlerExit:
        self.incomplete = True
        return HandlerExit("Caxton is ending this call of the handler; do not catch this")

    def fail(self, error: BaseException) -> HandlerExit:
        """Ends the attempt, whatever the handler does with the returned exception."""
        if not self.closed:
            self.live.ended.fail(error)
        return self.exit()

    def say(self, data: bytes) -> None:
        self.live.output.write(data)
        self._count(len(data))

    def take_back_output(self) -> None:
        """Removes what this try said, unless other output is mixed with it."""
        if self.said and len(self.live.output.text) == self._output_start + self.said:
            self.live.output.write(b"", self._output_start)
            self._count(-self.said)

    def _count(self, size: int) -> None:
        self.said += size
        if self.owner:
            self.owner.scope._count(size)

    def waits(self) -> Iterator[Operation | None]:
        """Yields the parked operations, and None for each one that prevents a suspension."""
        for operation in list(self.operations):
            if operation.parked:
                yield operation
            elif not operation.racing:
                nested = list(operation.inner.waits()) if operation.inner else []
                yield from nested or [None]

    async def finish(self) -> None:
        """Waits for running steps and effects, because a replay might not reach them."""
        self.returned = True
        for operation in list(self.operations):
            if not operation.racing and not operation.parked:
                await operation.ended.wait()

    def close(self) -> None:
        self.closed = True
        for operation in list(self.operations):
            if operation.inner:
                operation.inner.close()
            if operation.job:
                operation.job.cancel()
            operation.ended.set(None)


class Operation:
    """A context manager that lets a handler continue only from a recorded outcome.

    After any other exception, the handler could take a path that a replay would not take.
    """

    inner: Scope | None = None
    job: Job[Any] | None = None
    # The operation only waits for the cluster.
    parked = False
    # A step that entered a race. The run can end or suspend without its result.
    racing = False

    def __init__(self, scope: Scope, key: str) -> None:
        self.scope = scope
        self.live = scope.live
        self.key = key
        self.ended: Promise[None] = Promise()
        self.check()
        self.live.concurrent |= bool(scope.operations)
        scope.operations.add(self)

    def check(self) -> None:
        if self.scope.returned:
            raise HandlerExit("the handler or step that started this operation has returned")
        self.scope.check()

    def spawn(self, work: Coroutine[Any, Any, T]) -> Job[T]:
        self.job = job = spawn(work)
        return job

    def __enter__(self) -> Operation:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        try:
            if isinstance(error, InvalidArgument):
                error = FinalFailure(f"'{self.key}' was rejected: {error}")
            if isinstance(error, Exception) and not isinstance(error, OperationFailed):
                raise self.scope.fail(error)
        finally:
            self.live.progress += 1
            self.scope.operations.discard(self)
            # Without this cycle, the operation needs no garbage collection.
            self.inner = None
            self.ended.set(None)
