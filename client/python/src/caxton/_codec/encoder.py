"""Writes canonical JSON, so that a repeated submission or approval has the same bytes."""

import json
import math
from collections import OrderedDict, deque
from collections.abc import Callable, Iterable, Mapping, Set
from datetime import datetime
from decimal import Decimal
from enum import Enum
from json.encoder import encode_basestring as quote
from typing import Any, NamedTuple

from caxton._codec import models
from caxton._codec.records import is_record
from caxton._codec.syntax import HIDDEN, Sparse, parse, unparse
from caxton._codec.text import FORMATS, write_zoned
from caxton._codec.types import (
    UNION,
    Mismatch,
    at,
    extra_items,
    fields,
    is_inherited,
    is_instance,
    item_types,
    pydantic_adapter,
    split,
    variants,
)

_DEPTH_MAX = 200


class Style(NamedTuple):
    """`annotate` receives each record, its hint and its JSON, and may add a note to the JSON."""

    sort: bool = True
    marks: bool = False
    zones: bool = False
    bare: bool = False
    annotate: Callable[[Any, Any, str], str] | None = None


_CANONICAL = Style()


def write(value: Any, hint: Any, depth: int, style: Style = _CANONICAL) -> str:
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
    actual: Any = type(value)
    if style.annotate and is_record(actual):
        # The record's note holds its zones, so that other languages can parse its times.
        text = _composite(value, hint, depth + 1, style._replace(zones=False))
        return style.annotate(value, hint, text)
    return _composite(value, hint, depth + 1, style)


def _composite(value: Any, hint: Any, depth: int, style: Style) -> str:
    actual: Any = type(value)
    if adapter := pydantic_adapter(actual):
        return _model(value, adapter, depth, style)
    cls, args = split(hint)
    members = []
    if cls is UNION:
        if actual.__name__ in variants(args):
            members.append(("type", quote(actual.__name__)))
        cls, args = next((m for m in map(split, args) if is_instance(value, m[0])), (Any, ()))
    if (layout := fields(actual, args)) is not None:
        for name, (declared, _) in layout.items():
            kind = _written_as(declared, style)
            members.append((name, at(name, write, getattr(value, name), kind, depth, style)))
        return _object(members)
    if isinstance(value, Mapping):
        layout = fields(cls, args) or {}
        other = extra_items(cls, args) or (args[1] if len(args) == 2 else Any)
        hidden = value.hidden if type(value) is Sparse else None
        for key, item in ({**hidden, **value} if hidden else value).items():
            name = key if isinstance(key, str) else _key(key, args, depth, style)
            kind = _written_as(layout[name][0], style) if name in layout else other
            members.append((name, at(name, write, item, kind, depth, style)))
        if style.sort and (cls is not OrderedDict or style.bare):
            members.sort()
        if hidden and style.marks:
            marked = [f"{quote(k)}{'' if k in value else HIDDEN}:{text}" for k, text in members]
            return "{" + ",".join(marked) + "}"
        return _object(members)
    if isinstance(value, list | tuple | Set | deque):
        kinds = item_types(cls, args, len(value))
        items = [at(i, write, item, kinds[i], depth, style) for i, item in enumerate(value)]
        return "[" + ",".join(sorted(items) if isinstance(value, Set) else items) + "]"
    if style.zones and cls is datetime and isinstance(value, datetime):
        return quote(write_zoned(value))
    for kind, (to_text, _) in FORMATS.items():
        if isinstance(value, kind):
            return quote(to_text(value))
    raise Mismatch(f"{actual.__name__} is not a JSON value, a dataclass or a Pydantic model")


def _written_as(hint: Any, style: Style) -> Any:
    """Bare JSON is compared with that of older SDKs, which knew no type for an inherited field."""
    return Any if style.bare and is_inherited(hint) else hint


def _model(value: Any, adapter: Any, depth: int, style: Style) -> str:
    options = {"by_alias": True, "round_trip": True, "warnings": False}
    try:
        text: str = adapter.dump_json(value, **options).decode()
    except ValueError:
        # Pydantic writes neither a lone surrogate nor bytes that are not UTF-8.
        text = write(adapter.dump_python(value, **options), Any, depth, Style(sort=False))
    if style.bare:
        return text
    tree = parse(text, editable=True)
    models.reject_masked(value, tree)
    return unparse(tree) if style.marks and models.mark_unset(value, tree) else text


def _key(key: Any, args: tuple[Any, ...], depth: int, style: Style) -> str:
    zoned = style.zones and args[:1] == (datetime,)
    text = write(key, datetime, depth, style) if zoned else write(key, Any, depth)
    return str(json.loads(text)) if text.startswith('"') else text


def _object(members: Iterable[tuple[str, str]]) -> str:
    return "{" + ",".join([f"{quote(name)}:{text}" for name, text in members]) + "}"
