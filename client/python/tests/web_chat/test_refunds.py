import asyncio
from contextlib import suppress
from pathlib import Path

import pytest

from caxton import FinalFailure

pytestmark = pytest.mark.long


@pytest.mark.parametrize("failing", ["model", "payment"])
def test_a_refund_outlives_its_failed_turn(caxton_server, monkeypatch, failing):
    monkeypatch.syspath_prepend(Path(__file__).resolve().parents[2] / "examples")
    from chat import agent, conversation, model, turns

    keys, replies = [], []

    async def stream(messages):
        if messages[-1].role == "user":
            yield model.Refund(messages[-1].text)
        elif len(replies) == 1:
            raise FinalFailure("The model is unavailable.")
        else:
            yield messages[-1].text

    async def pay(refund, key):
        keys.append(key)
        if failing == "payment" and len(keys) == 1:
            raise FinalFailure("The receipt is unreadable.")

    async def browser(event, data):
        if event == "ready":
            if data == 2:
                raise EOFError
            replies.append("")
            assert await conversation.add(turns.Turn("ann", data, ["A7", "a7"][data]))
        elif event == "question" and data:
            assert await conversation.answer(
                turns.turn_key("ann", len(replies) - 1), data["id"], True
            )
        elif event == "output":
            replies[-1] = data["text"]

    monkeypatch.setattr(model, "stream", stream)
    monkeypatch.setattr(agent, "pay", pay)
    with caxton_server.serve(agent.app), suppress(EOFError):
        asyncio.run(conversation.watch("ann", browser))

    failed = "This reply could not be finished. Order A7"
    if failing == "model":
        assert replies == [f"{failed} is refunded.", "Order a7 was already refunded."]
        assert len(keys) == 1
    else:
        assert replies == [f"{failed} may have been refunded.", "Order a7 is refunded."]
        assert keys == [keys[0]] * 2
