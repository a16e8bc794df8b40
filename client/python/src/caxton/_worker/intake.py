"""Keeps a grant stream open at the leader, with credit for the free slots."""

import asyncio
import time
from collections.abc import Iterable, Sequence

from caxton._log import log
from caxton._protocol import Message, pb
from caxton._runtime import Job, io_loop, on_io, post, start_io
from caxton._transport.stream import Stream
from caxton._worker.attempt import Attempt
from caxton._worker.grant import HeldGrant
from caxton._worker.lease import AgentLease
from caxton._worker.run_cache import RunCache
from caxton._worker.slots import Served, Slots
from caxton.errors import CaxtonError

__all__ = ["Intake", "Served"]

_UNWIND_SECONDS = 1
_LEVEL_CHECK_SECONDS = 30


class Intake:
    """Runs async handlers on `loop` and blocking ones on threads, until the lease ends."""

    def __init__(
        self,
        lease: AgentLease,
        queues: Sequence[str],
        served: Served,
        loop: asyncio.AbstractEventLoop,
        take_turns: bool = False,
        cache: RunCache | None = None,
    ) -> None:
        self._lease = lease
        self._queues = queues
        self._take_turns = take_turns
        self._served = served
        self._loop = loop
        self._attempts: dict[str, Attempt] = {}
        # A renewal or a resume can deliver a grant before the stream does, so fences up to this
        # one are checked.
        self._redelivered_fence = 0
        self._slots = Slots(served, cache, self._give_credit)
        self._stream: Stream | None = None
        self._credit = self._reopened = 0
        self._next_level_check = 0.0
        self._warned = False
        lease.held, lease.on_renewed = self._held, self._on_renewed
        self._reader = start_io(self._read())
        lease.ended.on_done(lambda: post(io_loop(), self._stop, "the worker's lease has ended"))

    async def recall(self) -> None:
        """Precedes the announcement of a drain, after which the cluster grants nothing."""
        self._slots.draining = True
        deadline = time.monotonic() + _UNWIND_SECONDS
        while (
            sum(each.recall() for each in self._attempts.values()) and time.monotonic() < deadline
        ):
            await asyncio.sleep(0.01)

    async def drain(self, grace: float) -> None:
        """Takes no more tasks, and stops the handlers that have not finished after `grace`."""
        await on_io(self._drain(time.monotonic() + grace))

    async def _drain(self, deadline: float) -> None:
        self._slots.draining, self._slots.stops_at = True, deadline
        self._reader.cancel()
        for attempt in self._attempts.values():
            if attempt.is_parked:
                attempt.stop("the worker is stopping")
        jobs = [attempt.job for attempt in self._attempts.values() if attempt.job]
        while self._attempts and not self._lease.ended.done and time.monotonic() < deadline:
            await asyncio.sleep(0.01)
        deadline = time.monotonic() + _UNWIND_SECONDS
        for job in jobs + self._stop("the worker is stopping"):
            await job.wait(deadline - time.monotonic())

    def _stop(self, why: str) -> list[Job[bytes | None]]:
        self._reader.cancel()
        for attempt in self._attempts.values():
            attempt.stop(why)
        return [attempt.job for attempt in self._attempts.values() if attempt.job]

    def _held(self) -> list[Message]:
        grants = (
            each.next_grant if each.is_parked else each.grant for each in self._attempts.values()
        )
        return [pb.HeldGrant(task_id=each.task_id, fence=each.fence) for each in grants if each]

    def _set_stream(self, stream: Stream | None) -> None:
        self._stream, self._slots.streaming = stream, stream is not None
        self._reopened = 2
        self._refresh_waits()

    def _refresh_waits(self) -> None:
        """The cluster reports no changes while the stream is closed or still opening."""
        for attempt in self._attempts.values():
            attempt.refresh()

    async def _read(self) -> None:
        pause = 0.01
        while not self._lease.ended.done:
            self._credit = max(0, self._slots.free)
            opening = pb.OpenGrants(
                agent_id=self._lease.agent_id,
                epoch=self._lease.epoch,
                queues=self._queues,
                credit=self._credit,
                held_grants=self._held(),
                push_cancellations=True,
                push_changes=time.monotonic() >= self._next_level_check,
                take_turns=self._take_turns,
            )
            try:
                request = pb.StreamGrantsRequest(open=opening)
                with await self._lease.client._transport.stream(
                    "StreamGrants", request, more=True
                ) as stream:
                    self._set_stream(stream)
                    if not opening.push_changes:
                        asyncio.get_running_loop().call_later(_LEVEL_CHECK_SECONDS, stream.close)
                    self._give_credit()
                    async for response in stream:
                        self._lease.older_cluster = not opening.push_changes
                        pause = 0.01
                        self._on_grants(response)
            except CaxtonError as error:
                if error.reason == "AGENT_DRAINING":
                    return
                if error.reason == "UNSUPPORTED" and opening.push_changes:
                    if not self._lease.older_cluster:
                        log.warning("replays keep their order only after 'cluster raise-level'")
                    self._lease.older_cluster = True
                    self._next_level_check = time.monotonic() + _LEVEL_CHECK_SECONDS
                elif not error.transient and error.reason not in (
                    "STREAM_REPLACED",
                    "LIMIT_REACHED",
                ):
                    self._lease.end(error)
            finally:
                self._set_stream(None)
            await asyncio.sleep(pause)
            pause = min(2 * pause, 0.5)

    def _on_grants(self, response: Message) -> None:
        if not response.redelivered:
            self._credit -= len(response.grants)
        self._take(response.grants, response.redelivered)
        self._lose(response.cancelled, "the run was cancelled")
        if response.at_limit and not self._warned:
            self._warned = True
            log.warning(
                "runs of %s are waiting because this worker is at its concurrency limit of %d. "
                "Raise concurrency, or start more workers",
                ", ".join(self._queues),
                self._served.concurrency,
            )
        for outcomes in map(pb.RunOutcomes.FromString, response.resumed):
            if attempt := self._attempts.get(outcomes.grant.task_id):
                attempt.pushed = outcomes
        for run in response.changed:
            attempt = self._attempts.get(run.task_id)
            if not attempt:
                start_io(self._decline(run))
            elif attempt.grant.fence == run.fence:
                attempt.changed()
        # A cached run takes its slot when it has woken, two iterations from now.
        loop = asyncio.get_running_loop()
        loop.call_soon(loop.call_soon, self._give_credit)

    async def _decline(self, run: Message) -> None:
        """Lets any worker claim a run that has been evicted from the cache."""
        item = pb.RunItem(task_id=run.task_id, fence=run.fence, resume=pb.ResumeRun())
        await self._lease.item("AdvanceRuns", "items", item)

    def _on_renewed(self, renewed: Message) -> None:
        if self._reopened:
            self._reopened -= 1
            self._refresh_waits()
        self._lose(renewed.lost_grants, "the worker no longer holds the run")
        self._take(renewed.missing_grants, redelivered=True)

    def _lose(self, grants: Iterable[Message], why: str) -> None:
        for grant in grants:
            attempt = self._attempts.get(grant.task_id)
            if attempt and attempt.grant.fence == grant.fence and attempt.lose(why):
                attempt.stop(why)

    def _take(self, grants: Iterable[Message], redelivered: bool) -> None:
        for grant in grants:
            earlier = self._attempts.get(grant.task_id)
            if self._lease.ended.done or (earlier and grant.fence <= earlier.grant.fence):
                continue
            if redelivered:
                self._redelivered_fence = max(self._redelivered_fence, grant.fence)
            if earlier and earlier.offer(grant):
                continue
            if earlier:
                earlier.stop("the run was granted again")
            if self._slots.draining:
                start_io(HeldGrant(self._lease, grant).release())
                continue
            attempt = self._attempts[grant.task_id] = Attempt(self._lease, grant, self._slots)
            self._slots.free -= 1
            start_io(self._run(attempt, grant.fence <= self._redelivered_fence))

    async def _run(self, attempt: Attempt, redelivered: bool) -> None:
        first = attempt.grant.fence
        try:
            await attempt.run(self._served, self._loop, redelivered)
        finally:
            if attempt.grant.fence != first:
                self._redelivered_fence = max(self._redelivered_fence, attempt.grant.fence)
            if self._attempts.get(attempt.grant.task_id) is attempt:
                del self._attempts[attempt.grant.task_id]
        if attempt.next_grant and attempt.next_grant.fence > attempt.grant.fence:
            self._take([attempt.next_grant], redelivered=True)

    def _give_credit(self) -> None:
        owed = max(0, self._slots.free) - self._credit
        if self._stream and owed < 0 and not self._lease.older_cluster:
            self._credit += owed
            self._stream.send(pb.StreamGrantsRequest(withdrawn_credit=-owed))
        if self._stream and owed > 0 and 3 * owed >= self._credit:
            self._credit += owed
            self._stream.send(pb.StreamGrantsRequest(credit=owed))
