"""Combines what a resumed turn and the later turns of its thread have made of one field."""

import pickle
from collections import Counter
from copy import deepcopy
from itertools import takewhile
from typing import Any, NamedTuple

from langchain_core.messages import BaseMessage
from langgraph.channels import AnyValue, LastValue

from caxton.langgraph._served.channels import is_delta
from caxton.langgraph._served.identity import canonical

ABSENT: Any = object()
_SUMMARY = "_summarization_event"
# Users cannot add a reducer to these.
_LIBRARY_COUNTERS = ("thread_model_call_count", "thread_tool_call_count")


class Sides(NamedTuple):
    # The values when the turn started, and when it stopped.
    before: Any
    base: Any
    # The newest values of the thread and of the turn's branch.
    later: Any
    own: Any


def merge(
    name: str,
    channel: Any,
    sides: Sides,
    updates: list[list[Any]],
    later_writes: list[Any],
    kept: list[str],
) -> Any:
    """`updates` has the writes of each step since `base`. Adds the conflicts to `kept`."""
    _, base, later, own = sides
    if same(own, base):
        return later
    if later is ABSENT or (same(later, base) and not later_writes):
        return own
    if isinstance(channel, LastValue | AnyValue):
        if name in _LIBRARY_COUNTERS and (total := _sum(base, later, own)) is not ABSENT:
            return total
        if same(later, base) and not any(same(each, later) for each in later_writes):
            return own
        if not same(later, own):
            kept.append(name)
        return later
    if isinstance(own, list) and isinstance(later, list) and any(map(_role, own + later)):
        merged = _messages([each if isinstance(each, list) else [] for each in sides])
        # An empty update lets a reducer apply its limit, without processing a message twice.
        limited = _reduce(channel, merged, [[[]]])
        return limited if isinstance(limited, list) and 0 < len(limited) < len(merged) else merged

    def choose(
        name: str, writes: list[Any], base: Any, later: Any, own: Any, reduced: Any, reverse: Any
    ) -> Any:
        if same(own, base):
            return later
        is_restated = same(reverse, later) and any(same(each, later) for each in writes)
        if same(later, base) and not is_restated:
            return own
        # Unlike `max`, a reducer that takes the last write has another result in reverse order.
        if same(reduced, own) and not (same(later, own) or same(reverse, own)):
            kept.append(name)
            return later
        return reduced

    if (reduced := _reduce(channel, later, updates)) is ABSENT:
        kept.append(name)
        return later
    values = base, later, own, reduced, _reduce(channel, own, [[later]])
    if type(reduced) is not dict or not same(_reduce(channel, later, [[{}]]), later):
        return choose(name, later_writes, *values)
    # A subgraph writes all keys back, including those that only a later turn has changed.
    dicts = [each if isinstance(each, dict) else {} for each in values]
    chosen = {
        key: choose(
            f"{name}[{key!r}]",
            [each[key] for each in later_writes if isinstance(each, dict) and key in each],
            *(each.get(key, ABSENT) for each in dicts),
        )
        for key in dicts[1] | reduced
    }
    return {key: value for key, value in chosen.items() if value is not ABSENT}


def _sum(base: Any, later: Any, own: Any) -> Any:
    """Adds the turn's counts to the thread's. Returns ABSENT if these are not counts."""
    if type(later) is type(own) is int:
        return later + own - (base if type(base) is int else 0)
    if type(later) is type(own) is dict:
        sides = base if type(base) is dict else {}, later, own
        totals = {key: _sum(*(each.get(key, 0) for each in sides)) for key in later | own}
        return ABSENT if ABSENT in totals.values() else totals
    return ABSENT


def both_grew(name: str, channel: Any, sides: Sides, updates: list[list[Any]]) -> bool:
    """Whether a field without a reducer counts or collects, so that neither value is right."""
    _, base, later, own = sides
    if not isinstance(channel, LastValue | AnyValue) or name in _LIBRARY_COUNTERS:
        return False
    if {type(own), type(later)} <= {int, float}:
        if type(base) in (int, float):
            return bool(base < min(own, later))
        # Without an earlier value, only its first step shows that it is a counter.
        return later > 0 and next((each for step in updates for each in step if each), 0) == 1
    return isinstance(base, list | str) and all(
        type(each) is type(base) and 0 < len(base) < len(each) and same(each[: len(base)], base)
        for each in (own, later)
    )


