"""Keeps a grant stream open at the leader, with credit for the free slots."""

import asyncio
import time
from collections import deque
from collections.abc import Iterable, Sequence

from caxton._protocol import Message, pb
from caxton._runtime import Job, io_loop, on_io, post, start_io
from caxton._transport.stream import Stream
from caxton._worker.attempt import Attempt, Served
from caxton._worker.lease import AgentLease
from caxton.errors import CaxtonError

__all__ = ["Intake", "Served"]

_UNWIND_SECONDS = 1


class Intake:
    """Runs async handlers on `loop` and blocking ones on threads, until the lease ends."""

    def __init__(
        self,
        lease: AgentLease,
        queues: Sequence[str],
        served: Served,
        loop: asyncio.AbstractEventLoop,
        take_turns: bool = False,
    ) -> None:
        self._lease = lease
        self._queues = queues
        self._take_turns = take_turns
        self._served = served
        self._loop = loop
        self._attempts: dict[tuple[str, int], Attempt] = {}
        # A renewal can deliver a grant before the stream does.
        self._redelivered: deque[tuple[str, int]] = deque(maxlen=64)
        # Redelivered grants need no credit, so credit alone does not bound the handlers.
        self._slots = asyncio.Semaphore(served.concurrency)
        self._stream: Stream | None = None
        self._open = self._credit = 0
        self._draining = False
        lease.held, lease.on_renewed = self._held, self._on_renewed
        self._reader = start_io(self._read())
        lease.ended.on_done(lambda: post(io_loop(), self._stop, "the worker's lease has ended"))

    async def drain(self, grace: float) -> None:
        """Takes no more tasks, and stops the handlers that have not finished after `grace`."""
        await on_io(self._drain(time.monotonic() + grace))

    async def _drain(self, deadline: float) -> None:
        self._draining = True
        self._reader.cancel()
        while self._attempts and not self._lease.ended.done and time.monotonic() < deadline:
            await asyncio.sleep(0.01)
        deadline = time.monotonic() + _UNWIND_SECONDS
        for job in self._stop("the worker is stopping"):
            await job.wait(deadline - time.monotonic())

    def _stop(self, why: str) -> list[Job[bytes | None]]:
        self._reader.cancel()
        for attempt in self._attempts.values():
            attempt.stop(why)
        return [attempt.job for attempt in self._attempts.values() if attempt.job]

    def _held(self) -> list[Message]:
        return [pb.HeldGrant(task_id=id, fence=fence) for id, fence in self._attempts]

    async def _read(self) -> None:
        pause = 0.01
        while not self._lease.ended.done:
            self._credit = max(0, self._served.concurrency - self._open)
            opening = pb.OpenGrants(
                agent_id=self._lease.agent_id,
                epoch=self._lease.epoch,
                queues=self._queues,
                credit=self._credit,
                held_grants=self._held(),
                push_cancellations=True,
                take_turns=self._take_turns,
            )
            try:
                request = pb.StreamGrantsRequest(open=opening)
                with await self._lease.client._transport.stream(
                    "StreamGrants", request, more=True
                ) as stream:
                    self._stream = stream
                    self._give_credit()
                    async for response in stream:
                        pause = 0.01
                        self._on_grants(response)
            except CaxtonError as error:
                if error.reason == "AGENT_DRAINING":
                    return
                if not error.transient and error.reason not in ("STREAM_REPLACED", "LIMIT_REACHED"):
                    self._lease.end(error)
            finally:
                self._stream = None
            await asyncio.sleep(pause)
            pause = min(2 * pause, 0.5)

    def _on_grants(self, response: Message) -> None:
        if not response.redelivered:
            self._credit -= len(response.grants)
        self._take(response.grants, response.redelivered)
        self._lose(response.cancelled, "the run was cancelled")
        self._give_credit()

    def _on_renewed(self, renewed: Message) -> None:
        self._lose(renewed.lost_grants, "the worker no longer holds the run")
        self._take(renewed.missing_grants, redelivered=True)

    def _lose(self, grants: Iterable[Message], why: str) -> None:
        for grant in grants:
            if attempt := self._attempts.get((grant.task_id, grant.fence)):
                attempt.stop(why)

    def _take(self, grants: Iterable[Message], redelivered: bool) -> None:
        for grant in grants:
            key = (grant.task_id, grant.fence)
            if key in self._attempts or self._lease.ended.done:
                continue
            attempt = Attempt(self._lease, grant)
            if self._draining:
                start_io(attempt.release())
                continue
            if redelivered:
                self._redelivered.append(key)
            self._attempts[key] = attempt
            self._open += 1
            start_io(self._run(key, key in self._redelivered))

    async def _run(self, key: tuple[str, int], redelivered: bool) -> None:
        try:
            await self._attempts[key].run(
                self._served, self._loop, self._slots, redelivered, self._on_handled
            )
        finally:
            del self._attempts[key]

    def _on_handled(self) -> None:
        self._open -= 1
        # Handlers that end in the same iteration share one message.
        asyncio.get_running_loop().call_soon(self._give_credit)

    def _give_credit(self) -> None:
        owed = self._served.concurrency - self._open - self._credit
        if self._stream and owed > 0 and 3 * owed >= self._credit:
            self._credit += owed
            self._stream.send(pb.StreamGrantsRequest(credit=owed))
