"""Finds where a decoded value differs from the value that was encoded."""

from collections import abc, defaultdict, deque
from datetime import datetime, time
from decimal import Decimal
from enum import Enum
from typing import Any

from caxton._codec.records import (
    MISSING,
    attributes,
    class_of,
    field_types,
    is_model,
    is_record,
    is_response,
    is_secret,
    origin,
)
from caxton._codec.text import zone_of
from caxton._codec.types import SCALARS, Mismatch, alternatives, at, is_instance
from caxton._codec.withheld import is_withheld, warn_lost

# The types that are declared for a value. None means that no conversion is acceptable.
Hints = list[Any] | None

_SEQUENCES = (list, tuple, deque)
SECRET_ADVICE = (
    "a secret would be masked or stored in clear text. Pass its name and look it up inside the"
    " step. To store it anyway, add a field_serializer that returns get_secret_value()"
)


def compare(value: Any, read: Any, hints: Hints) -> None:
    """Raises Mismatch, except for a conversion that the hints ask for, such as int to float."""
    if value is read or (type(value) is type(read) and type(value) in SCALARS and value == read):
        return
    cls = class_of(value)
    declared = [
        (origin(kind), args)
        for hint in hints or ()
        for kind, args in alternatives(hint)
        if is_instance(value, origin(kind))
    ]
    declared = [each for each in declared if each[0] is cls] or declared
    if cls is not class_of(read) and (hints is None or not _is_conversion(value, read, declared)):
        raise _changed(value, read)
    if is_record(cls):
        if cls is class_of(read):
            _record(value, read, declared[0][1] if declared else (), hints is None)
    elif any(isinstance(value, k) and isinstance(read, k) for k in (abc.Mapping, abc.Set)):
        _keyed(value, read, declared, hints)
    elif isinstance(value, _SEQUENCES) and isinstance(read, _SEQUENCES):
        if len(value) != len(read) or (cls is type(read) is deque and _limits_differ(value, read)):
            raise _changed(value, read)
        for i, (item, other) in enumerate(zip(value, read, strict=True)):
            kinds = [a[i] if len(a) > i and a[-1] is not ... else a[0] for _, a in declared if a]
            at(i, compare, item, other, hints and kinds)
    elif cls is type(read) and not _equal(value, read):
        raise _changed(value, read)


def _limits_differ(value: Any, read: Any) -> bool:
    return bool(value.maxlen != read.maxlen)


def _is_conversion(value: Any, read: Any, declared: list[Any]) -> bool:
    if read is None or read is MISSING:
        return read is None and isinstance(value, Enum) and not declared and value.value is None
    if isinstance(value, int | float) and isinstance(read, int | float):
        return value == read or value != value
    if not declared or (isinstance(value, Enum) and value == read):
        return True
    return any(not is_record(kind) and is_instance(read, kind) for kind, _ in declared)


def _record(value: Any, read: Any, args: tuple[Any, ...], exact: bool) -> None:
    cls: Any = type(read)
    exact = exact or is_response(cls)
    types, others = field_types(cls, args), attributes(read)
    withheld = {}
    for name, item in attributes(value).items():
        if is_withheld(cls, name, item):
            withheld[name] = item
        elif name in types or _is_data(item):
            hints = None if exact or name not in types else [types[name]]
            at(name, compare, item, others.get(name, MISSING), hints)
    if is_model(cls):
        if value.model_extra or read.model_extra:
            compare(value.model_extra or {}, read.model_extra or {}, None if exact else [])
        stored = types.keys() - withheld.keys()
        if changed := (value.model_fields_set ^ read.model_fields_set) & stored:
            raise Mismatch(f"whether {min(changed)} is set would be lost. Set it explicitly")
    for name, item in withheld.items():
        if not _is_recreated(item, others.get(name, MISSING)):
            warn_lost(cls, name)


def _is_recreated(value: Any, read: Any) -> bool:
    """A resource or a parent has no value to compare, so another of its class is as good."""
    try:
        if _is_data(value):
            return matches(value, read, None)
        return type(value) is type(read) and bool(value) == bool(read)
    except Exception:
        return False


def _is_data(value: Any) -> bool:
    if isinstance(value, dict | frozendict):
        return all(map(_is_data, value.values()))
    if isinstance(value, (*_SEQUENCES, abc.Set)):
        return all(map(_is_data, value))
    return isinstance(value, Enum) or not (_is_opaque(value) or is_record(class_of(value)))


def _is_opaque(value: Any) -> bool:
    return value is not None and class_of(value).__eq__ is object.__eq__


def _keyed(value: Any, read: Any, declared: list[Any], hints: Hints) -> None:
    typed_dict = any(hasattr(kind, "__required_keys__") for kind, _ in declared)
    if len(value) != len(read) and not typed_dict:
        raise _changed(value, read)
    if isinstance(value, defaultdict) and isinstance(read, defaultdict):
        ours, theirs = value.default_factory, read.default_factory
        if ours and theirs and ours is not theirs and ours() != theirs():
            raise Mismatch("the default_factory would be lost. Use a dict and its get method")
    keys = {key: key for key in read}
    key_hints = hints and [args[0] for _, args in declared if args]
    for key in value:
        if key not in keys:
            # A TypedDict selects its keys. Any other key may only have been converted.
            if not typed_dict and not any(matches(key, other, key_hints) for other in keys):
                raise _changed(value, read)
            continue
        at(str(key), compare, key, keys[key], key_hints)
        if isinstance(value, abc.Mapping):
            kinds = [field_types(k, a).get(key, a[-1] if a else Any) for k, a in declared]
            at(str(key), compare, value[key], read[key], hints and kinds)


def matches(value: Any, read: Any, hints: Hints) -> bool:
    try:
        compare(value, read, hints)
    except Mismatch:
        return False
    return True


def _equal(value: Any, read: Any) -> bool:
    if isinstance(value, datetime | time):
        return (value.isoformat(), zone_of(value)) == (read.isoformat(), zone_of(read))
    if isinstance(value, float | Decimal) and str(value) == str(read):
        return True
    if _is_opaque(value):
        return not isinstance(value, Enum)
    equal = value == read
    # An array compares element by element.
    return equal if isinstance(equal, bool) else repr(value) == repr(read)


def _changed(value: Any, read: Any) -> Mismatch:
    if is_secret(class_of(value)):
        return Mismatch(SECRET_ADVICE)
    return Mismatch(
        f"{value!r:.120} would be read back as {'nothing' if read is MISSING else repr(read):.120}."
        " Declare its exact type, put it in a field of a dataclass, or use a plain JSON value"
    )
