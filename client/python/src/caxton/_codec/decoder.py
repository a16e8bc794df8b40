"""Checks parsed JSON against a type and builds the value."""

import contextlib
from collections import abc, defaultdict, deque
from decimal import Decimal
from enum import Enum, Flag
from types import GenericAlias
from typing import Any, Literal, NamedTuple

from caxton._codec import models, notes
from caxton._codec.classes import find_subclass
from caxton._codec.encoder import Style, write
from caxton._codec.records import (
    class_of,
    field_types,
    is_built_from_fields,
    is_record,
    is_response,
    origin,
)
from caxton._codec.syntax import Marked, hide, parse, plain
from caxton._codec.text import FORMATS
from caxton._codec.types import (
    NONE,
    UNION,
    Mismatch,
    alternatives,
    at,
    extra_items,
    fields,
    generic_adapter,
    is_inherited,
    item_types,
    pydantic_adapter,
    split,
)
from caxton._codec.unions import likeliest_members, name_note, named_member

COLLECTIONS: dict[Any, Any] = {
    **{cls: cls for cls in (list, tuple, set, frozenset, deque)},
    **dict.fromkeys((abc.Sequence, abc.MutableSequence, abc.Collection, abc.Iterable), list),
    **dict.fromkeys((abc.Set, abc.MutableSet), set),
}


class Checks(NamedTuple):
    # An unknown field is an error.
    strict: bool = False
    # A record that a note restores must also pass its class's validation.
    validate: bool = False
    # An object that fits several records of a union equally well is an error.
    unambiguous: bool = False


class Rejected(Mismatch):
    """The fields have the right types, but do not yield one record."""


def convert(value: Any, hint: Any, checks: Checks) -> Any:
    found = type(value)
    if (hint is found or hint is Any) and found in (str, int, bool, NONE):
        return value
    cls, args = split(hint)
    if cls is Any:
        return plain(value)
    if found is Marked:
        found = dict
        if "class" in value.note and any(is_record(kind) for kind, _ in alternatives(hint)):
            return _restore(value, hint, checks)
        if (
            "name" in value.note
            and is_record(cls)
            and (sent := find_subclass(cls, args, value.note["name"]))
        ):
            return convert(value, sent, checks)
    if cls is UNION:
        return _union(value, args, checks)
    if cls is Literal:
        return _choice(value, args)
    if adapter := pydantic_adapter(cls):
        if args and is_record(cls):
            # Older SDKs stored any JSON in the generic fields of a Pydantic dataclass.
            with contextlib.suppress(Exception):
                return models.validate(value, generic_adapter(cls[args]))
        return models.validate(value, adapter)
    if (layout := fields(cls, args)) is not None:
        if found is dict:
            if (unknown := [name for name in value if name not in layout]) and (
                extra := extra_items(cls, args)
            ):
                layout = layout | dict.fromkeys(unknown, (extra, False))
            return _record(value, cls, layout, checks)
    elif cls in COLLECTIONS:
        if found is list:
            kinds = item_types(cls, args, len(value))
            return COLLECTIONS[cls](
                [at(i, convert, item, kinds[i], checks) for i, item in enumerate(value)]
            )
    elif not isinstance(cls, type):
        raise Mismatch(f"{hint!r} is not a supported type")
    elif issubclass(cls, abc.Mapping):
        if found is dict:
            return _mapping(value, cls, args, checks)
    elif issubclass(cls, Flag) and found is int:
        with contextlib.suppress(ValueError):
            return cls(value)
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


def _restore(value: Marked, hint: Any, checks: Checks) -> Any:
    record = notes.restore(value.note, value, hint)
    cls = class_of(record)
    if not any(is_record(kind) and issubclass(cls, origin(kind)) for kind, _ in alternatives(hint)):
        if not checks.unambiguous:
            return convert(dict(value), hint, checks)
        (foreign := Marked(value)).note = name_note(cls)
        return convert(foreign, hint, checks)
    if checks.validate and not is_response(cls):
        own: Any = type(record)
        if adapter := pydantic_adapter(own):
            models.revalidate(record, adapter)
        elif is_built_from_fields(cls):
            if getattr(own, "__parameters__", ()):
                # The defaults of its type parameters may differ from the declared arguments.
                own = GenericAlias(own, (Any,) * len(own.__parameters__))
            convert(parse(write(record, own, 0, Style(bare=True))), own, Checks())
        unknown = value.keys() - field_types(cls).keys() - {"type"}
        if checks.strict and unknown and not adapter:
            raise Mismatch(f"unknown field {min(unknown)} of {cls.__name__}")
    return record


