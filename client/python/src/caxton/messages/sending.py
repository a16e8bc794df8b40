"""Builds outgoing messages and opens their conversations."""

import contextlib
from collections.abc import Awaitable, Callable, Sequence
from typing import Any, TypedDict, TypeVar

from caxton import _codec, _trace
from caxton._enums import enum_number
from caxton._protocol import Message, pb
from caxton._time import Duration, millis
from caxton._worker.lease import AgentLease
from caxton.errors import AlreadyExists, NotFound

T = TypeVar("T")


class SendOptions(TypedDict, total=False):
    """`reply_with` is a correlation id that requests a reply. `ttl` limits the delivery time."""

    conversation: str
    kind: str
    reply_with: str
    reply_within: Duration
    in_reply_to: str
    ttl: Duration


def new_message(sender: str, to: str, body: object, options: SendOptions) -> Message:
    known = SendOptions.__annotations__
    if unknown := options.keys() - known.keys():
        raise TypeError(f"unknown option '{min(unknown)}'; use {', '.join(known)}")
    message = pb.NewMessage(
        conversation_id=options.get("conversation") or f"{sender}/{to}"[:256],
        to_agent=to,
        body=body if isinstance(body, bytes) else _codec.encode(body, Any, "the message"),
        reply_with=options.get("reply_with"),
        reply_within_millis=millis(options.get("reply_within")),
        in_reply_to=options.get("in_reply_to"),
        ttl_millis=millis(options.get("ttl")),
    )
    kind = options.get("kind", "request" if message.reply_with else "inform")
    message.performative = enum_number(message, "performative", kind, "kind")
    _trace.inject(message)
    return message


async def in_conversations(
    lease: AgentLease, messages: Sequence[Message], send: Callable[[], Awaitable[T]]
) -> T:
    """Calls `send`. If something is missing, opens the conversations and calls it again."""
    try:
        return await send()
    except NotFound:
        if not messages:
            raise
    for id in {message.conversation_id for message in messages}:
        with contextlib.suppress(AlreadyExists):
            await lease.call("OpenConversation", pb.OpenConversationRequest(conversation_id=id))
    return await send()
