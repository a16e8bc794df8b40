"""Keeps one grant of a task, and reports how it ended."""

import asyncio
import time
import traceback
from collections.abc import Callable, Sequence

from caxton._engine.continuation import Continuation
from caxton._log import describe, log
from caxton._protocol import Message, pb
from caxton._runtime import Job, start_io
from caxton._time import millis
from caxton._worker.lease import AgentLease
from caxton.errors import (
    CaxtonError,
    FinalFailure,
    InvalidArgument,
    LeaseLost,
    OperationFailed,
    QuotaExceeded,
    RetryAfter,
    TaskFinished,
    UnreadablePayload,
)

# The cluster grants less than this only when the task is about to time out.
_LEASE_SECONDS_MIN = 0.5
_EXTEND_SECONDS_MIN = 0.05
_TRACEBACK_BYTES_MAX = 4096


class HeldGrant:
    """Lives on the I/O loop."""

    def __init__(self, lease: AgentLease, grant: Message) -> None:
        self.keeper: Job[None] | asyncio.TimerHandle | None = None
        self._lease = lease
        self._queue = grant.queue
        self._held = {"task_id": grant.task_id, "fence": grant.fence}

    def keep(self, seconds: float, on_lost: Callable[[str], bool]) -> None:
        """`on_lost` returns whether it has stopped the handler."""

        def start() -> None:
            self.keeper = start_io(self._keep_extending(expires, on_lost))

        # Most handlers end before the first extension, so they cost only a timer.
        expires = time.monotonic() + seconds
        self.keeper = asyncio.get_running_loop().call_later(seconds / 3, start)

    def drop(self) -> None:
        if self.keeper:
            self.keeper.cancel()

    async def _keep_extending(self, expires: float, on_lost: Callable[[str], bool]) -> None:
        stopped = False
        while True:
            sent = time.monotonic()
            extension = start_io(self.extend())
            if not await extension.wait(expires - sent):
                stopped |= on_lost("it timed out, or its lease could not be extended")
                await extension.wait()
            if extension.error:
                on_lost(str(extension.error))
                return None
            seconds = extension.result()
            # A task that is timing out stays held, because a release would not use an attempt.
            if stopped and seconds >= _LEASE_SECONDS_MIN:
                await self._lease.await_reports()
                return await self.release()
            expires = sent + seconds
            await asyncio.sleep(max(seconds / 3, _EXTEND_SECONDS_MIN))

    async def extend(self) -> float:
        result = await self._lease.item("ExtendTasks", "extensions", pb.Extension(**self._held))
        return float(result.lease_millis / 1000)

    async def release(self, delay: float = 0, *, undecryptable: bool = False) -> None:
        # The cluster never takes a release with a delay for a suspension.
        release = pb.Release(**self._held, delay_millis=max(1, millis(delay)))
        release.undecryptable = undecryptable and not self._lease.older_cluster
        await self._lease.item("ReleaseTasks", "releases", release)

    async def complete(
        self, result: bytes, commit: Message | None, continuation: Continuation | None
    ) -> None:
        completion = pb.Completion(**self._held, result=result)
        if continuation:
            completion.continuation.seen = continuation.seen
        try:
            if commit:
                commit.completions.append(completion)
                await self._lease.call("Commit", commit)
            else:
                await self._lease.item("CompleteTasks", "completions", completion)
        except LeaseLost, TaskFinished:
            raise
        except InvalidArgument as error:
            await self.fail(FinalFailure(f"the result was rejected: {error}"))
        except CaxtonError as error:
            await self.fail(error)

    async def fail(self, error: BaseException, entries: Sequence[Message] = ()) -> None:
        if isinstance(error, QuotaExceeded):
            error = error.as_retry()
        if isinstance(error, UnreadablePayload):
            log.error("run %s is left to another worker: %s", self._held["task_id"], error)
            return await self.release(error.delay, undecryptable=True)
        if isinstance(error, RetryAfter) and not error.charged:
            return await self.release(error.delay)
        failure = pb.Failure(
            **self._held,
            message=describe(error),
            final=isinstance(error, FinalFailure),
            traceback="" if self._lease.older_cluster else _traceback(error),
            entries=() if self._lease.older_cluster else entries,
        )
        if isinstance(error, RetryAfter):
            failure.delay_millis = max(1, millis(error.delay))
        await self._lease.item("FailTasks", "failures", failure)
        log.warning(
            "an attempt of %s (run %s) failed", self._queue, failure.task_id, exc_info=error
        )


def _traceback(error: BaseException) -> str:
    recorded = error.traceback if isinstance(error, OperationFailed) else ""
    text = recorded or "".join(traceback.format_exception(error))
    return text.encode(errors="replace")[-_TRACEBACK_BYTES_MAX:].decode(errors="ignore")
