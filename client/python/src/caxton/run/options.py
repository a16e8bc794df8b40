"""The options of steps and effects."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypedDict

from caxton._engine.effect_call import EffectCall
from caxton._engine.tries import Tries
from caxton._time import Duration
from caxton.charge import Charge


class StepOptions(TypedDict, total=False):
    returns: Any
    tries: int
    backoff: Duration
    timeout: Duration | None
    retry_if: Callable[[Exception], bool] | None


class EffectOptions(StepOptions, total=False):
    charges: Sequence[Charge]
    look_up: Callable[[EffectCall], Any] | None
    hold_for: str | None
    says: bool


def tries_for(
    function: Callable[..., Any], args: tuple[Any, ...], options: Mapping[str, Any], known: type
) -> Tries:
    if unknown := options.keys() - known.__annotations__.keys():
        raise TypeError(
            f"unknown option '{min(unknown)}'; use {', '.join(known.__annotations__)}. To pass it "
            f"to the function, write functools.partial(function, {min(unknown)}=...)"
        )
    get = options.get
    backoff = 0.5 if known is StepOptions or get("retry_if") else 0
    return Tries(
        function, args, get("tries"), get("backoff", backoff), get("timeout"), get("retry_if")
    )
