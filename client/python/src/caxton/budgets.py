"""Administration of the spending limits that tasks and effects are charged to."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Literal

from caxton._enums import enum_name, enum_number
from caxton._protocol import Message, pb
from caxton._runtime import blocking
from caxton._time import Duration, from_optional_wall, millis
from caxton.errors import NotFound

if TYPE_CHECKING:
    from caxton.client import Client


@dataclass(frozen=True)
class Budget:
    """A limit and its use in the current period."""

    key: str
    unit: str
    limit: int
    spent: int
    reserved: int
    every: str | timedelta | None
    zone: str
    next_reset: datetime | None

    @property
    def remaining(self) -> int:
        """The amount that new work can reserve."""
        return max(0, self.limit - self.spent - self.reserved)


class Budgets:
    """The budgets of a fleet. A budget is named by a key, such as a customer, and a unit."""

    def __init__(self, client: Client) -> None:
        self._client = client

    async def put(
        self,
        key: str,
        unit: str,
        limit: int,
        *,
        every: Literal["day", "week", "month"] | Duration | None = None,
        zone: str = "",
    ) -> Budget:
        """Creates or changes a budget, and keeps the amount spent.

        Spending resets `every` fixed duration, or calendar period in `zone` (by default UTC).
        """
        request = pb.PutBudgetRequest(limit=pb.Charge(key=key, unit=unit, amount=limit), zone=zone)
        if isinstance(every, str):
            request.calendar = enum_number(request, "calendar", every, "every")
        else:
            request.period_millis = millis(every)
        return _budget((await self._client._transport.call("PutBudget", request)).budget)

    async def get(self, key: str, unit: str) -> Budget | None:
        """Finds one budget. This reads the whole list, so use `list` to check many."""
        return next((one for one in await self.list() if (one.key, one.unit) == (key, unit)), None)

    async def list(self) -> list[Budget]:
        """Returns all budgets, sorted by key and unit."""
        request = pb.ListBudgetsRequest(page=pb.Page(size=1000))
        found = await self._client._transport.list_all("ListBudgets", request, "budgets")
        return [_budget(stored) for stored in found]

    async def delete(self, key: str, unit: str) -> bool:
        """Returns whether the budget existed. Fails with IN_USE while an amount is reserved."""
        request = pb.DeleteBudgetRequest(key=key, unit=unit)
        try:
            await self._client._transport.call("DeleteBudget", request)
        except NotFound:
            return False
        return True

    put_sync = blocking(put)
    get_sync = blocking(get)
    list_sync = blocking(list)
    delete_sync = blocking(delete)


def _budget(stored: Message) -> Budget:
    return Budget(
        key=stored.key,
        unit=stored.unit,
        limit=stored.limit,
        spent=stored.spent,
        reserved=stored.reserved,
        every=enum_name(stored, "calendar") or timedelta(milliseconds=stored.period_millis) or None,
        zone=stored.zone,
        next_reset=from_optional_wall(stored.period_end_wall_millis),
    )
