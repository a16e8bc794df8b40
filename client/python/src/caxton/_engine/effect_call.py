"""What the code of an effect knows about its try."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Any

from caxton._engine.scope import Scope, current_scope
from caxton._engine.timed_tools import timed_tools
from caxton._log import log
from caxton._protocol import Message, pb
from caxton.charge import Charge, _Estimate, _message


@dataclass
class EffectCall:
    """One try of an effect. `idempotency_key` is the same in every try; `number` starts at 1."""

    idempotency_key: str
    number: int
    _reserved: Sequence[Charge] = field(default=(), repr=False)
    _spent: dict[tuple[str, str], Message] = field(default_factory=dict, repr=False)
    # A model has begun to respond, so the try is billed even if it fails.
    _streamed: bool = field(default=False, repr=False)

    def spent(self, budget: str, unit: str, amount: int) -> None:
        """Reports an amount that was used. The sum of the reports replaces the reservation."""
        amount += self._spent.get((budget, unit), pb.Charge()).amount
        self._spent[budget, unit] = _message(Charge(budget, unit, amount))
        # Raising would lose the result of a call that has been paid for.
        if all((each.budget, each.unit) != (budget, unit) for each in self._reserved):
            log.warning(
                "an effect reserved no '%s' of budget '%s', so none are charged", unit, budget
            )

    def _check_reports(self) -> None:
        if any(
            isinstance(each, _Estimate) and each[:2] not in self._spent for each in self._reserved
        ):
            _warn_of_missing_usage()


class WatchedCall(EffectCall):
    """Notes whether a tool has read its idempotency key."""

    def __getattribute__(self, name: str) -> Any:
        if name == "idempotency_key":
            vars(self)["_read_key"] = True
            note_key(current_scope.get())
        return super().__getattribute__(name)


def note_key(scope: Scope | None, is_new: bool = True) -> None:
    """A key that is sent inside a tool is defeated too if a model calls that tool again."""
    for tool in timed_tools() if is_new else ():
        tool.note_action()
    while scope and scope.owner:
        if scope.owner.call:
            vars(scope.owner.call)["_read_key"] = True
        scope = scope.owner.scope


@cache
def _warn_of_missing_usage() -> None:
    log.warning(
        "a model reported no usage, so a spending cap counts only its estimate. "
        "Make the model report usage, or give its calls a charge of your own"
    )
