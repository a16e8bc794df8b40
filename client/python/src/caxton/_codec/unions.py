"""Finds the member of a union that an object names, or whose fields it has."""

import copy
import re
import sys
from typing import Any

from caxton._codec.classes import find_subclass
from caxton._codec.records import field_types, is_record, origin
from caxton._codec.syntax import Marked
from caxton._codec.types import Mismatch, split

_CLASS_NAME = re.compile(r"[A-Z][a-z]\w*")


def name_note(cls: Any) -> dict[str, Any]:
    """Names a sent record for a reader that may not have its class."""
    own, *bases = [each for each in origin(cls).__mro__ if is_record(each)]
    note = {"name": own.__name__, "module": own.__module__.replace("__mp_main__", "__main__")}
    names = [origin(each).__name__ for each in bases if not each.__module__.startswith("pydantic")]
    return note | {"bases": names} if names else note


def named_member(value: dict[str, Any], members: list[Any], sent: bool) -> tuple[Any, Any] | None:
    """Returns the object without its tag, and its type. Without a name, the fields decide."""
    records = {origin(cls): each for each in members if is_record(cls := split(each)[0])}
    note = value.note if type(value) is Marked else {}
    if "name" in note:
        return (value, member) if (member := _noted(note, records)) else None
    if len(records) < 2 or type(tag := value.get("type")) is not str:
        return None
    tagged = {cls: each for cls, each in records.items() if "type" not in field_types(cls)}
    checked = sent and len(tagged) == len(records)
    spelled = {cls.__name__.casefold(): each for cls, each in tagged.items() if checked}
    if member := _called(tag, tagged, subclasses=checked) or spelled.get(tag.casefold()):
        rest = copy.copy(value)
        del rest["type"]
        return rest, member
    if checked and _means_a_class(tag, value, records):
        raise _no_member(tag, records)
    return None


def by_known_fields(value: Any, members: list[Any]) -> list[list[Any]]:
    """Groups the members, beginning with those that would ignore the fewest of its fields."""
    groups: dict[int, list[Any]] = {}
    for member in members:
        known = value.keys() & field_types(*split(member)) if isinstance(value, dict) else ()
        groups.setdefault(len(known), []).append(member)
    return [groups[count] for count in sorted(groups, reverse=True)]


def _called(name: str, records: dict[Any, Any], subclasses: bool = True) -> Any:
    found = [each for cls, each in records.items() if cls.__name__ == name]
    if subclasses and not found:
        found = [sub for each in records.values() if (sub := find_subclass(*split(each), name))]
    return found[-1] if found else None


def _noted(note: dict[str, Any], records: dict[Any, Any]) -> Any:
    name, module = note["name"], note.get("module", "")
    # An alias in the sender's module keeps a renamed class readable.
    alias = getattr(sys.modules.get(module), "__dict__", {}).get(name)
    for each in (name, *note.get("bases", ())):
        if member := _called(each, records) or (isinstance(alias, type) and records.get(alias)):
            return member
    # Another program may have its own names for the members.
    is_shared = module != "__main__" or alias is not None
    if len(records) > 1 and is_shared and any(cls.__module__ == module for cls in records):
        raise _no_member(name, records)
    return None


def _means_a_class(tag: str, value: dict[str, Any], records: dict[Any, Any]) -> bool:
    """A webhook may have a `type` of its own, and a field that identifies the member."""
    owners = (sum(name in field_types(cls) for cls in records) for name in value)
    return bool(_CLASS_NAME.fullmatch(tag)) and 1 not in owners


def _no_member(name: str, records: dict[Any, Any]) -> Mismatch:
    known = ", ".join(cls.__name__ for cls in records)
    return Mismatch(f"the object names the class {name[:80]!r}, which is not one of [{known}]")
