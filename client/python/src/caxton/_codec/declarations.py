"""What a type tells about all of its values."""

import functools
from collections import abc
from decimal import Decimal
from enum import Enum
from inspect import getattr_static, ismemberdescriptor
from typing import Any, Literal

from caxton._codec.comparison import SECRET_ADVICE
from caxton._codec.decoder import COLLECTIONS
from caxton._codec.records import MISSING, default_of, field_types, is_record, is_secret
from caxton._codec.text import FORMATS
from caxton._codec.types import SCALARS, UNION, Mismatch, at, cache_by_hint, pydantic_adapter, split


@cache_by_hint
def is_plain(hint: Any) -> bool:
    """Whether the type has only JSON's own values, which need no check."""
    pending, seen = [hint], []
    while pending:
        if (each := split(pending.pop())) in seen:
            continue
        seen.append(each)
        cls, args = each
        if cls not in (Any, UNION, list, dict, *SCALARS):
            return False
        # As a key, 1 has the same JSON as "1". In a union, NaN has the same JSON as "NaN".
        if cls is dict and args and split(args[0])[0] is UNION:
            return False
        if cls is UNION and float in args and str in args:
            return False
        pending += args
    return True


def is_plain_record(value: Any, hint: Any) -> bool:
    """Whether the value has only plain fields and dataclasses of exactly the declared classes."""
    cls, args = split(hint)
    if value.__class__ != cls:
        return False
    if cls is list and args:
        return all(is_plain_record(item, args[0]) for item in value)
    if args or (nested := _nested_fields(cls)) is None:
        return False
    return len(getattr(value, "__dict__", ())) <= len(field_types(cls)) and all(
        is_plain_record(getattr(value, name), kind) for name, kind in nested.items()
    )


@functools.lru_cache(maxsize=1024)
def _nested_fields(cls: Any) -> dict[str, Any] | None:
    """Returns the fields that are not plain, or None unless the class only stores its fields."""
    if not hasattr(cls, "__dataclass_fields__") or pydantic_adapter(cls) or runs_code(cls):
        return None
    types = field_types(cls)
    setters = [getattr_static(cls, name, None) for name in types]
    if any(hasattr(each, "__set__") and not ismemberdescriptor(each) for each in setters):
        return None
    if cls.__setattr__ is not object.__setattr__ and not cls.__dataclass_params__.frozen:
        return None
    return {name: kind for name, kind in types.items() if not is_plain(kind)}


@functools.lru_cache(maxsize=1024)
def runs_code(cls: Any) -> bool:
    if adapter := pydantic_adapter(cls):
        return _schema_runs_code(dict(adapter.core_schema))
    code = getattr(cls.__init__, "__code__", None)
    return hasattr(cls, "__post_init__") or bool(code and not code.co_filename.startswith("<"))


def _schema_runs_code(schema: Any) -> bool:
    if not isinstance(schema, dict):
        return isinstance(schema, list | tuple) and any(map(_schema_runs_code, schema))
    return (
        callable(schema.get("function"))
        or any(schema.get(key) for key in ("post_init", "custom_init", "now_op"))
        or any(_schema_runs_code(part) for key, part in schema.items() if key != "serialization")
    )


@cache_by_hint
def obstacle(hint: Any) -> Mismatch | None:
    """Explains why no value of the type can be stored, if that is so."""
    try:
        _check(hint, (), False)
    except Mismatch as error:
        return error
    except NameError:
        # The module may define the missing class later.
        pass
    return None


def _check(hint: Any, owners: tuple[Any, ...], in_model: bool) -> None:
    cls, args = split(hint)
    if cls in (Any, UNION, Literal, *owners) or not issubclass(type(cls), type):
        return
    if is_secret(cls):
        raise Mismatch(SECRET_ADVICE)
    if is_record(cls):
        custom = getattr(cls, "__pydantic_decorators__", None)
        if custom and (custom.field_serializers or custom.model_serializers):
            return
        if getattr(cls, "model_config", {}).get("json_encoders"):
            return
        for name, kind in field_types(cls, args).items():
            field = getattr(cls, "__pydantic_fields__", {}).get(name)
            if all(d is MISSING for d in default_of(cls, name)) and not (field and field.metadata):
                at(name, _check, kind, (*owners, cls), in_model or bool(custom))
    elif in_model:
        return
    elif cls in COLLECTIONS or issubclass(cls, abc.Mapping):
        for arg in args:
            _check(arg, (*owners, cls), False)
    elif not (
        cls in (*SCALARS, Decimal, *FORMATS) or issubclass(cls, Enum) or pydantic_adapter(cls)
    ):
        raise Mismatch(
            f"{cls.__name__} is not a JSON value, a dataclass or a Pydantic model."
            " Declare and return only the data that you need from it"
        )