def _union(value: Any, members: tuple[Any, ...], checks: Checks) -> Any:
    exact = dict if isinstance(value, dict) else float if type(value) is Decimal else type(value)
    candidates = [member for member in members if member is not NONE]
    is_choice = exact is dict and len(candidates) > 1
    if is_choice and (named := named_member(value, candidates, checks.unambiguous)):
        return convert(*named, checks)
    if exact in members:
        return convert(value, exact, checks)
    if is_choice and checks.unambiguous:
        candidates = likeliest_members(value, candidates)
    if len(candidates) == 1:
        return convert(value, candidates[0], checks)
    if all(pydantic_adapter(split(member)[0]) for member in candidates):
        chosen = models.validate(value, pydantic_adapter(*candidates))
        if checks.unambiguous and exact is dict:
            names = field_types(class_of(chosen)).keys()
            alike = [m for m in candidates if field_types(split(m)[0]).keys() == names]
            _reject_ambiguous(list(_fitting(value, alike, checks)) or [chosen])
        return chosen
    # A member that knows every field is a better match than one that ignores some.
    for strict in (True,) if checks.strict else (True, False):
        fitting = _fitting(value, candidates, checks._replace(strict=strict))
        for first in fitting:
            if checks.unambiguous and is_record(class_of(first)):
                _reject_ambiguous([first, *fitting])
            return first
    raise _expected(" or ".join(getattr(m, "__name__", str(m)) for m in candidates), value)


def _fitting(value: Any, members: list[Any], checks: Checks) -> abc.Iterator[Any]:
    for member in members:
        with contextlib.suppress(Mismatch):
            yield convert(value, member, checks)


def _reject_ambiguous(fitting: list[Any]) -> None:
    """The first record is the right one only if it needs fewer defaults than every other."""
    first, *others = map(class_of, fitting)
    for other in filter(is_record, others):
        if other is not first and len(field_types(other)) <= len(field_types(first)):
            raise Rejected(
                f"the object fits both {first.__name__} and {other.__name__}. The sender must"
                f' name the class with a field such as "type": "{other.__name__}"'
            )


def _mapping(value: dict[str, Any], cls: Any, args: tuple[Any, ...], checks: Checks) -> Any:
    keys, values = (*args, Any, Any)[:2]
    items = {
        at(name, _key, name, keys): at(name, convert, item, values, checks)
        for name, item in value.items()
    }
    if cls is defaultdict:
        return defaultdict(split(values)[0] if args else None, items)
    is_concrete = cls is not dict and issubclass(cls, dict | frozendict)
    return cls(items) if is_concrete else hide(items, value)


def _key(name: str, hint: Any) -> Any:
    try:
        return convert(name, hint, Checks())
    except Mismatch:
        return convert(parse(name), hint, Checks())


def _inherited_field(value: Any, hint: Any, checks: Checks) -> Any:
    """Older SDKs stored any JSON in such a field, without naming the member of a union."""
    try:
        return convert(value, hint, checks._replace(unambiguous=True))
    except Mismatch:
        return plain(value)


def _record(
    value: dict[str, Any], cls: Any, layout: dict[str, tuple[Any, bool]], checks: Checks
) -> Any:
    def reject(problem: str) -> None:
        raise Mismatch(f"{problem}; {cls.__name__} has the fields [{', '.join(layout)}]")

    if checks.strict and (unknown := value.keys() - layout.keys()):
        at(min(unknown), reject, "unknown field")
    given = {}
    for name, (hint, required) in layout.items():
        if name in value:
            given[name] = at(
                name, _inherited_field if is_inherited(hint) else convert, value[name], hint, checks
            )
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
        raise Rejected(f"{cls.__name__} rejected the value: {error}") from None
    for name, item in late.items():
        object.__setattr__(record, name, item)
    return record
