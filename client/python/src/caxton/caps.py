"""Spending limits that a run shares with its descendants."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Any

from caxton._protocol import Message, pb
from caxton._time import Duration
from caxton.run.questions import Question, new_question

_LIMIT_MAX = 10**15


@dataclass(frozen=True)
class Cap:
    """Limits what a run and its descendants spend in one unit, such as `Cap("tokens", 50_000)`.

    A call that does not fit fails its run. With `ask` or `approvers`, it waits instead until a
    person allows more, or until `timeout`.
    """

    unit: str
    limit: int
    _: KW_ONLY
    ask: str | None = None
    approvers: Sequence[str] | None = None
    timeout: Duration | None = None
    notice_queue: str | None = None

    def __post_init__(self) -> None:
        _check_limit(self.limit)
        if not isinstance(self.ask, str | None):
            raise TypeError(f"ask is {self.ask!r}, but must name a person or team")
        if self._message().HasField("ask") and self.ask is None and self.approvers is None:
            raise TypeError("a cap's timeout and notice_queue need ask or approvers")

    def _message(self) -> Message:
        terms = {
            "to": self.ask,
            "approvers": self.approvers,
            "timeout": self.timeout,
            "notice_queue": self.notice_queue,
        }
        given: Any = {name: value for name, value in terms.items() if value is not None}
        ask = new_question("", (), given) if given else None
        return pb.SpendingCap(unit=self.unit, amount=self.limit, ask=ask)


@dataclass(frozen=True)
class CapUsage:
    """The totals of all runs that share the cap of run `run_id`, and its open request for more."""

    unit: str
    limit: int
    spent: int
    reserved: int
    run_id: str
    question: Question | None


def _check_limit(limit: int) -> None:
    if type(limit) is not int or not 1 <= limit <= _LIMIT_MAX:
        raise ValueError(f"limit is {limit!r}, but must be an integer from 1 to {_LIMIT_MAX}")


def _merged(given: Sequence[Cap], earlier: Sequence[Cap] = ()) -> list[Cap]:
    """A cap replaces only the earlier one of its unit, as it does a declared one in the cluster."""
    if not isinstance(given, Sequence) or not all(isinstance(each, Cap) for each in given):
        raise TypeError(f"caps is {given!r}, but must be a list such as [Cap('tokens', 50_000)]")
    units = {each.unit for each in given}
    return [*(each for each in earlier if each.unit not in units), *given]
