"""Checks parsed JSON against a type and builds the value."""

import contextlib
import json
from collections import abc, defaultdict, deque
from decimal import Decimal
from enum import Enum
from typing import Any, Literal

from caxton._codec.encoder import write
from caxton._codec.text import FORMATS
from caxton._codec.types import (
    NONE,
    UNION,
    Mismatch,
    at,
    fields,
    item_types,
    pydantic_adapter,
    split,
    variants,
)

_COLLECTIONS: dict[Any, Any] = {
    **{cls: cls for cls in (list, tuple, set, frozenset, deque)},
    **dict.fromkeys((abc.Sequence, abc.MutableSequence, abc.Collection, abc.Iterable), list),
    **dict.fromkeys((abc.Set, abc.MutableSet), set),
}


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members = dict(pairs)
    if len(members) < len(pairs):
        raise ValueError("an object has a duplicate field")
    return members


_PARSER = json.JSONDecoder(parse_float=Decimal, object_pairs_hook=_unique)


def parse(text: str) -> Any:
    try:
        return _PARSER.decode(text)
    except ValueError as error:
        raise Mismatch(f"malformed JSON {text[:40]!r}: {error}") from None


def convert(value: Any, hint: Any, strict: bool) -> Any:
    found = type(value)
    if (hint is found or hint is Any) and found in (str, int, bool, NONE):
        return value
    cls, args = split(hint)
    if cls is Any:
        cls = float if found is Decimal else found
    if cls is UNION:
        return _union(value, args, strict)
    if cls is Literal:
        return _choice(value, args)
    if adapter := pydantic_adapter(cls):
        return _model(value, adapter)
    if (layout := fields(cls, args)) is not None:
        if found is dict:
            return _record(value, cls, layout, strict)
    elif cls in _COLLECTIONS:
        if found is list:
            kinds = item_types(cls, args, len(value))
            return _COLLECTIONS[cls](
                [at(i, convert, item, kinds[i], strict) for i, item in enumerate(value)]
            )
    elif not isinstance(cls, type):
        raise Mismatch(f"{hint!r} is not a supported type")
    elif issubclass(cls, abc.Mapping):
        if found is dict:
            return _mapping(value, cls, args, strict)
    elif issubclass(cls, Enum):
        return _choice(value, tuple(cls))
    else:
        with contextlib.suppress(ValueError, ArithmeticError):
            return _scalar(value, cls)
    raise _expected(cls.__name__, value)


def _scalar(value: Any, cls: Any) -> Any:
    found = type(value)
    if cls is found:
        return value
    if cls in FORMATS and found is str:
        return FORMATS[cls][1](value)
    if cls is float and (found in (int, Decimal) or value in ("NaN", "Infinity", "-Infinity")):
        return float(value)
    if cls is Decimal and found in (int, str):
        return Decimal(value)
    if cls is int and found is Decimal and value % 1 == 0:
        return int(value)
    raise ValueError


def _expected(what: str, value: Any) -> Mismatch:
    return Mismatch(f"expected {what}, but found {write(value, Any, 0)[:80]}")


def _choice(value: Any, choices: tuple[Any, ...]) -> Any:
    texts = {write(choice, Any, 0): choice for choice in choices}
    if (text := write(value, Any, 0)) not in texts:
        raise _expected(f"one of [{', '.join(texts)}]", value)
    return texts[text]


def _union(value: Any, members: tuple[Any, ...], strict: bool) -> Any:
    exact = float if type(value) is Decimal else type(value)
    if exact is dict and (tagged := variants(members)) and str(value.get("type")) in tagged:
        rest = {name: item for name, item in value.items() if name != "type"}
        return convert(rest, tagged[value["type"]], strict)
    if exact in members:
        return convert(value, exact, strict)
    candidates = [member for member in members if member is not NONE]
    if len(candidates) == 1:
        return convert(value, candidates[0], strict)
    if all(pydantic_adapter(split(member)[0]) for member in candidates):
        return _model(value, pydantic_adapter(*candidates))
    # A member that knows every field is a better match than one that ignores some.
    for exacting in (True,) if strict else (True, False):
        for member in candidates:
            with contextlib.suppress(Mismatch):
                return convert(value, member, exacting)
    raise _expected(" or ".join(getattr(m, "__name__", str(m)) for m in candidates), value)


def _model(value: Any, adapter: Any) -> Any:
    try:
        return adapter.validate_json(json.dumps(value, default=float), by_name=True)
    except ValueError as error:
        first = error.errors()[0]  # type: ignore[attr-defined]
        mismatch = Mismatch(first["msg"])
        mismatch.path = "".join(f"[{p}]" if isinstance(p, int) else f".{p}" for p in first["loc"])
        raise mismatch from None


def _mapping(value: dict[str, Any], cls: Any, args: tuple[Any, ...], strict: bool) -> Any:
    keys, values = (*args, Any, Any)[:2]
    items = {
        at(name, _key, name, keys): at(name, convert, item, values, strict)
        for name, item in value.items()
    }
    if cls is defaultdict:
        return defaultdict(split(values)[0] if args else None, items)
    return cls(items) if cls is not dict and issubclass(cls, dict) else items


def _key(name: str, hint: Any) -> Any:
    try:
        return convert(name, hint, False)
    except Mismatch:
        return convert(parse(name), hint, False)


def _record(
    value: dict[str, Any], cls: Any, layout: dict[str, tuple[Any, bool]], strict: bool
) -> Any:
    def reject(problem: str) -> None:
        raise Mismatch(f"{problem}; {cls.__name__} has the fields [{', '.join(layout)}]")

    if strict and (unknown := value.keys() - layout.keys()):
        at(min(unknown), reject, "unknown field")
    given = {}
    for name, (hint, required) in layout.items():
        if name in value:
            given[name] = at(name, convert, value[name], hint, strict)
        elif required:
            kind, members = split(hint)
            if kind is not UNION or NONE not in members:
                at(name, reject, "missing field")
            given[name] = None
    declared = getattr(cls, "__dataclass_fields__", {})
    late = {name: given.pop(name) for name, f in declared.items() if not f.init and name in given}
    try:
        record = cls(**given)
    except Exception as error:
        raise Mismatch(f"{cls.__name__} rejected the value: {error}") from None
    for name, item in late.items():
        object.__setattr__(record, name, item)
    return record
