"""A received message."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, TypeVar, cast

from caxton import _codec, _protocol
from caxton._enums import enum_name
from caxton.client import Client

T = TypeVar("T")


@dataclass(frozen=True)
class Message:
    """One message of a conversation.

    `kind` is its intent, such as "inform" or "request". A "failure" reply has a reason in plain
    text, and the cluster sends "timeout" when a requested reply will not come.
    """

    conversation: str
    seq: int
    sender: str
    kind: str
    data: bytes
    reply_with: str
    in_reply_to: str

    @property
    def value(self) -> Any:
        """The data as plain JSON."""
        return self.decode(object)

    def decode(self, as_type: type[T]) -> T:
        """Returns the JSON data as a dataclass, a Pydantic model or another type."""
        return cast(T, _codec.decode(self.data, as_type, f"the {self.kind} message"))


async def load_message(client: Client, delivered: _protocol.Message) -> Message:
    return Message(
        conversation=delivered.conversation_id,
        seq=delivered.seq,
        sender=delivered.from_agent,
        kind=enum_name(delivered, "performative"),
        data=await client._references.load(delivered.body),
        reply_with=delivered.reply_with,
        in_reply_to=delivered.in_reply_to,
    )
