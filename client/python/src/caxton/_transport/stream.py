"""A streaming call that any thread or loop can read."""

from collections import deque
from collections.abc import Callable
from functools import partial

from caxton._envelopes import Envelopes
from caxton._protocol import Message, Method
from caxton._runtime import Promise, io_loop, post
from caxton._transport.channel import Channel
from caxton._transport.payload_fields import opened
from caxton._transport.status import NO_LEADER
from caxton.errors import CaxtonError, OutcomeUnknown, Unavailable

_BACKLOG_MAX = 16


class Stream:
    def __init__(
        self,
        channel: Channel,
        rpc: Method,
        request: Message,
        more: bool,
        on_not_leader: Callable[[Channel], None],
        envelopes: Envelopes,
    ) -> None:
        self._envelopes = envelopes
        self._loop = io_loop()
        self._rpc = rpc
        self._on_not_leader = partial(on_not_leader, channel)
        self._messages: deque[bytes] = deque()
        self._changed: Promise[None] = Promise()
        self._end: Exception | None = None
        self._call = channel.open(rpc.path, self._on_message, self._on_end)
        self._call.send(request.SerializeToString(), last=not more)

    def send(self, message: Message) -> None:
        post(self._loop, self._call.send, message.SerializeToString())

    def close(self) -> None:
        post(self._loop, self._call.close)
        self._on_end(None)

    def _on_message(self, data: bytes) -> None:
        self._call.paused = len(self._messages) >= _BACKLOG_MAX
        self._messages.append(data)
        self._changed.set(None)

    def _on_end(self, error: CaxtonError | None) -> None:
        if error and error.reason in NO_LEADER:
            self._on_not_leader()
        if isinstance(error, OutcomeUnknown):
            error = Unavailable(str(error), error.reason)
        self._end = self._end or error or StopAsyncIteration()
        self._changed.set(None)

    def __enter__(self) -> Stream:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __aiter__(self) -> Stream:
        return self

    async def __anext__(self) -> Message:
        while True:
            self._changed = Promise()
            end = self._end
            if self._messages:
                response = self._rpc.response.FromString(self._messages.popleft())
                return opened(self._envelopes, response)
            if end:
                raise end
            if self._call.paused:
                post(self._loop, self._call.resume)
            await self._changed
