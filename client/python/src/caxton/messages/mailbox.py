"""Lets an ordinary program exchange messages with agents."""

from __future__ import annotations

import threading
import uuid
from typing import Unpack

from caxton import _protocol
from caxton._protocol import pb
from caxton._runtime import Job, blocking, start_io
from caxton._time import Duration, limit, millis
from caxton._worker.lease import AgentLease
from caxton.client import Client
from caxton.errors import LeaseLost
from caxton.messages.inbox import Inbox, message_id
from caxton.messages.message import Message, load_message
from caxton.messages.sending import SendOptions, in_conversations, new_message

_LEASE_SECONDS = 60


class Mailbox:
    """An agent id that is registered inside `with` or `async with`. By default, it is random.

    Opening a mailbox replaces any running agent that has its id.
    """

    def __init__(self, client: Client, id: str = "") -> None:
        self.id = id or f"mailbox-{uuid.uuid4().hex[-12:]}"
        self._client = client
        self._lease: AgentLease | None = None
        self._next: Job[_protocol.Message | None] | None = None
        self._receiving = threading.Lock()

    async def __aenter__(self) -> Mailbox:
        request = pb.RegisterAgentRequest(agent_id=self.id, lease_millis=millis(_LEASE_SECONDS))
        epoch = (await self._client._transport.call("RegisterAgent", request)).agent.epoch
        self._lease = AgentLease(self._client, self.id, epoch, _LEASE_SECONDS)
        self._inbox, self._next = Inbox(self._lease), None
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._opened().close()

    async def send(self, to: str, body: object = None, **options: Unpack[SendOptions]) -> None:
        """Sends bytes unchanged, and any other body as JSON."""
        lease = self._opened()
        message = new_message(self.id, to, body, options)
        message.body = await self._client._references.slim(message.body, "the message")
        # The lease's own retries could send a message twice.
        await in_conversations(
            lease,
            [message],
            lambda: self._client._transport.item(
                "SendMessages", "messages", message, agent_id=self.id, epoch=lease.epoch
            ),
        )

    async def receive(self, timeout: Duration | None = None) -> Message:
        """Acknowledges and returns the next message, or raises TimeoutError."""
        lease = self._opened()
        if not self._receiving.acquire(blocking=False):
            raise RuntimeError("only one caller at a time can receive from a mailbox")
        try:
            # After a timeout or a cancellation, the next call continues with the same message.
            self._next = self._next or start_io(self._inbox.next())
            if not await self._next.wait(limit(timeout)):
                raise TimeoutError(f"mailbox {self.id} received no message in time")
            if (delivered := self._next.result()) is None:
                raise await lease.ended or LeaseLost(f"mailbox {self.id} is closed", "AGENT_LOST")
            message = await load_message(self._client, delivered)
            await lease.item("AckMessages", "messages", message_id(delivered))
            self._next = None
            return message
        finally:
            self._receiving.release()

    __enter__ = blocking(__aenter__)
    __exit__ = blocking(__aexit__)
    send_sync = blocking(send)
    receive_sync = blocking(receive)

    def _opened(self) -> AgentLease:
        if self._lease is None:
            raise RuntimeError("use the mailbox inside 'with' or 'async with'")
        return self._lease
