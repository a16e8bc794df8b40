"""The worker, which writes the replies."""

from dataclasses import replace

from caxton import App, EffectCall, FinalFailure, Run

from . import model
from .model import Message, Refund
from .refunds import Payment, refund_key
from .turns import Turn, turn_key

CONTEXT_TURNS_MAX = 20
MODEL_CALLS_MAX = 10

app = App()


@app.task
async def chat_reply(run: Run, turn: Turn) -> None:
    async def ask_model(call: EffectCall, messages: list[Message]) -> Message:
        response = Message("assistant", "")
        async for part in model.stream(messages):
            if isinstance(part, Refund):
                response.refund = part
            else:
                # If this call is repeated, Caxton takes back what it has said.
                run.say(part)
                response.text += part
        return response

    messages = [*await run.step("load", load_history, turn), Message("user", turn.text)]
    reply = ""
    for number in range(MODEL_CALLS_MAX):
        response = await run.effect(f"model-{number}", ask_model, messages, tries=5)
        reply += response.text
        if not (refund := response.refund):
            return await run.step("save", save, replace(turn, reply=reply))
        outcome = "The refund was declined."
        if await run.step(f"check-{number}", is_refunded, turn, refund):
            outcome = f"Order {refund.order} was already refunded."
        elif await run.approve(
            f"approve-{number}", f"Refund order {refund.order}?", permits=refund
        ):
            outcome = await run.effect(f"refund-{number}", make_refund, turn, refund)
        messages = [*messages, response, Message("tool", outcome)]
    raise FinalFailure(f"The model did not finish in {MODEL_CALLS_MAX} calls.")


async def load_history(turn: Turn) -> list[Message]:
    start = turn_key(turn.chat, max(0, turn.number - CONTEXT_TURNS_MAX))
    messages = []
    async for document in app.client.documents.scan("", start=start, end=turn.key):
        earlier = document.decode(Turn)
        messages += [Message("user", earlier.text), Message("assistant", earlier.reply or "")]
    return messages


async def save(turn: Turn) -> None:
    await app.client.documents.put(turn.key, turn)


async def is_refunded(turn: Turn, refund: Refund) -> bool:
    stored = await app.client.documents.get(refund_key(turn.chat, refund.order))
    return stored is not None and stored.decode(Payment).paid


async def make_refund(call: EffectCall, turn: Turn, refund: Refund) -> str:
    # The call's own key would differ in a later turn that repeats an interrupted refund.
    key = refund_key(turn.chat, refund.order)
    payment = Payment(refund.order, turn.number, paid=True)
    if not await is_refunded(turn, refund):
        await app.client.documents.put(key, replace(payment, paid=False))
        await pay(refund, key)
        await app.client.documents.put(key, payment)
    return payment.text


async def pay(refund: Refund, idempotency_key: str) -> None:
    # Send this key to your payment provider.
    print(f"Refunding {refund.order} with idempotency key {idempotency_key}", flush=True)


if __name__ == "__main__":
    app.serve()
