"""The outside world as the Python programs see it. README.md describes the protocol."""

import asyncio
import os
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from enum import Enum
from uuid import UUID

from pydantic import BaseModel

from caxton import current_run

PHASE = os.environ["PHASE"]


@dataclass
class Card:
    number: str


@dataclass
class Cash:
    cents: int


class Size(Enum):
    LARGE = "large"


class Sender(BaseModel):
    id: UUID


@dataclass
class Parcel:
    text: str
    data: bytes
    sent: datetime
    transit: timedelta
    note: str | None
    size: Size
    sender: Sender
    weights: dict[str, float]
    payments: list[Card | Cash]


PARCEL = Parcel(
    "Grüße 🙂",
    b"\x00\xff",
    datetime(2001, 2, 3, 4, 5, 6, 7000, UTC),
    timedelta(seconds=90.5),
    None,
    Size.LARGE,
    Sender(id=UUID(int=7)),
    {"net": 0.1, "gross": 2.0},
    [Card("4242"), Cash(2**53 + 1)],
)


def visit(point, key="") -> str:
    with open(os.environ["CALLS"], "a") as file:
        file.write(f"{current_run().queue} {point} {key}\n")
    return f"{point} in {PHASE}"


def send(call, point) -> str:
    return visit(point, call.idempotency_key)


async def hang(call=None) -> str:
    result = visit("hang", call.idempotency_key if call else "")
    if PHASE == "start":
        await asyncio.Event().wait()
    return result


def parcel(call=None) -> Parcel:
    visit("parcel", call.idempotency_key if call else "")
    return PARCEL
