"""Receives an agent's messages across leader changes."""

from caxton._protocol import Message, pb
from caxton._runtime import Promise
from caxton._transport.stream import Stream
from caxton._worker.lease import AgentLease
from caxton.errors import CaxtonError


def message_id(delivered: Message) -> Message:
    return pb.MessageId(conversation_id=delivered.conversation_id, seq=delivered.seq)


class Inbox:
    """Takes one message at a time, so that none can overtake a message that is returned."""

    def __init__(self, lease: AgentLease) -> None:
        self._lease = lease
        self._stream: Stream | None = None
        self._closed: Promise[None] = Promise()
        lease.ended.on_done(self.close)

    def close(self) -> None:
        self._closed.set(None)
        if stream := self._stream:
            stream.close()

    async def next(self) -> Message | None:
        """Returns None once closed. Acknowledge or return the previous message first."""
        while not self._closed.done:
            try:
                async for response in await self._request_one():
                    if response.messages:
                        return response.messages[0]
            except CaxtonError as error:
                if not error.transient and error.reason not in ("STREAM_REPLACED", "LIMIT_REACHED"):
                    self._lease.end(error)
            if self._stream:
                self._stream.close()
            self._stream = None
            await self._closed.wait(0.1)
        return None

    async def _request_one(self) -> Stream:
        if self._stream:
            self._stream.send(pb.StreamMessagesRequest(credit=1))
            return self._stream
        lease = self._lease
        opening = pb.OpenInbox(agent_id=lease.agent_id, epoch=lease.epoch, credit=1)
        request = pb.StreamMessagesRequest(open=opening)
        self._stream = await lease.client._transport.stream("StreamMessages", request, more=True)
        if self._closed.done:
            self._stream.close()
        return self._stream
