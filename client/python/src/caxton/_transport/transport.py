"""Sends calls to the leader and retries them until they have an outcome."""

import asyncio
import random
import time
from collections.abc import AsyncIterator, Sequence
from typing import Any

from caxton._envelopes import Envelopes
from caxton._protocol import Message, Method, method, pb
from caxton._runtime import Promise, io_loop, is_blocking, on_io, post, start_io
from caxton._transport.batcher import Batcher
from caxton._transport.leader import LeaderFinder
from caxton._transport.payload_fields import opened, sealed
from caxton._transport.sessions import Sessions
from caxton._transport.status import CONCLUSIVE, NO_LEADER, RETRIED
from caxton._transport.stream import Stream
from caxton._transport.token import Token
from caxton.errors import CaxtonError, InvalidArgument, OutcomeUnknown, Unavailable
from caxton.tls import Tls

_REQUEST_BYTES_MAX = 2 << 20
_TRY_SECONDS = 2


class Transport:
    """The public methods work on any thread. A transport belongs to one process."""

    def __init__(
        self,
        addresses: Sequence[str],
        fleet: str,
        tls: Tls | None,
        token: Token | None,
        timeout: float,
        envelopes: Envelopes,
    ) -> None:
        self._envelopes = envelopes
        for address in addresses:
            if token and (objection := token.objection(address)):
                raise ValueError(objection)
        self.leader = LeaderFinder(addresses, tls, token)
        self._loop = io_loop()
        self._fleet = fleet
        self._timeout = timeout
        self._sessions = Sessions(self._call)
        self._batchers: dict[tuple[Any, ...], Batcher] = {}

    async def call(self, name: str, request: Message, wait: float = 0) -> Message:
        """Fills in the fleet and the session. The server may hold the call for `wait` seconds."""
        return await on_io(self._call(name, request, wait))

    def item(self, name: str, field: str, item: Message, **header: Any) -> Promise[Message]:
        """Sends one item of a batch call, and returns its result or raises its refusal."""
        result: Promise[Message] = Promise()
        post(self._loop, self._add, name, field, header, item, result, defer=not is_blocking())
        return result

    async def pages(self, name: str, request: Message) -> AsyncIterator[Message]:
        request.page.size = request.page.size or 1000
        while True:
            response = await self.call(name, request)
            yield response
            if not response.next_page_token:
                return
            request.page.token = response.next_page_token

    async def list_all(self, name: str, request: Message, field: str) -> list[Message]:
        return [row for page in await self.all_pages(name, request) for row in getattr(page, field)]

    async def all_pages(self, name: str, request: Message) -> list[Message]:
        """Reads all pages, and starts again if the leader changes between them."""
        while True:
            request.page.token = ""
            try:
                return [page async for page in self.pages(name, request)]
            except CaxtonError as error:
                if error.reason != "PAGE_EXPIRED":
                    raise

    async def stream(self, name: str, request: Message, more: bool = False) -> Stream:
        """Opens a stream at the leader. It ends with a transient error if the leader changes."""
        rpc = self._prepare(name, request)
        if more:
            request.open.fleet = self._fleet

        async def connect() -> Stream:
            channel = await self.leader.get(time.monotonic() + self._timeout)
            return Stream(channel, rpc, request, more, self.leader.rejected_by, self._envelopes)

        return await on_io(connect())

    def close(self) -> Promise[None]:
        closed: Promise[None] = Promise()

        async def finish() -> None:
            session, self._sessions.current = self._sessions.current, None
            if session:
                request = pb.CloseSessionRequest(session_id=session.id)
                await start_io(self._call("CloseSession", request)).wait(0.3)
            self.leader.close()
            closed.set(None)

        post(self._loop, lambda: start_io(finish()))
        return closed

    def _add(
        self, name: str, field: str, header: dict[str, Any], item: Message, result: Promise[Message]
    ) -> None:
        key = (name, *header.values())
        if key not in self._batchers:

            async def send(items: list[Message]) -> Any:
                request = method(name).request(**header, **{field: items})
                return (await self._call(name, request)).results

            # One lane keeps submissions and signals in order. An agent's items are independent.
            lanes = 2 if name == "AdvanceRuns" else 1
            self._batchers[key] = Batcher(send, lanes, lambda: self._batchers.pop(key))
        self._batchers[key].add(item, result)

    def _prepare(self, name: str, request: Message) -> Method:
        rpc = method(name)
        if rpc.has_fleet:
            request.fleet = self._fleet
        return rpc

    async def _call(self, name: str, request: Message, wait: float = 0) -> Message:
        rpc = self._prepare(name, request)
        request = sealed(self._envelopes, request)
        deadline = time.monotonic() + self._timeout + wait
        if not rpc.has_call:
            return await self._retry(rpc, request.SerializeToString(), wait, deadline)
        while True:
            session = await self._sessions.get()
            sequence = session.begin(request.call)
            try:
                return await self._retry(rpc, request.SerializeToString(), wait, deadline)
            except CaxtonError as error:
                session.expired |= error.reason == "SESSION_EXPIRED"
                if error.reason != "SESSION_EXPIRED" or error.may_have_taken_effect:
                    raise
            finally:
                session.end(sequence)

    async def _retry(self, rpc: Method, request: bytes, wait: float, deadline: float) -> Message:
        if len(request) > _REQUEST_BYTES_MAX:
            raise InvalidArgument(
                f"the request has {len(request)} bytes, but the limit is {_REQUEST_BYTES_MAX}",
                "INVALID_ARGUMENT",
            )
        unknown, tries = False, 0
        while True:
            channel = None
            self.leader.urgent_calls += not wait
            try:
                channel = await self.leader.get(deadline)
                timeout = min(wait + (_TRY_SECONDS << min(tries, 4)), deadline - time.monotonic())
                # Every other retry has its own stream, in case the shared one is the problem.
                response = await channel.unary(rpc, request, timeout, share=tries % 2 == 0)
                return opened(self._envelopes, response)
            except CaxtonError as error:
                unknown |= rpc.has_call and error.may_have_taken_effect
                pause = min(0.005 * tries, 0.1) * random.uniform(1, 2)
                if channel and error.reason in NO_LEADER:
                    self.leader.rejected_by(channel)
                else:
                    pause += int(error.details.get("retry_millis", 0)) / 1000
                if (
                    not channel
                    or error.reason not in RETRIED
                    or time.monotonic() + pause >= deadline
                ):
                    raise _final(error, unknown) from None
            finally:
                self.leader.urgent_calls -= not wait
            tries += 1
            await asyncio.sleep(pause)


def _final(error: CaxtonError, unknown: bool) -> CaxtonError:
    if unknown and error.reason not in CONCLUSIVE:
        return OutcomeUnknown(
            f"the call may have taken effect: {error}", error.reason, True, error.details
        )
    if error.may_have_taken_effect:
        return Unavailable(str(error), error.reason, False, error.details)
    return error.with_traceback(None)
