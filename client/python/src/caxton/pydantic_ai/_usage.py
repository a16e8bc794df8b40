"""Records what a tool adds to `ctx.usage`, because a replay skips the tool and its sub-agents.

Pydantic AI enforces limits across parallel tools only if they share one usage object. That object
therefore gets a subclass while tools run, which attributes each change to the tool that made it.
"""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from decimal import Decimal
from functools import cache
from typing import Any

from pydantic_ai import RunUsage
from pydantic_ai.durable_exec import JSON_CODEC

_FIELD = "caxton_usage"
_enclosing: ContextVar[tuple[ToolUsage, ...]] = ContextVar("caxton_tool_usage", default=())
_watchers: Counter[int] = Counter()
_lock = threading.Lock()


class ToolUsage:
    def __init__(self, shared: RunUsage) -> None:
        self.shared, self.own = shared, RunUsage()

    @contextmanager
    def counting(self) -> Iterator[None]:
        # Another try replays the calls of its sub-agents, which counts them again.
        self._change_to(RunUsage())
        shared, token = self.shared, _enclosing.set((*_enclosing.get(), self))
        with _lock:
            if not hasattr(shared, "_unwatched"):
                shared.__class__ = _watched(type(shared))  # type: ignore[arg-type]
            _watchers[id(shared)] += 1
        try:
            yield
        finally:
            with _lock:
                _watchers[id(shared)] -= 1
                if not _watchers[id(shared)]:
                    del _watchers[id(shared)]
                    shared.__class__ = type(shared).__bases__[0]
            _enclosing.reset(token)

    def added_to(self, record: Any) -> Any:
        if self.own == RunUsage():
            return record
        return {**record, _FIELD: JSON_CODEC.dump(RunUsage, self.own)}

    def restore(self, record: Any) -> Any:
        """Counts exactly what was recorded, and returns the rest of the record."""
        if isinstance(record, dict):
            self._change_to(JSON_CODEC.load(RunUsage, record.pop(_FIELD, {})))
        return record

    def _change_to(self, usage: RunUsage) -> None:
        if usage != self.own:
            change = usage - self.own
            if self.own.cost and usage.cost is None:
                change.cost = -self.own.cost
            self.shared.incr(change)
            self.own = usage


def _tallies(usage: RunUsage) -> list[RunUsage]:
    return [tool.own for tool in _enclosing.get() if tool.shared is usage]


@cache
def _watched(base: Any) -> Any:
    def set_field(self: RunUsage, name: str, value: Any) -> None:
        for own in _tallies(self) if isinstance(value, int | float | Decimal) else ():
            setattr(own, name, (getattr(own, name, 0) or 0) + value - (getattr(self, name, 0) or 0))
        base.__setattr__(self, name, value)

    def incr(self: RunUsage, incr_usage: RunUsage) -> None:
        base.incr(self, incr_usage)
        for own in _tallies(self):
            own.incr(RunUsage(details=incr_usage.details))

    members = {"__setattr__": set_field, "incr": incr, "_unwatched": base}
    return type(base.__name__, (base,), members)
