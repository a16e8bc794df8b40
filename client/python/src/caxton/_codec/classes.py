"""Finds the class that a note names among the records and enums that are already loaded."""

import functools
import sys
from enum import Enum
from typing import Any, get_args

from caxton._codec.records import is_record, origin
from caxton._codec.types import Mismatch, alternatives, record_bases


def qualified_name(cls: Any) -> str:
    return f"{origin(cls).__module__}:{origin(cls).__qualname__}"


def _is_restorable(cls: Any) -> bool:
    return isinstance(cls, type) and (is_record(cls) or issubclass(cls, Enum))


def mentioned_classes(hint: Any, depth: int = 8) -> list[Any]:
    """Lists the records and enums that a hint mentions. An alias may be recursive."""
    found = []
    for cls, args in alternatives(hint):
        if _is_restorable(cls):
            found.append(cls)
        elif depth:
            inner = [arg for arg in args if isinstance(arg, type) or get_args(arg)]
            found += [each for arg in inner for each in mentioned_classes(arg, depth - 1)]
    return found


def _with_subclasses(classes: list[Any]) -> list[Any]:
    below = [each for cls in classes for each in type.__subclasses__(cls) if not _is_replaced(each)]
    return classes + _with_subclasses(below) if below else classes


def _is_replaced(cls: Any) -> bool:
    """A dataclass with slots replaces its first definition, which lingers until it is collected."""
    own = vars(cls)
    return getattr(own.get("__dataclass_params__"), "slots", False) and "__slots__" not in own


def find_subclass(cls: Any, args: tuple[Any, ...], name: str) -> Any:
    """Returns the only subclass with this name, unless a type parameter of it stays unbound."""
    found = {qualified_name(c): c for c in _with_subclasses([cls]) if c.__name__ == name}
    if len(found) != 1 or (named := found.popitem()[1]) is cls:
        return None
    if not (parameters := getattr(named, "__parameters__", ())):
        return named
    passes_all = len(parameters) == len(args) and (cls, args) in record_bases(named, args)
    return named[args] if passes_all else None


def find_class(note: dict[str, Any], hint: Any) -> Any:
    """The reader may have the class in another module, or have renamed the declared class."""
    name, declared = note["class"], mentioned_classes(hint)
    module, _, path = name.partition(":")
    related = _with_subclasses(declared)
    found = [cls for cls in related if qualified_name(cls) == name] or [
        cls for cls in related if origin(cls).__name__ == path.rpartition(".")[2]
    ]
    if found:
        return found[0]
    if len(declared) == 1 and "undeclared" not in note:
        return declared[0]
    loaded = functools.reduce(
        lambda owner, part: getattr(owner, "__dict__", {}).get(part),
        path.split("."),
        sys.modules.get(module),
    )
    if _is_restorable(loaded):
        return loaded
    # A response format is often defined inside the handler, so its latest definition is current.
    if pydantic := sys.modules.get("pydantic"):
        for cls in reversed(_with_subclasses([pydantic.BaseModel])):
            if qualified_name(cls) == name:
                return origin(cls)
    raise Mismatch(f"the class {name} is unknown. Define it at module level, and import it here")
