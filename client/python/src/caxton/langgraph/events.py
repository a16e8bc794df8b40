"""Reads the events that a served graph streams."""

import json
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Any

from caxton._runtime import blocking_iter
from caxton.handle import Handle


@dataclass(frozen=True)
class GraphEvent:
    """`type` is a stream mode, "text" or "reset". `visit` tells parallel runs of a node apart."""

    type: str
    node: str = ""
    visit: str = ""
    data: Any = None


async def follow_events(handle: Handle[Any]) -> AsyncIterator[GraphEvent]:
    """Yields a run's events from its start. After a "reset", those still valid are repeated."""
    rest = ""
    async for output in handle.follow():
        if output.replaces:
            rest = ""
            yield GraphEvent("reset")
        *lines, rest = (rest + output.text).split("\n")
        if not '{"type":'.startswith((lines[0] if lines else rest)[:8]):
            raise ValueError(f"run {handle.id} streams text. Use follow(), or stream=['updates']")
        for line in lines:
            yield GraphEvent(**json.loads(line))


follow_events_sync = blocking_iter(follow_events)
