"""Unary calls to one node, on the Multiplexer stream if it accepts the method."""

import asyncio
import time

from caxton._protocol import Message, Method, method, pb
from caxton._transport.connection import Call, Connection, Headers
from caxton._transport.status import from_status, no_response
from caxton._transport.token import Token
from caxton.errors import CaxtonError

_Reply = asyncio.Future[bytes | CaxtonError | None]

# Below the server's limit, which also counts calls that have timed out here.
_SHARED_CALLS_MAX = 4096
_REOPEN_SECONDS = 10


def _settle(reply: _Reply, outcome: bytes | CaxtonError | None) -> None:
    if not reply.done():
        reply.set_result(outcome)


class Channel(Connection):
    def __init__(self, address: str, secure: bool, token: Token | None) -> None:
        super().__init__(address, secure, token)
        self._shared: Call | None = None
        self._shared_methods: frozenset[str] = frozenset()
        self._share_after = 0.0
        self._replies: dict[int, _Reply] = {}
        self._last_id = 0

    @property
    def busy(self) -> bool:
        return bool(self._replies) or len(self.calls) > (self._shared is not None)

    async def unary(
        self,
        rpc: Method,
        request: bytes,
        timeout: float,
        *,
        share: bool = False,
        headers: Headers = (),
    ) -> Message:
        reply: _Reply = self._loop.create_future()
        self._last_id = id = self._last_id + 1
        call = None
        if share and (shared := self._stream_for(rpc)):
            self._replies[id] = reply
            shared.send(
                pb.StreamCallsRequest(id=id, method=rpc.path, request=request).SerializeToString()
            )
        else:
            messages: list[bytes] = []
            call = self.open(
                rpc.path,
                messages.append,
                lambda error: _settle(reply, error or next(iter(messages), None)),
                headers,
            )
            call.send(request, last=True)
        timer = self._loop.call_later(timeout, _settle, reply, None)
        try:
            outcome = await reply
        finally:
            timer.cancel()
            self._replies.pop(id, None)
            if call:
                call.close()
        if not isinstance(outcome, bytes):
            raise outcome or no_response(f"{self.address}: no response in {timeout:.1f} s")
        return rpc.response.FromString(outcome)

    def _stream_for(self, rpc: Method) -> Call | None:
        if self._shared and self._token and self._shared.secret != self._token.secret():
            self._shared.close()
            self._on_end(CaxtonError("the token was replaced"))
            self._share_after = 0.0
        if self._shared is None and time.monotonic() >= self._share_after:
            self._shared = self.open(method("StreamCalls").path, self._on_response, self._on_end)
        usable = rpc.path in self._shared_methods and len(self._replies) < _SHARED_CALLS_MAX
        return self._shared if usable else None

    def _on_response(self, data: bytes) -> None:
        response = pb.StreamCallsResponse.FromString(data)
        if reply := self._replies.get(response.id):
            if response.status and self._shared:
                error = from_status(pb.RpcStatus.FromString(response.status))
                _settle(reply, self._interpret(error, self._shared))
            else:
                _settle(reply, response.response)
        elif response.methods:
            self._shared_methods = frozenset(response.methods)

    def _on_end(self, error: CaxtonError | None) -> None:
        self._shared, self._shared_methods = None, frozenset()
        self._share_after = time.monotonic() + _REOPEN_SECONDS
        # Whatever ended the stream, its calls may have been applied.
        for reply in self._replies.values():
            _settle(reply, no_response(str(error or "the server ended the stream")))
