"""The lease of one registration of an agent."""

from __future__ import annotations

import asyncio
import mmap
import time
from collections.abc import Awaitable, Callable, Iterable
from typing import TYPE_CHECKING, Any, TypeVar

from caxton._protocol import Message, pb
from caxton._runtime import Promise, sleep, start_io
from caxton.errors import CaxtonError, LeaseLost

if TYPE_CHECKING:
    from caxton._transport.transport import Transport
    from caxton.client import Client

T = TypeVar("T")

_CLOSE_SECONDS = 3
_LATE_SECONDS = 86_400


class AgentLease:
    """Renews on the I/O loop, so that a handler that blocks cannot delay it."""

    def __init__(self, client: Client, agent_id: str, epoch: int, seconds: float) -> None:
        self.client = client
        self.references = client._references
        self.reports: set[object] = set()
        self.older_cluster = False
        self.agent_id = agent_id
        self.epoch = epoch
        self._expiry: Any = [time.monotonic() + seconds]
        self.ended: Promise[CaxtonError | None] = Promise()
        self.held: Callable[[], Iterable[Message]] = list
        self.on_renewed: Callable[[Message], None] = lambda renewed: None
        self.ended.on_done(start_io(self._renew(seconds)).cancel)

    @property
    def transport(self) -> Transport:
        """A forked child has its own."""
        return self.client._transport

    @property
    def expires(self) -> float:
        return 0 if self.ended.done else float(self._expiry[0])

    def share_expiry(self) -> None:
        """Lets the processes that are forked from now on see the renewals."""
        if isinstance(self._expiry, list):
            # Two threads may fork at the same time.
            shared = vars(self).setdefault("_shared", memoryview(mmap.mmap(-1, 8)).cast("d"))
            shared[0], self._expiry = self.expires, shared

    def end(self, error: CaxtonError | None = None) -> None:
        self._expiry[0] = 0
        self.ended.set(error)

    async def close(self) -> None:
        """Deregisters, which releases the agent's tasks without using an attempt."""
        self.end()
        job = start_io(self.deregister())
        await job.wait(_CLOSE_SECONDS)
        job.cancel()

    async def report_late(self, item: Message) -> None:
        """Offers the result of a call that finished although the lease has ended."""
        header = {"agent_id": self.agent_id, "epoch": self.epoch, "late": True}
        deadline = time.monotonic() + _LATE_SECONDS
        while time.monotonic() < deadline:
            try:
                await self.transport.item("AdvanceRuns", "items", item, **header)
                return
            except CaxtonError as error:
                if not error.transient:
                    return
            await sleep(0.2)

    async def await_reports(self) -> None:
        """Another worker would repeat a call whose task is released before its result arrives."""
        pending = set(self.reports)
        while not pending.isdisjoint(self.reports):
            await sleep(0.02)

    async def deregister(self) -> None:
        await self.await_reports()
        request = pb.DeregisterAgentRequest(agent_id=self.agent_id, epoch=self.epoch)
        try:
            await self.transport.call("DeregisterAgent", request)
        except CaxtonError as error:
            if error.transient:
                raise

    async def item(self, name: str, field: str, item: Message) -> Message:
        send = self.transport.item
        return await self.retry(
            lambda: send(name, field, item, agent_id=self.agent_id, epoch=self.epoch)
        )

    async def call(self, name: str, request: Message) -> Message:
        if hasattr(request, "epoch"):
            request.agent_id, request.epoch = self.agent_id, self.epoch
        return await self.retry(lambda: self.transport.call(name, request))

    async def retry(self, call: Callable[[], Awaitable[T]]) -> T:
        """Repeats an idempotent call after transient errors for as long as the lease lasts."""
        while not self.ended.done:
            try:
                return await call()
            except CaxtonError as error:
                if error.reason in ("AGENT_LOST", "STALE_EPOCH"):
                    self.end(error)
                if not error.transient:
                    raise
            await self.ended.wait(0.1)
        raise LeaseLost(f"the lease of agent {self.agent_id} has ended", "AGENT_LOST")

    async def _renew(self, seconds: float) -> None:
        def send() -> Promise[Message]:
            renewal = pb.Renewal(
                agent_id=self.agent_id,
                epoch=self.epoch,
                lists_held_fences=True,
                held_grants=self.held(),
            )
            return self.transport.item("RenewAgents", "renewals", renewal)

        sent = time.monotonic()
        try:
            while not await self.ended.wait(sent + seconds / 3 - time.monotonic()):
                sent = time.monotonic()
                result = await asyncio.wait_for(self.retry(send), self.expires - sent)
                if not self.ended.done:
                    # The cluster counts from a later moment, so it never ends the lease earlier.
                    self._expiry[0] = sent + result.renewed.lease_millis / 1000
                    self.on_renewed(result.renewed)
        except TimeoutError:
            self.end(LeaseLost("the lease could not be renewed in time", "AGENT_LOST"))
        except CaxtonError as error:
            self.end(error)
