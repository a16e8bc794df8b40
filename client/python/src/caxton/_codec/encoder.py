"""Writes canonical JSON, so that a repeated submission or approval has the same bytes."""

import json
import math
from collections import deque
from collections.abc import Iterable, Mapping, Set
from decimal import Decimal
from enum import Enum
from json.encoder import encode_basestring as quote
from typing import Any

from caxton._codec.text import FORMATS
from caxton._codec.types import (
    UNION,
    Mismatch,
    at,
    fields,
    item_types,
    pydantic_adapter,
    split,
    variants,
)

_DEPTH_MAX = 200


def write(value: Any, hint: Any, depth: int, sort: bool = True) -> str:
    if isinstance(value, str):
        return quote(value)
    if value is None:
        return "null"
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int):
        return int.__repr__(value)
    if isinstance(value, float):
        return float.__repr__(value) if math.isfinite(value) else quote(json.dumps(value))
    if isinstance(value, Decimal):
        return str(value) if value.is_finite() else quote(str(value))
    if isinstance(value, Enum):
        return write(value.value, Any, depth)
    if depth >= _DEPTH_MAX:
        raise Mismatch(f"the value is circular or nested deeper than {_DEPTH_MAX} levels")
    return _composite(value, hint, depth + 1, sort)


def _composite(value: Any, hint: Any, depth: int, sort: bool) -> str:
    actual: Any = type(value)
    if adapter := pydantic_adapter(actual):
        return str(adapter.dump_json(value, by_alias=True, round_trip=True).decode())
    cls, args = split(hint)
    members = []
    if cls is UNION:
        if actual.__name__ in variants(args):
            members.append(("type", quote(actual.__name__)))
        cls, args = next((m for m in map(split, args) if _is_instance(value, m[0])), (Any, ()))
    if (layout := fields(actual, args)) is not None:
        for name, (kind, _) in layout.items():
            members.append((name, at(name, write, getattr(value, name), kind, depth, sort)))
        return _object(members)
    if isinstance(value, Mapping):
        layout = fields(cls, args) or {}
        for key, item in value.items():
            name = key if isinstance(key, str) else _key(write(key, Any, depth))
            kind = layout[name][0] if name in layout else args[1] if len(args) == 2 else Any
            members.append((name, at(name, write, item, kind, depth, sort)))
        return _object(sorted(members) if sort else members)
    if isinstance(value, list | tuple | Set | deque):
        kinds = item_types(cls, args, len(value))
        items = [at(i, write, item, kinds[i], depth, sort) for i, item in enumerate(value)]
        return "[" + ",".join(sorted(items) if isinstance(value, Set) else items) + "]"
    for kind, (to_text, _) in FORMATS.items():
        if isinstance(value, kind):
            return quote(to_text(value))
    raise Mismatch(f"{actual.__name__} is not a JSON value, a dataclass or a Pydantic model")


def _is_instance(value: Any, cls: Any) -> bool:
    if hasattr(cls, "__required_keys__"):
        cls = dict
    return cls is not Any and isinstance(cls, type) and isinstance(value, cls)


def _key(text: str) -> str:
    return str(json.loads(text)) if text.startswith('"') else text


def _object(members: Iterable[tuple[str, str]]) -> str:
    return "{" + ",".join([f"{quote(name)}:{text}" for name, text in members]) + "}"
