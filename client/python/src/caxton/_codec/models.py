"""Reads and writes Pydantic models. Pydantic is never imported here."""

import functools
import json
import sys
from collections import deque
from collections.abc import Set
from decimal import Decimal
from typing import Any

from caxton._codec.comparison import SECRET_ADVICE
from caxton._codec.records import (
    MISSING,
    class_of,
    field_types,
    is_model,
    is_record,
    is_response,
    is_secret,
    json_name,
    walk,
)
from caxton._codec.syntax import HIDDEN, UNSET, Marked, parse
from caxton._codec.types import Mismatch


def validate(tree: Any, adapter: Any) -> Any:
    rounded, exact = set(), set[int]()

    def number(value: Decimal) -> float | str:
        if Decimal(repr(float(value))) != value:
            rounded.add(id(value))
        return str(value) if id(value) in exact else float(value)

    try:
        value = adapter.validate_json(json.dumps(tree, default=number), by_name=True)
        # Pydantic parses a number as a float, so a Decimal must receive its digits as a string.
        if rounded:
            exact = rounded & {id(p) for v, p, _ in walk(value, tree) if isinstance(v, Decimal)}
        if exact:
            value = adapter.validate_json(json.dumps(tree, default=number), by_name=True)
    except ValueError as error:
        raise _mismatch(error) from None
    if type(tree) is not dict:
        for model, part, _ in walk(value, tree):
            if is_model(cls := class_of(model)) and isinstance(part, Marked) and part.marks:
                unset = {n for n in field_types(cls) if json_name(cls, n, part) in part.marks}
                model.model_fields_set.difference_update(unset)
    return value


def revalidate(model: Any, adapter: Any) -> None:
    """Checks a model that was assembled without validation."""
    try:
        adapter.validate_python(_arguments(model), strict=False, by_name=True, by_alias=False)
    except Exception as error:
        # A validator may accept only the form that the matching serializer writes.
        text = adapter.dump_json(model, by_alias=True, round_trip=True, warnings=False)
        read = validate(parse(text.decode()), adapter)
        failed = {str(n) for each in getattr(error, "errors", list)() for n in each["loc"][:1]}
        if any(getattr(read, name, None) != getattr(model, name, None) for name in failed):
            raise _mismatch(error) from None


def _arguments(value: Any) -> Any:
    cls = class_of(value)
    if getattr(cls, "__pydantic_root_model__", False):
        return _arguments(value.root)
    if is_record(cls) and not is_response(cls):
        return {name: _arguments(getattr(value, name)) for name in field_types(cls)}
    if isinstance(value, dict):
        return {key: _arguments(item) for key, item in value.items()}
    return list(map(_arguments, value)) if isinstance(value, list | tuple | Set | deque) else value


def _mismatch(error: Any) -> Mismatch:
    first = error.errors()[0]
    mismatch = Mismatch(first["msg"])
    mismatch.path = "".join(f"[{p}]" if isinstance(p, int) else f".{p}" for p in first["loc"])
    return mismatch


def dump_field(cls: Any, name: str, value: Any) -> Any:
    """Returns MISSING for a secret, and for a value that Pydantic cannot write."""
    try:
        tree = _field_adapter(cls, name).dump_python(value, mode="json", round_trip=True)
        reject_masked(value, tree)
    except Exception:
        return MISSING
    return tree


def validate_field(cls: Any, name: str, tree: Any) -> Any:
    return validate(tree, _field_adapter(cls, name))


@functools.lru_cache(maxsize=1024)
def _field_adapter(cls: Any, name: str) -> Any:
    field = getattr(cls, "__pydantic_fields__", {}).get(name)
    hint = field.rebuild_annotation() if field else field_types(cls)[name]
    return sys.modules["pydantic"].TypeAdapter(hint)


def mark_unset(value: Any, tree: Any) -> bool:
    """Returns whether any field is unset."""
    found = False
    for model, part, _ in walk(value, tree):
        if is_model(cls := class_of(model)) and isinstance(part, Marked):
            for name in field_types(cls).keys() - model.model_fields_set:
                part.marks[json_name(cls, name, part)] = HIDDEN if is_response(cls) else UNSET
                found = True
    return found


def reject_masked(value: Any, tree: Any) -> None:
    for item, part, path in walk(value, tree):
        if is_secret(class_of(item)) and part in (str(item), "*" * 10) and part:
            if part == item.get_secret_value():
                continue
            mismatch = Mismatch(SECRET_ADVICE)
            mismatch.path = path
            raise mismatch


def assemble(cls: Any, values: dict[str, Any], extra: dict[str, Any], given: set[str]) -> Any:
    """Creates a model the way that unpickling does."""
    if not cls.__pydantic_complete__:
        cls.model_rebuild(raise_errors=False)
    private = {name: values.pop(name) for name in cls.__private_attributes__ if name in values}
    kept = {k: v for k, v in values.items() if k in field_types(cls) or k.startswith("_")}
    model = object.__new__(cls)
    model.__setstate__(
        {
            "__dict__": kept,
            "__pydantic_fields_set__": given if is_response(cls) else given | extra.keys(),
            "__pydantic_extra__": extra if cls.model_config.get("extra") == "allow" else None,
            "__pydantic_private__": private if cls.__private_attributes__ else None,
        }
    )
    return model
