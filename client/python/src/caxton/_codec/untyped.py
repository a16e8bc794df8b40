"""Warns about a value that becomes plain JSON because no type is declared for it.

Programs rely on this conversion, so it can be neither undone nor rejected.
"""

import math
import re
from collections import abc, deque
from typing import Any

from caxton._codec.records import class_of, field_types, is_record, is_response, origin
from caxton._codec.syntax import Sparse
from caxton._codec.types import NONE, Mismatch, alternatives, at, extra_items, is_instance
from caxton._codec.withheld import is_withheld
from caxton._log import log

_EXACT = frozenset((str, int, bool, NONE))
# Keys often contain ids, so the number of places has no limit of its own.
_PLACES_PER_TYPE_MAX = 20
_warned: dict[str, set[str]] = {}
# The descriptions of values whose conversion is part of their API.
expected_as_json: set[str] = set()


def warn_if_converted(value: Any, hint: Any, what: str) -> None:
    if what in expected_as_json:
        return
    try:
        _check(value, hint)
    except RecursionError:
        # A serializer can omit a field that refers back to its parent.
        pass
    except Mismatch as change:
        places, place = _warned.setdefault(str(change), set()), re.sub(r"\d+", "", what)
        if place not in places and len(places) < _PLACES_PER_TYPE_MAX:
            places.add(place)
            log.warning(
                "%s changes at $%.200s: %s. Declare the exact type in an annotation or with "
                "returns=, or convert the value yourself",
                what,
                change.path,
                change,
            )


def _check(value: Any, hint: Any) -> None:
    cls: Any = type(value)
    if cls in _EXACT or (cls is float and math.isfinite(value)):
        return
    for kind, args in alternatives(hint):
        if kind is Any and cls not in (list, dict, Sparse):
            raise Mismatch(f"a value of type {cls.__name__} is read back as plain JSON")
        if kind is Any or is_instance(value, origin(kind)):
            return _check_parts(value, kind, args)


def _check_parts(value: Any, kind: Any, args: tuple[Any, ...]) -> None:
    if is_record(cls := class_of(value)):
        for name, hint in () if is_response(cls) else field_types(kind, args).items():
            item = getattr(value, name, None)
            if type(item) not in _EXACT and not is_withheld(cls, name, item):
                at(name, _check, item, hint)
    elif isinstance(value, abc.Mapping):
        named = field_types(kind, args)
        keys, items = (Any, Any) if hasattr(kind, "__required_keys__") else (*args, Any, Any)[:2]
        items = extra_items(kind, args) or items
        for key, item in value.items():
            if type(key) is not str and keys in (Any, str):
                raise Mismatch(f"a key of type {type(key).__name__} is read back as a string")
            if type(item) not in _EXACT:
                at(str(key), _check, item, named.get(key, items))
    elif isinstance(value, list | tuple | deque | abc.Set):
        hints = [arg for arg in args if arg is not ...] or [Any]
        for index, item in enumerate(value):
            if type(item) not in _EXACT:
                at(index, _check, item, hints[index % len(hints)])