def align_summary(merged: dict[str, Any], later: dict[str, Any], own: dict[str, Any]) -> None:
    """The summary of deepagents names the first message after it by position."""
    if event := merged.get(_SUMMARY):
        source = later if event == later.get(_SUMMARY) else own
        covered = {each.id for each in source["messages"][: event["cutoff_index"]]}
        messages = merged["messages"]
        count = len([*takewhile(lambda each: each.id in covered, messages)])
        # A message without an id may be another turn's, and a tool result needs its call.
        while count and (
            not messages[count - 1].id or "tool" in map(_role, messages[count : count + 1])
        ):
            count -= 1
        merged[_SUMMARY] = event | {"cutoff_index": count}


def _reduce(channel: Any, value: Any, updates: list[list[Any]]) -> Any:
    """Returns ABSENT if the reducer rejects the updates for this value."""
    try:
        channel = channel.from_checkpoint(deepcopy(value))
        for step in filter(None, updates):
            channel.update(deepcopy(step))
        return channel.get() if is_delta(channel) else channel.checkpoint()
    except Exception:
        return ABSENT


def _messages(sides: list[list[Any]]) -> list[Any]:
    """Puts the whole turn last, so that each tool result follows its call."""
    has_ids = all(getattr(each, "id", None) for side in sides for each in side)
    before, base, later, own = (
        {each.id: each for each in side} if has_ids else _by_content(side) for side in sides
    )
    keys = [*own]
    start = max((index + 1 for index, key in enumerate(keys) if key in before), default=0)
    while 0 < start < len(keys) and _role(own[keys[start]]) == "tool":
        start -= 1
    gone = base.keys() - keys[:start] | ({*keys[start:]} if has_ids else set())
    if not has_ids:
        turn = [key for key in base if key in gone and key not in before]
        gone = gone - {*turn} | {*_locate(turn, [*later])}

    def newest(key: Any, default: Any) -> Any:
        if key not in base or key not in later:
            return default
        return own.get(key, default) if same(later[key], base[key]) else later[key]

    # A summary precedes the messages that it has left.
    merged = [own[key] for key in keys[:start] if key not in base and key not in later]
    call_is_gone = False
    for key, message in later.items():
        if _role(message) != "tool":
            call_is_gone = key in gone
        if not call_is_gone and key not in gone:
            merged.append(newest(key, message))
    # What a later turn has removed stays removed, unless it belongs with a new tool result.
    is_needed, moved = False, []
    for key in reversed(keys[start:]):
        is_needed = is_needed or key not in base
        if is_needed or key in later:
            moved.append(newest(key, own[key]))
        is_needed = is_needed and _role(own[key]) == "tool"
    return merged + moved[::-1]


def _locate(turn: list[Any], later: list[Any]) -> list[Any]:
    """An earlier merge may have moved the turn behind messages that have the same content."""
    if turn and turn[0] in later:
        for start in range(later.index(turn[0]), len(later)):
            found = later[start : start + len(turn)]
            if [content for content, _ in found] == [content for content, _ in turn]:
                return found
    return turn


def _by_content(messages: list[Any]) -> dict[Any, Any]:
    counts, keyed = Counter[str](), {}
    for each in messages:
        counts[content := canonical(each)] += 1
        keyed[content, counts[content]] = each
    return keyed


def _role(item: Any) -> Any:
    if isinstance(item, dict):
        return item.keys() & {"content", "tool_calls"} and item.get("role")
    return isinstance(item, BaseMessage) and item.type


def same(first: Any, second: Any) -> bool:
    try:
        return bool(first == second)
    except Exception:  # Arrays and tensors compare by element.
        return pickle.dumps(first) == pickle.dumps(second)
