"""Fixes the values that decoding generates, such as a new id or today's date."""

import functools
from enum import Enum
from typing import Any

from caxton._codec import notes
from caxton._codec.declarations import runs_code
from caxton._codec.records import (
    MISSING,
    attributes,
    class_of,
    default_of,
    field_types,
    is_record,
    json_of,
    walk,
)
from caxton._codec.syntax import Marked, parse, unparse
from caxton._codec.types import SCALARS, Mismatch


def may_vary(value: Any, text: str) -> bool:
    """Judges by the classes, because a clock gives the same value twice in a row."""
    for record, tree, _ in walk(value, parse(text)):
        if is_record(cls := class_of(record)) and (
            runs_code(cls) or any(json_of(cls, n, tree) is MISSING for n in _generated(cls))
        ):
            return True
    return False


def pin(value: Any, hint: Any, text: str) -> str:
    """Adds a note to each outermost record, so that decoding runs none of the user's code."""
    root = parse(text, editable=True)
    inside: tuple[str, ...] = ()
    for record, tree, path in walk(value, root):
        if is_record(class_of(record)) and not path.startswith(inside):
            if not isinstance(tree, Marked):
                raise Mismatch("the record has no object to hold a note")
            tree.note = notes.describe(record, tree, hint)
            inside = (f"{path}.", f"{path}[")
    return unparse(root)


def check_recreated(value: Any, read: Any, text: str) -> None:
    """A record cannot recreate an attribute that its parent's constructor gave it."""
    tree = parse(text)
    for (one, _, _), (other, _, _) in zip(walk(value, tree), walk(read, tree), strict=False):
        if is_record(class_of(one)):
            for name, item in attributes(one).items():
                if item is not None and getattr(other, name, None) is None:
                    raise Mismatch(f"{name} would be lost")


@functools.lru_cache(maxsize=1024)
def _generated(cls: Any) -> list[str]:
    def is_constant(default: Any, factory: Any) -> bool:
        if factory is not MISSING:
            return factory in (list, dict, set, frozenset, tuple)
        # A default such as datetime.now() differs between processes.
        return default is MISSING or isinstance(default, (*SCALARS, Enum, list, dict, tuple))

    return [name for name in field_types(cls) if not is_constant(*default_of(cls, name))]
