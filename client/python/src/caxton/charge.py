"""Amounts that are charged to budgets."""

from collections.abc import Container, Iterable
from typing import NamedTuple

from caxton._protocol import Message, pb

# Takes the place of a budget's key in a charge that counts only toward the run's spending caps.
CAPS_ONLY = "(caps only)"


class Charge(NamedTuple):
    """An amount of one budget, such as `Charge("tenant/acme", "tokens", 4000)`."""

    budget: str
    unit: str
    amount: int


class _Estimate(Charge):
    """The cluster raises its amount to the largest cost that such a call has reported."""


def _estimates(grant: Message, measured: Container[str], own: Iterable[Charge]) -> list[Charge]:
    """Returns what a model call reserves of the capped units that its own charges lack."""
    charged = {each[1] for each in own}
    units = (unit for unit in grant.capped_units if unit in measured and unit not in charged)
    return [_Estimate(CAPS_ONLY, unit, 1) for unit in dict.fromkeys(units)]


def _message(charge: Charge) -> Message:
    budget, unit, amount = charge
    if budget != CAPS_ONLY:
        return pb.Charge(key=budget, unit=unit, amount=amount)
    estimated = isinstance(charge, _Estimate)
    return pb.Charge(unit=unit, amount=amount, caps_only=True, estimated=estimated)


def _messages(charges: Iterable[Charge]) -> list[Message]:
    charges = [charges] if isinstance(charges, Charge) else charges
    return list(map(_message, charges))
