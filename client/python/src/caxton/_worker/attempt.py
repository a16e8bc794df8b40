"""One grant of a task, from the start of its handler to the report of its outcome."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from caxton import _trace
from caxton._protocol import Message, pb
from caxton._runtime import Job, Promise, spawn, spawn_thread, start_io
from caxton._time import millis
from caxton._worker.lease import AgentLease
from caxton.errors import (
    CaxtonError,
    FinalFailure,
    InvalidArgument,
    LeaseLost,
    QuotaExceeded,
    RetryAfter,
    TaskFinished,
)
from caxton.run.live import LiveRun, Suspended
from caxton.run.run import Run
from caxton.run.tries import describe, log, unwrap

# The cluster grants less than this only when the task is about to time out.
_LEASE_SECONDS_MIN = 0.5
_EXTEND_SECONDS_MIN = 0.05
# The cluster never takes a release with a delay for a suspension.
_INTERRUPTED_DELAY = 0.001


@dataclass(frozen=True)
class Served:
    """A queue's handler, which returns the stored result, or None if it completed the task."""

    handler: Callable[[Run], Awaitable[bytes | None]]
    blocking: bool | Callable[[Message], bool]
    concurrency: int


class Attempt:
    """Lives on the I/O loop. Only `_handle` runs elsewhere."""

    def __init__(self, lease: AgentLease, grant: Message) -> None:
        self.job: Job[bytes | None] | None = None
        self._lease = lease
        self._grant = grant
        self._held = {"task_id": grant.task_id, "fence": grant.fence}
        self._live = LiveRun(lease, pb.RunItem(**self._held), grant.run_id)
        self._stopped = False
        self._over: Promise[None] = Promise()
        self._keeper: Job[None] | asyncio.TimerHandle | None = None

    async def run(
        self,
        served: Served,
        loop: asyncio.AbstractEventLoop,
        slots: asyncio.Semaphore,
        redelivered: bool,
        on_handled: Callable[[], None],
    ) -> None:
        try:
            try:
                # A redelivered grant may have ended while it was on its way.
                self._keep(await self._extend() if redelivered else self._grant.lease_millis / 1000)
                async with slots:
                    self._start(served, loop)
                    await self._over
            finally:
                on_handled()
            if self.job and not self._stopped:
                await self._report(self.job)
            elif isinstance(self._keeper, Job):
                await self._keeper
        except CaxtonError as error:
            log.debug("run %s is no longer held: %s", self._grant.task_id, error)
        finally:
            if self._keeper:
                self._keeper.cancel()

    def stop(self, why: str) -> None:
        """Gives up the grant. A handler that ignores this can record nothing more."""
        self._stop_handler(why)
        if self._keeper:
            self._keeper.cancel()

    def _stop_handler(self, why: str) -> None:
        if not self._over.done:
            log.info("stopping the handler of run %s: %s", self._grant.task_id, why)
            self._stopped = True
            self._live.stop(why)
            self._over.set(None)
            if self.job:
                self.job.cancel()

    def _start(self, served: Served, loop: asyncio.AbstractEventLoop) -> None:
        if not self._stopped:
            blocking = (
                served.blocking(self._grant) if callable(served.blocking) else served.blocking
            )
            work = self._handle(served)
            self.job = spawn_thread(work) if blocking else spawn(work, loop)
            self.job.on_done(lambda: self._over.set(None))

    async def _handle(self, served: Served) -> bytes | None:
        with _trace.resumed(self._grant):
            return await self._live.around(lambda: served.handler(Run(self._live, self._grant)))

    def _keep(self, seconds: float) -> None:
        def start() -> None:
            self._keeper = start_io(self._keep_extending(expires))

        # Most handlers end before the first extension, so they cost only a timer.
        expires = time.monotonic() + seconds
        self._keeper = asyncio.get_running_loop().call_later(seconds / 3, start)

    async def _keep_extending(self, expires: float) -> None:
        while True:
            sent = time.monotonic()
            extension = start_io(self._extend())
            if not await extension.wait(expires - sent):
                self._stop_handler("it timed out, or its lease could not be extended")
                await extension.wait()
            if extension.error:
                return self._stop_handler(str(extension.error))
            seconds = extension.result()
            # A task that is timing out stays held, because a release would not use an attempt.
            if self._stopped and seconds >= _LEASE_SECONDS_MIN:
                return await self.release(_INTERRUPTED_DELAY)
            expires = sent + seconds
            await asyncio.sleep(max(seconds / 3, _EXTEND_SECONDS_MIN))

    async def _extend(self) -> float:
        result = await self._lease.item("ExtendTasks", "extensions", pb.Extension(**self._held))
        return float(result.lease_millis / 1000)

    async def release(self, delay: float = 0) -> None:
        await self._lease.item(
            "ReleaseTasks", "releases", pb.Release(**self._held, delay_millis=millis(delay))
        )

    async def _report(self, job: Job[bytes | None]) -> None:
        error = unwrap(job.error) if job.error else await self._complete(job.result())
        if isinstance(error, QuotaExceeded):
            error = error.as_retry()
        if isinstance(error, Suspended):
            await self.release()
        elif isinstance(error, LeaseLost) and error is self._live.ended.error:
            await self.release(_INTERRUPTED_DELAY)
        elif isinstance(error, RetryAfter) and not error.charged:
            await self.release(max(error.delay, _INTERRUPTED_DELAY))
        elif error:
            failure = pb.Failure(
                **self._held, message=describe(error), final=isinstance(error, FinalFailure)
            )
            if isinstance(error, RetryAfter):
                failure.delay_millis = max(1, millis(error.delay))
            await self._lease.item("FailTasks", "failures", failure)
            log.warning(
                "an attempt of %s (run %s) failed",
                self._grant.queue,
                self._grant.task_id,
                exc_info=error,
            )

    async def _complete(self, result: bytes | None) -> Exception | None:
        """Returns the error with which the attempt must fail instead, if any."""
        if result is None:
            return None
        completion = pb.Completion(**self._held, result=result)
        try:
            if commit := self._live.commit:
                commit.completions.append(completion)
                await self._lease.call("Commit", commit)
            else:
                await self._lease.item("CompleteTasks", "completions", completion)
        except (LeaseLost, TaskFinished):
            raise
        except InvalidArgument as error:
            return FinalFailure(f"the result was rejected: {error}")
        except CaxtonError as error:
            return error
        return None
