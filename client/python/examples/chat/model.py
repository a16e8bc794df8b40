"""A SCRIPTED stand-in for a language model. Replace `stream` with a call to your provider."""

import asyncio
import re
from collections.abc import AsyncIterator
from dataclasses import dataclass


@dataclass
class Refund:
    """The model's request to call the refund tool."""

    order: str


@dataclass
class Message:
    role: str
    text: str
    refund: Refund | None = None


async def stream(messages: list[Message]) -> AsyncIterator[str | Refund]:
    last, refund = messages[-1], None
    if last.role == "tool":
        text = f"{last.text} Is there anything else that I can do?"
    elif order := re.search(r"refund (?:order )?(\w{1,20})", last.text, re.IGNORECASE):
        text, refund = f"I found order {order[1]} and can refund it. ", Refund(order[1])
    else:
        count = sum(message.role == "user" for message in messages)
        text = f"Message {count} says: {last.text}"
    for word in re.findall(r"\S+\s*", text):
        await asyncio.sleep(0.15)
        yield word
    if refund:
        yield refund
