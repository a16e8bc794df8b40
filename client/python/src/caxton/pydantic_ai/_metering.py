"""Charges a model's usage to budgets and spending caps."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pydantic_ai import ModelResponse, RunContext

from caxton._engine.effect_call import EffectCall
from caxton._log import log
from caxton.charge import Charge, _estimates
from caxton.run.run import Run

Charges = Sequence[Charge] | Callable[[RunContext[Any]], Sequence[Charge]]
Units = Mapping[str, Callable[[ModelResponse], int]]

_TOKENS: Units = {
    "tokens": lambda response: response.usage.total_tokens,
    "input_tokens": lambda response: response.usage.input_tokens,
    "output_tokens": lambda response: response.usage.output_tokens,
}


@dataclass(frozen=True)
class Metering:
    charges: Charges
    units: Units

    def reservations(self, context: RunContext[Any]) -> Sequence[Charge]:
        return self.charges(context) if callable(self.charges) else self.charges

    def estimates(self, run: Run, own: Sequence[Charge]) -> Sequence[Charge]:
        return _estimates(run._grant, {*_TOKENS, *self.units}, own)

    def report(self, call: EffectCall, reserved: Sequence[Charge], result: Any) -> None:
        # The result of a streamed request may wrap the response.
        response = result if isinstance(result, ModelResponse) else result.response
        if not response.usage.total_tokens:
            return
        for charge in reserved:
            if measure := self.units.get(charge.unit) or _TOKENS.get(charge.unit):
                try:
                    call.spent(charge.budget, charge.unit, measure(response))
                except Exception:
                    # Failing the call would discard a response that has been paid for.
                    log.exception("cannot compute '%s', so its reservation is charged", charge.unit)
