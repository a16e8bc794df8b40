"""Reads the channels in which LangGraph keeps a graph's state and its next nodes."""

from collections.abc import Sequence
from importlib import import_module
from typing import Any

from langgraph.channels import DeltaChannel, EphemeralValue
from langgraph.checkpoint.base import Checkpoint

INTERRUPT, RETURN, ERROR = "__interrupt__", "__return__", "__error__"
HANDLED = "__error_source_node__"
_TRIGGER, JOIN, SENDS = "branch:to:", "join:", "__pregel_tasks"


def target(channel: str, value: Any) -> str:
    if channel == SENDS:
        return str(getattr(value, "node", ""))
    return channel.removeprefix(_TRIGGER) if channel.startswith(_TRIGGER) else ""


async def read_state(declared: Any, saver: Any, saved: Any) -> dict[str, Any]:
    """Returns the declared fields at a checkpoint, without its pending writes."""
    channels, _ = await import_module("langgraph.pregel._checkpoint").achannels_from_checkpoint(
        declared, saved.checkpoint, saver=saver, config=saved.config
    )
    fields = state_writes(list(channels.items()))
    return {name: each.get() for name, each in fields if each.is_available() and name != "__end__"}


def is_delta(channel: Any) -> bool:
    return isinstance(channel, DeltaChannel)


def snapshot(value: Any) -> Any:
    return import_module("langgraph.checkpoint.serde.types")._DeltaSnapshot(value)


def lasting(channels: dict[str, Any]) -> dict[str, Any]:
    """Returns the channels that carry state from one turn to the next."""
    names = {name for name, _ in state_writes([*channels.items()])} - {"__end__"} | {"__previous__"}
    return {n: c for n, c in channels.items() if n in names and not isinstance(c, EphemeralValue)}


def has_next_nodes(checkpoint: Checkpoint) -> bool:
    values = checkpoint["channel_values"]
    return bool(values.get(SENDS)) or any(c.startswith("branch:") for c in values)


def state_writes(writes: Sequence[tuple[str, Any]]) -> list[tuple[str, Any]]:
    """Omits the writes that only steer the graph."""
    values = (RETURN, "__root__", "__end__")
    return [w for w in writes if w[0] in values or not w[0].startswith(("__", "branch:", "join:"))]
