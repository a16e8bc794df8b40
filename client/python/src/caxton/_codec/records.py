"""Gives dataclasses, named tuples and Pydantic models one interface."""

import dataclasses
import functools
import inspect
from annotationlib import Format
from collections import abc, deque
from typing import Any

from caxton._codec.types import SCALARS, cache_by_hint, fields

MISSING: Any = dataclasses.MISSING


@functools.lru_cache(maxsize=1024)
def is_model(cls: Any) -> bool:
    return hasattr(cls, "__pydantic_root_model__")


@functools.lru_cache(maxsize=1024)
def is_record(cls: Any) -> bool:
    return is_model(cls) or dataclasses.is_dataclass(cls) or hasattr(cls, "_field_defaults")


def class_of(value: Any) -> Any:
    return origin(type(value))  # type: ignore[arg-type]


@functools.lru_cache(maxsize=1024)
def origin(cls: Any) -> Any:
    """Pydantic creates a subclass for each use of a generic model, but treats them as equal."""
    return getattr(cls, "__pydantic_generic_metadata__", {}).get("origin") or cls


def is_response(cls: Any) -> bool:
    """These clients do not validate responses, and put the user's models in untyped fields."""
    return str(cls.__module__).startswith(("openai.", "anthropic."))


@functools.lru_cache(maxsize=1024)
def is_built_from_fields(cls: Any) -> bool:
    """A dataclass's constructor may take other arguments, such as an `InitVar`."""
    if not hasattr(cls, "__dataclass_fields__"):
        return True
    names = [field.name for field in dataclasses.fields(cls) if field.init]
    try:
        inspect.signature(cls, annotation_format=Format.STRING).bind(**dict.fromkeys(names))
    except TypeError:
        return False
    return True


@functools.lru_cache(maxsize=1024)
def is_secret(cls: Any) -> bool:
    return hasattr(cls, "get_secret_value")


@cache_by_hint
def field_types(cls: Any, args: tuple[Any, ...] = ()) -> dict[str, Any]:
    if hasattr(cls, "__pydantic_fields__"):
        if is_model(cls) and not getattr(cls, "__pydantic_fields_complete__", True):
            cls.model_rebuild(raise_errors=False)
        return {name: field.annotation for name, field in cls.__pydantic_fields__.items()}
    return {name: hint for name, (hint, _) in (fields(cls, args) or {}).items()}


@functools.lru_cache(maxsize=1024)
def pydantic_fields(cls: Any) -> dict[str, Any]:
    return getattr(cls, "__pydantic_fields__", {}) if field_types(cls) else {}


def attributes(record: Any) -> dict[str, Any]:
    """Returns the fields and all other instance attributes, except caches."""
    cls = class_of(record)
    declared = field_types(cls)
    found = {} if is_model(cls) else {name: getattr(record, name, MISSING) for name in declared}
    for name, item in getattr(record, "__dict__", {}).items():
        if name in declared or not (
            name.startswith("__") or isinstance(getattr(cls, name, None), functools.cached_property)
        ):
            found[name] = item
    return found | (record.__pydantic_private__ or {}) if is_model(cls) else found


def default_of(cls: Any, name: str) -> tuple[Any, Any]:
    """Returns a field's default value and default factory, either of which may be MISSING."""
    if field := pydantic_fields(cls).get(name):
        if field.default_factory:
            return MISSING, field.default_factory
        return MISSING if field.is_required() else field.default, MISSING
    if field := getattr(cls, "__dataclass_fields__", {}).get(name):
        return field.default, field.default_factory
    return getattr(cls, "_field_defaults", {}).get(name, MISSING), MISSING


def json_name(cls: Any, name: str, tree: dict[str, Any]) -> str:
    field = pydantic_fields(cls).get(name)
    if field and (field.serialization_alias or field.validation_alias):
        for alias in (field.serialization_alias, field.validation_alias):
            for choice in getattr(alias, "choices", (alias,)):
                if isinstance(choice, str) and choice in tree:
                    return choice
    return name


def json_of(cls: Any, name: str, tree: Any) -> Any:
    """Returns the part of a record's JSON that holds a field, or MISSING."""
    if name == "root" and getattr(cls, "__pydantic_root_model__", False):
        return tree
    if isinstance(tree, list) and len(getattr(cls, "_fields", ())) == len(tree) > 0:
        return tree[cls._fields.index(name)]
    return tree.get(json_name(cls, name, tree), MISSING) if isinstance(tree, dict) else MISSING


def walk(value: Any, tree: Any, path: str = "") -> abc.Iterator[tuple[Any, Any, str]]:
    """Yields each part of a value, outermost first, with its JSON or MISSING, and its path."""
    if type(value) in SCALARS:
        return
    yield value, tree, path
    if is_record(cls := class_of(value)):
        extra = getattr(value, "__pydantic_extra__", None) or {}
        for name, item in (attributes(value) | extra).items():
            # A field without JSON may refer back to its parent.
            if type(item) not in SCALARS and (part := json_of(cls, name, tree)) is not MISSING:
                yield from walk(item, part, f"{path}.{name}")
    elif isinstance(value, abc.Mapping) and isinstance(tree, dict):
        for (key, item), part in zip(value.items(), tree.values(), strict=False):
            yield from walk(item, tree.get(key, part), f"{path}.{key}")
    elif isinstance(value, list | tuple | deque | abc.Set) and isinstance(tree, list):
        for index, (item, part) in enumerate(zip(value, tree, strict=False)):
            unordered = isinstance(value, abc.Set) and isinstance(part, dict)
            yield from walk(item, MISSING if unordered else part, f"{path}[{index}]")
