"""One call of a task's handler, through its suspensions, up to the report of its outcome."""

import asyncio
import time

from caxton import _trace
from caxton._engine.invocation import Invocation
from caxton._engine.observer import Observer
from caxton._engine.scheduler import Suspended
from caxton._engine.suspension import Host, Pin, recheck_millis
from caxton._engine.unread import all_unread
from caxton._failures.failed_entries import failed_entries
from caxton._log import log, unwrap
from caxton._protocol import Message, pb
from caxton._runtime import Job, Promise, spawn, spawn_thread
from caxton._worker import loop_deadlocks
from caxton._worker.grant import HeldGrant
from caxton._worker.lease import AgentLease
from caxton._worker.slots import Served, Slots
from caxton.errors import CaxtonError, LeaseLost
from caxton.run.run import Run

# How long a handler whose attempt has ended may run its finally blocks before it is cancelled.
_UNWIND_SECONDS = 5
# How long a woken handler stays without progress. It may hold a lock that running ones wait for.
_STALL_SECONDS = 5
# An older push may have a lease that is nearly over.
_PUSH_SECONDS_MAX = 1


class Attempt(Host):
    """Lives on the I/O loop. Only `_handle` runs elsewhere."""

    def __init__(self, lease: AgentLease, grant: Message, slots: Slots) -> None:
        self.job: Job[bytes | None] | None = None
        self.grant = grant
        self.is_parked = False
        # A later grant of the task that arrived on the stream.
        self.next_grant: Message | None = None
        # The outcomes that the cluster has last pushed with a grant.
        self.pushed: Message | None = None
        self._first_fence = grant.fence
        self._lease, self._slots = lease, slots
        self._held = HeldGrant(lease, grant)
        subject = pb.RunItem(task_id=grant.task_id, fence=grant.fence)
        self._live = Invocation(lease, subject, grant, self)
        self._has_turn = self._stopped = self._adopting = self._wanted = False
        self._pin = Pin.NOTHING
        self._evicted: Promise[None] = Promise()
        self._paused: Promise[None] = Promise()
        self._woken: Promise[None] = Promise()

    async def run(self, served: Served, loop: asyncio.AbstractEventLoop, redelivered: bool) -> None:
        """The caller has taken a slot."""
        outcomes, scheduler = None, self._live.scheduler
        try:
            while True:
                try:
                    # A redelivered grant may have ended while it was on its way.
                    seconds = (
                        await self._held.extend() if redelivered else self.grant.lease_millis / 1000
                    )
                    self._held.keep(seconds, self.lose)
                    if not outcomes:
                        await self._take_turn()
                        if not self._stopped:
                            self._start(served, loop)
                    elif not self._stopped:
                        await scheduler.resumed(outcomes)
                        self._adopting = False
                    await self._paused.wait_or(scheduler.closed)
                    if not self.is_parked and not self._stopped:
                        await self._unwind()
                finally:
                    self._free_slot()
                if not self.is_parked:
                    return await self._report()
                redelivered = False
                if not (outcomes := await self._wait_in_cache()):
                    return None
        except CaxtonError as error:
            log.debug("run %s is no longer held: %s", self.grant.task_id, error)
        finally:
            self._held.drop()
            if self.job and not self.job.done:
                scheduler.close(Suspended())
                asyncio.get_running_loop().call_later(_UNWIND_SECONDS, self.job.cancel)
            elif scheduler.closed.done:
                self._live.detach()

    async def _take_turn(self) -> None:
        self._has_turn = await self._slots.running.acquire()

    def _free_slot(self) -> None:
        if self._has_turn:
            self._slots.running.release()
        self._has_turn = False
        self._slots.release()

    def cache_size(self) -> int | None:
        return self._slots.cache.size if self._slots.cache and not self._slots.draining else None

    def shared_loop(self) -> asyncio.AbstractEventLoop | None:
        return self._live.loop

    def observer(self, invocation: Invocation) -> Observer | None:
        return self._slots.observe(invocation) if self._slots.observe else None

    def stops_at(self) -> float:
        return self._slots.stops_at

    def is_notified(self) -> bool:
        return self._slots.streaming

    def has_room_for_call(self) -> bool:
        return not self._slots.cache or self._slots.cache.has_room_for_call()

    def expects_slot(self) -> bool:
        return self.grant.fence != self._first_fence and self._slots.has_spare()

    def parked(self, pin: Pin) -> None:
        self.is_parked, self._pin = True, pin
        self._paused.set(None)

    def wanted(self) -> None:
        if not self._wanted and self.is_parked:
            self._wanted = True
            self._woken.set(None)

    def changed(self) -> None:
        """The cluster reports that the run's wait has ended."""
        if self.is_parked:
            self._woken.set(None)
        else:
            self._live.scheduler.notified()

    def recall(self) -> bool:
        """Takes the grant back for a call in progress, so that it has the grace period too."""
        if self._pin is Pin.CALL:
            self.wanted()
        # A suspension that is on its way may have such a call too.
        return self._pin is Pin.CALL if self.is_parked else not self._live.journal.held.done

    def refresh(self) -> None:
        if self._live.journal.held.done:
            self._live.scheduler.notified()

    def offer(self, grant: Message) -> bool:
        """Returns whether this attempt takes care of a later grant of its task."""
        if self._adopting or self._live.journal.held.done:
            return False
        self.next_grant = grant
        self._woken.set(None)
        return True

    def lose(self, why: str) -> bool:
        """A suspension ends the grant too, and is no reason to stop."""
        if self._adopting or self._live.journal.held.done:
            self._stop_handler(why)
        return self._stopped

    def stop(self, why: str) -> None:
        """Gives up the run. A handler that ignores this can start nothing more."""
        self._stop_handler(why)
        self._held.drop()

    def _stop_handler(self, why: str) -> None:
        if not self._live.scheduler.closed.done:
            self._stopped = True
            self._live.stop(why)
            if self.job and not self.is_parked:
                log.info("stopping the handler of run %s: %s", self.grant.task_id, why)
                self.job.cancel()

    def _start(self, served: Served, loop: asyncio.AbstractEventLoop) -> None:
        blocking = served.blocking(self.grant) if callable(served.blocking) else served.blocking
        self._live.loop = loop
        loop_deadlocks.is_async[self._live] = not blocking
        work = self._handle(served)
        self.job = spawn_thread(work) if blocking else spawn(work, loop)

    async def _handle(self, served: Served) -> bytes | None:
        live, run = self._live, Run(self._live, self.grant)
        with _trace.resumed(self.grant):
            if not self._slots.cache:  # A stateful agent completes its turns itself.
                return await live.around(lambda: served.handler(run))
            live.may_continue = True
            return await live.around(lambda: live.complete(lambda: served.handler(run)))

    async def _unwind(self) -> None:
        if self.job and not await self.job.wait(_UNWIND_SECONDS if self._live.ended.done else None):
            self.job.cancel()

    async def _wait_in_cache(self) -> Message | None:
        """Returns the new outcomes once the run has a grant and a slot again."""
        live, cache = self._live, self._slots.cache
        assert cache
        self._held.drop()
        cache.add(self._evict, self._pin, live.root.activity.has_timers(), live.history.bytes)
        parked, patience = time.monotonic(), None
        pinned = self._pin is not Pin.NOTHING
        try:
            while self._pin is Pin.CALL or not self._slots.draining:
                await self._woken.wait_or(live.scheduler.closed, self._evicted, seconds=patience)
                if self._is_leaving() or not self._woken.done or not await self._take_slot():
                    break
                self._woken = Promise()
                if outcomes := await self._claim(time.monotonic() - parked):
                    return outcomes
                patience = None if self._pin is Pin.CALL else _STALL_SECONDS
            live.scheduler.close(Suspended())
            if self._wanted or self._woken.done:
                await self._resume()
            elif self._evicted.done and pinned:
                await self._resume(delay_millis=recheck_millis(live.history))
            return None
        finally:
            cache.remove(self._evict)

    def _is_leaving(self) -> bool:
        return self._live.scheduler.closed.done or self._evicted.done

    def _unused_push(self) -> Message | None:
        return self.pushed if self.pushed and self.pushed.grant.fence > self.grant.fence else None

    async def _take_slot(self) -> bool:
        slots, since = self._slots, time.monotonic()
        in_call = self._pin is Pin.CALL
        if not in_call and (slots.resuming or slots.free <= 0):
            slot: Promise[None] = Promise()
            slots.resuming[slot] = None
            # A short history is cheap to replay.
            patience = min(_STALL_SECONDS, 0.05 + self._live.history.bytes / 5000)
            # A grant must not wait, because its lease and its timeout are running.
            while not (slot.done or self._is_leaving() or self.next_grant or self._unused_push()):
                if (left := max(since, slots.released_at) + patience - time.monotonic()) <= 0:
                    break
                self._woken = Promise()
                await slot.wait_or(
                    self._woken, self._live.scheduler.closed, self._evicted, seconds=left
                )
            self._woken.set(None)
            if slot.done:
                return True
            del slots.resuming[slot]
        if taken := in_call or (slots.free > 0 and not self._is_leaving()):
            slots.take_without_credit()
        return taken

    async def _claim(self, waited: float) -> Message | None:
        try:
            # Only a call in progress resumes without a free slot, and it must not wait for one.
            if self._slots.free >= 0:
                await self._take_turn()
            pushed = self._unused_push() if waited < _PUSH_SECONDS_MAX else None
            outcomes = pushed or await self._resume(claim=True, seen=self._live.history.seen)
            if outcomes.HasField("grant"):
                self._adopt(outcomes.grant)
                return outcomes
            return None
        finally:
            if self.is_parked:
                self._free_slot()

    def _evict(self) -> None:
        self._evicted.set(None)

    async def _resume(self, **fields: int) -> Message:
        return (await self._live.journal.send(pb.RunItem(resume=pb.ResumeRun(**fields)))).outcomes

    def _adopt(self, grant: Message) -> None:
        live = self._live
        self.grant.MergeFrom(grant)
        live.journal.adopt(grant.fence)
        self._held = HeldGrant(self._lease, self.grant)
        self._paused, self._woken, self._evicted = Promise(), Promise(), Promise()
        self.is_parked = self._wanted = False
        self._adopting = True
        if self.next_grant and self.next_grant.fence <= grant.fence:
            self.next_grant = None
        if live.spent:
            # The new grant has its own reservation, of which the handler has used nothing yet.
            unused = [
                pb.Charge(key=each.key, unit=each.unit, caps_only=each.caps_only)
                for each in live.spent
            ]
            with live.lock:
                live.scheduler.exchange.queue(pb.RunItem(spending=pb.Spending(spent=unused)))

    async def _report(self) -> None:
        ended = self._live.ended.error
        if self._stopped or not self.job:
            if isinstance(self._held.keeper, Job):
                await self._held.keeper.wait()
        elif isinstance(ended, LeaseLost):
            await self._held.release()
        elif error := ended or self.job.error:
            if not isinstance(error, Suspended):
                await self._held.fail(
                    unwrap(error),
                    failed_entries(error, self._live.failures_read, all_unread(self._live)),
                )
        elif (result := self.job.result()) is not None:
            await self._held.complete(result, self._live.commit, self._live.continuation)
