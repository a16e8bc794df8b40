"""What the web server does with the cluster. It keeps no state of its own."""

import asyncio
import itertools
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import replace

from caxton import (
    Document,
    Handle,
    NotFound,
    RevisionMismatch,
    RunCancelled,
    RunFailed,
    TaskFinished,
)

from .agent import app, chat_reply
from .refunds import refunds_of
from .turns import Turn, turn_key

POLL_SECONDS = 0.3
# Keep this below the queue's retention, or a run that has been deleted could start again.
START_SECONDS_MAX = 600

Send = Callable[[str, object], Awaitable[None]]


async def add(turn: Turn) -> bool:
    """Can be repeated safely. Returns false if the conversation has no place for this turn."""
    documents = app.client.documents
    if turn.number > 0:
        previous = await documents.get(turn_key(turn.chat, turn.number - 1))
        if not previous or previous.decode(Turn).reply is None:
            return False
    with suppress(RevisionMismatch):
        await documents.put(turn.key, turn, if_revision=0)
    stored = await documents.get(turn.key)
    if not stored or stored.decode(Turn).text != turn.text:
        return False
    await start(stored)
    return True


async def start(stored: Document) -> None:
    turn = stored.decode(Turn)
    if turn.reply is None and time.time() - stored.updated.timestamp() < START_SECONDS_MAX:
        await chat_reply.submit(turn, id=turn.key)


async def answer(key: str, question_id: str, approved: bool) -> bool:
    """Returns false unless the question that the user saw is this turn's open question."""
    handle = chat_reply.handle(key)
    with suppress(TimeoutError, TaskFinished, RunFailed, RunCancelled):
        question = await handle.question(timeout=0)
        if question.id == question_id:
            await handle.answer(question, approved)
            return True
    return False


async def watch(chat: str, send: Send) -> None:
    """Sends the conversation from its start, and then follows it until it is cancelled."""
    documents = app.client.documents
    for number in itertools.count():
        key = turn_key(chat, number)
        if not (stored := await documents.get(key)):
            await send("ready", number)
        while not stored:
            await asyncio.sleep(POLL_SECONDS)
            stored = await documents.get(key)
        turn = stored.decode(Turn)
        await send("turn", {"number": number, "text": turn.text})
        if turn.reply is None:
            # A web server may have crashed after it stored the message.
            await start(stored)
            with suppress(NotFound):
                await follow(chat_reply.handle(key), send)
            # This write succeeds only if the run has ended without saving its reply.
            with suppress(RevisionMismatch):
                notes = ["This reply could not be finished.", *await refunds_of(app.client, turn)]
                failed = replace(turn, reply=" ".join(notes))
                await documents.put(key, failed, if_revision=stored.revision)
            turn = (await documents.get(key) or stored).decode(Turn)
        await send("output", {"text": turn.reply, "replaces": True})


async def follow(handle: Handle[None], send: Send) -> None:
    async def forward_text() -> None:
        async for output in handle.follow():
            await send("output", {"text": output.text, "replaces": output.replaces})

    text, shown = asyncio.create_task(forward_text()), None
    try:
        while not text.done():
            await asyncio.wait([text], timeout=POLL_SECONDS)
            current = None
            with suppress(TimeoutError, TaskFinished, RunFailed, RunCancelled):
                question = await handle.question(timeout=0)
                current = {"id": question.id, "text": question.text}
            if current != shown:
                await send("question", shown := current)
        await text
    finally:
        text.cancel()
