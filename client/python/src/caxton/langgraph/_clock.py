"""Keeps checkpoint ids in order when a thread moves to a machine with a slower clock."""

from __future__ import annotations

import re

from langgraph.checkpoint.base import id as ids

_UUID6 = re.compile(r"([0-9a-f]{8})-([0-9a-f]{4})-6([0-9a-f]{3})-[0-9a-f-]{17}")


def observe(checkpoint_id: str) -> None:
    """Makes this process's later ids sort after the given one, like a Lamport clock.

    LangGraph lets no saver choose ids, but its generator never goes below its last timestamp. If a
    version of LangGraph drops that variable, `check_order` still prevents the loss of a turn.
    """
    if (time := _time(checkpoint_id)) > (getattr(ids, "_last_v6_timestamp", None) or 0):
        vars(ids)["_last_v6_timestamp"] = time


def check_order(parent: str | None, child: str) -> None:
    if parent and 0 < _time(child) < _time(parent):
        raise ValueError(
            f"checkpoint {child} sorts before its parent {parent}, so the thread would lose it. "
            "Synchronize the clocks of the machines that use this thread"
        )


def _time(checkpoint_id: str) -> int:
    match = _UUID6.fullmatch(checkpoint_id)
    return int("".join(match.groups()), 16) if match else 0
