"""Amounts that are charged to budgets."""

from collections.abc import Iterable
from typing import NamedTuple

from caxton._protocol import Message, pb


class Charge(NamedTuple):
    """An amount of one budget, such as `Charge("tenant/acme", "tokens", 4000)`."""

    budget: str
    unit: str
    amount: int


def _messages(charges: Iterable[Charge]) -> list[Message]:
    charges = [charges] if isinstance(charges, Charge) else charges
    return [pb.Charge(key=budget, unit=unit, amount=amount) for budget, unit, amount in charges]
