"""Inspects type annotations."""

import dataclasses
import functools
import inspect
import operator
import sys
import types
import typing
from annotationlib import Format, get_annotations
from collections import abc
from typing import Annotated, Any, TypeVar, get_args, get_origin

NONE = type(None)
UNION = types.UnionType
SCALARS = (str, int, float, bool, NONE)

_INHERITED = object()
_RECORD_MARKS = ("__dataclass_fields__", "__required_keys__", "_field_defaults")
_SPLITS_MAX = 4096
_splits: dict[int, tuple[Any, tuple[Any, tuple[Any, ...]]]] = {}


class Mismatch(Exception):
    """A value does not fit its type. The path grows as the exception propagates."""

    path = ""


def at(place: str | int, function: abc.Callable[..., Any], *args: Any) -> Any:
    try:
        return function(*args)
    except Mismatch as error:
        error.path = (f"[{place}]" if isinstance(place, int) else f".{place}") + error.path
        raise


def hints(function: Any) -> dict[str, Any]:
    while isinstance(function, functools.partial):
        function = function.func
    if not inspect.isroutine(function) and not hasattr(function, "__wrapped__"):
        function = type(function).__call__
    try:
        return typing.get_type_hints(function)
    except NameError as error:
        raise TypeError(
            f"the annotations of {function.__qualname__} cannot be resolved: {error}. "
            "Define or import the type at module level"
        ) from None


def return_type(function: Any) -> Any:
    """Resolves only the return annotation, since parameters may use TYPE_CHECKING imports."""
    while isinstance(function, functools.partial):
        function = function.func
    if isinstance(function, type):
        return function
    try:
        hint = getattr(function, "__annotations__", {}).get("return", Any)
    except NameError:
        hint = get_annotations(function, format=Format.FORWARDREF).get("return", Any)
    if hint is Any or hint is None or type(hint) is type:
        return hint
    holder = types.SimpleNamespace(__annotations__={"return": hint})
    try:
        scope = getattr(inspect.unwrap(function), "__globals__", {})
        hint = typing.get_type_hints(holder, scope)["return"]
    except NameError as error:
        raise TypeError(
            f"the return type {hint!r} cannot be resolved: {error}. Pass returns="
        ) from None
    return get_args(hint)[-1] if get_origin(hint) in (abc.Awaitable, abc.Coroutine) else hint


def split(hint: Any) -> tuple[Any, tuple[Any, ...]]:
    """Returns a hint's class and arguments, looking through aliases and qualifiers."""
    if hint is Any or hint is object or isinstance(hint, TypeVar):
        return Any, ()
    if issubclass(type(hint), type):
        return hint, ()
    # Unions that differ in order are equal, so only identity finds a hint.
    if not (known := _splits.get(id(hint))):
        if len(_splits) >= _SPLITS_MAX:
            _splits.clear()
        known = _splits[id(hint)] = hint, _split(hint)
    return known[1]


def _split(hint: Any) -> tuple[Any, tuple[Any, ...]]:
    origin: Any = get_origin(hint) or hint or NONE
    args = get_args(hint)
    if origin is Annotated or getattr(origin, "_name", "") in (
        "Final",
        "Required",
        "NotRequired",
        "ReadOnly",
    ):
        return split(args[0])
    if hasattr(origin, "__supertype__"):
        return split(origin.__supertype__)
    if type(origin).__name__ == "TypeAliasType":
        return split(_bind(origin.__value__, origin, args))
    return UNION if origin is typing.Union else origin, args


def alternatives(hint: Any) -> list[tuple[Any, tuple[Any, ...]]]:
    """Splits each member of a union, or the hint itself."""
    cls, args = split(hint)
    return [each for arg in args for each in alternatives(arg)] if cls is UNION else [(cls, args)]


def is_instance(value: Any, cls: Any) -> bool:
    if type(value) is cls:
        return True
    if hasattr(cls, "__required_keys__"):
        cls = dict
    return cls is not Any and isinstance(cls, type) and isinstance(value, cls)


def _bind(hint: Any, owner: Any, args: tuple[Any, ...]) -> Any:
    parameters = getattr(owner, "__parameters__", ())
    bound = dict(zip(parameters, args, strict=False))
    for each in parameters:
        if isinstance(each, TypeVar) and each.has_default():
            default = _resolved(functools.partial(getattr, each, "__default__"), owner)
            # A subscription fills in a default without binding the earlier parameters in it.
            if bound.get(each, default) == default:
                bound[each] = _substituted(default, bound)
    return _substituted(hint, bound)


def _substituted(hint: Any, bound: dict[Any, Any]) -> Any:
    if isinstance(hint, TypeVar):
        return bound.get(hint, Any)
    if bound and get_origin(hint) and getattr(hint, "__parameters__", ()):
        return hint[tuple(bound.get(parameter, Any) for parameter in hint.__parameters__)]
    return hint


