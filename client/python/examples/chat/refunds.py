"""Each refund is stored as a document, because its turn can fail after the payment."""

from dataclasses import dataclass

from caxton import Client

from .turns import Turn


@dataclass
class Payment:
    order: str
    turn: int
    paid: bool

    @property
    def text(self) -> str:
        return f"Order {self.order} {'is' if self.paid else 'may have been'} refunded."


def refund_key(chat: str, order: str) -> str:
    """Names the document, and is the idempotency key in every turn."""
    return f"refunds/{chat}/{order.upper().encode().hex()}"


async def refunds_of(client: Client, turn: Turn) -> list[str]:
    documents = client.documents.scan(refund_key(turn.chat, ""))
    payments = [document.decode(Payment) async for document in documents]
    return [payment.text for payment in payments if payment.turn == turn.number]
