"""The conditions of a store's `search` and `list_namespaces`."""

from __future__ import annotations

import operator
from collections.abc import Mapping
from typing import Any

from langgraph.store.base import MatchCondition

_EQUALITY = {"$eq": operator.eq, "$ne": operator.ne}
_ORDER = {"$gt": operator.gt, "$gte": operator.ge, "$lt": operator.lt, "$lte": operator.le}


def has_fields(value: Mapping[str, Any], fields: Mapping[str, Any]) -> bool:
    return all(_matches(value.get(name), wanted) for name, wanted in fields.items())


def has_labels(namespace: tuple[str, ...], condition: MatchCondition) -> bool:
    if condition.match_type not in ("prefix", "suffix"):
        raise ValueError(f"match_type is {condition.match_type!r}, but must be prefix or suffix")
    spare = len(namespace) - len(condition.path)
    start = spare if condition.match_type == "suffix" else 0
    return spare >= 0 and all(
        label in ("*", namespace[at]) for at, label in enumerate(condition.path, start)
    )


def _matches(value: Any, wanted: Any) -> bool:
    match wanted:
        case dict() if any(name.startswith("$") for name in wanted):
            return all(_holds(value, *comparison) for comparison in wanted.items())
        case dict():
            return isinstance(value, dict) and has_fields(value, wanted)
        case list() | tuple() if isinstance(value, list | tuple):
            return len(value) == len(wanted) and all(map(_matches, value, wanted, strict=False))
    return bool(value == wanted)


def _holds(value: Any, name: str, operand: Any) -> bool:
    if name in _EQUALITY:
        return bool(_EQUALITY[name](value, operand))
    if name not in _ORDER:
        raise ValueError(f"{name!r} is not one of the operators {', '.join([*_EQUALITY, *_ORDER])}")
    try:
        return bool(_ORDER[name](float(value), float(operand)))
    except (TypeError, ValueError) as error:
        raise type(error)(f"{name} compares numbers, but got {value!r} and {operand!r}") from None