def cache_by_hint[**P, R](function: abc.Callable[P, R]) -> abc.Callable[P, R]:
    """Skips the cache for a hint that has no hash, as the metadata of Annotated may cause."""
    cached: Any = functools.lru_cache(maxsize=1024)(function)

    def call(*args: P.args, **options: P.kwargs) -> R:
        try:
            return typing.cast(R, cached(*args, **options))
        except TypeError:
            return function(*args, **options)

    return call


@cache_by_hint
def fields(cls: Any, args: tuple[Any, ...]) -> dict[str, tuple[Any, bool]] | None:
    """Returns each field's type and whether it is required, or None if this is not a record."""
    if dataclasses.is_dataclass(cls):
        required = {
            f.name: f.init and f.default is f.default_factory is dataclasses.MISSING
            for f in dataclasses.fields(cls)
        }
    elif hasattr(cls, "__required_keys__"):
        required = {name: name in cls.__required_keys__ for name in cls.__annotations__}
    elif hasattr(cls, "_field_defaults"):
        required = {name: name not in cls._field_defaults for name in cls._fields}
    else:
        return None
    found = typing.get_type_hints(cls, localns={cls.__name__: cls})
    hints = {name: _bind(found.get(name, Any), cls, args) for name in required}
    if generic := [name for name in required if _has_parameters(found.get(name))]:
        hints |= _inherited(cls, args, {name: hints[name] for name in generic})
    return {name: (hints[name], required[name]) for name in required}


def _has_parameters(hint: Any) -> bool:
    return isinstance(hint, TypeVar) or bool(
        get_origin(hint) and getattr(hint, "__parameters__", ())
    )


def _inherited(cls: Any, args: tuple[Any, ...], hints: dict[str, Any]) -> dict[str, Any]:
    """Returns the hints that the arguments of a base change, as in `class Price(Box[Decimal])`."""
    # A TypedDict's annotations include those of its bases.
    own = {} if hasattr(cls, "__required_keys__") else get_annotations(cls, format=Format.STRING)
    found: dict[str, Any] = {}
    for base in record_bases(cls, args):
        found = {name: hint for name, (hint, _) in (fields(*base) or {}).items()} | found
    return {
        name: Annotated[found[name], _INHERITED]
        for name, hint in hints.items()
        if name not in own and found.get(name, hint) != hint
    }


def is_inherited(hint: Any) -> bool:
    return get_origin(hint) is Annotated and _INHERITED in hint.__metadata__


def record_bases(cls: Any, args: tuple[Any, ...]) -> abc.Iterator[tuple[Any, tuple[Any, ...]]]:
    for base in types.get_original_bases(cls):
        owner = get_origin(base) or base
        if any(hasattr(owner, mark) for mark in _RECORD_MARKS):
            resolved = _resolved(functools.partial(typing.cast, Any, base), cls)
            yield split(_bind(base if resolved is Any else resolved, cls, args))


@cache_by_hint
def extra_items(cls: Any, args: tuple[Any, ...]) -> Any:
    """Returns the type of a TypedDict's undeclared items, or None if it does not keep them."""
    if not hasattr(cls, "__required_keys__") or getattr(cls, "__closed__", False):
        return None
    extra = getattr(cls, "__extra_items__", typing.NoExtraItems)
    if extra is not typing.NoExtraItems:
        return None if extra is typing.Never else _bind(_resolved(lambda: extra, cls), cls, args)
    return next(filter(None, (extra_items(*base) for base in record_bases(cls, args))), None)


def _resolved(get_hint: abc.Callable[[], Any], owner: Any) -> Any:
    """Resolves the quoted names of a hint that is not an annotation."""
    try:
        holder = types.SimpleNamespace(__annotations__={"hint": get_hint()})
        scope = getattr(sys.modules.get(owner.__module__), "__dict__", {})
        return typing.get_type_hints(holder, scope, {owner.__name__: owner})["hint"]
    except NameError:
        return Any


def variants(members: tuple[Any, ...]) -> dict[str, Any]:
    """Names the dataclasses of a union that need a "type" field, like a Java sealed interface."""
    found = {
        cls.__name__: member
        for member in members
        if hasattr(cls := split(member)[0], "__dataclass_fields__")
        and "type" not in cls.__dataclass_fields__
    }
    return found if len(found) > 1 else {}


def item_types(cls: Any, args: tuple[Any, ...], count: int) -> tuple[Any, ...]:
    if cls is tuple and args and args[-1] is not ...:
        if len(args) != count:
            raise Mismatch(f"expected {len(args)} items, but found {count}")
        return args
    return (args[0] if args else Any,) * count


@cache_by_hint
def pydantic_adapter(cls: Any, *alternatives: Any) -> Any:
    """Returns None unless the class is one of Pydantic's. Pydantic is never imported here."""
    if hasattr(cls, "__pydantic_validator__") or hasattr(cls, "__get_pydantic_core_schema__"):
        return sys.modules["pydantic"].TypeAdapter(
            functools.reduce(operator.or_, alternatives, cls)
        )
    return None


@cache_by_hint
def generic_adapter(hint: Any) -> Any:
    """Unlike a generic model, a generic Pydantic dataclass has no class for each subscription."""
    return sys.modules["pydantic"].TypeAdapter(hint)
