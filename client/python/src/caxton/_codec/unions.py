"""Finds the member of a union that an object names, or whose fields it has."""

import copy
import sys
from collections import Counter, abc
from typing import Any, Literal, Union

from caxton._codec.classes import find_subclass
from caxton._codec.records import (
    MISSING,
    default_of,
    field_types,
    is_record,
    json_name,
    json_of,
    origin,
    pydantic_fields,
)
from caxton._codec.syntax import Marked
from caxton._codec.types import NONE, UNION, Mismatch, alternatives, pydantic_adapter, split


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
        member = _noted(note, records, _is_closed(value, members))
        return _narrowed(value, member, members) if member else None
    if len(records) < 2 or type(tag := value.get("type")) is not str:
        return None
    tagged = {cls: each for cls, each in records.items() if "type" not in _json_names(cls, value)}
    checked = sent and len(tagged) == len(records) and _is_closed(value, members)
    spelled = {cls.__name__.casefold(): each for cls, each in tagged.items() if checked}
    if member := _called(tag, tagged, subclasses=checked) or spelled.get(tag.casefold()):
        rest = copy.copy(value)
        del rest["type"]
        return rest, member
    if checked and tag.isidentifier() and not _has_telling_field(value, records):
        raise _no_member(tag, records)
    return None


def _narrowed(value: dict[str, Any], member: Any, members: list[Any]) -> tuple[Any, Any] | None:
    """Only the fields tell `Box[int]` from `Box[str]`."""
    alike = [each for each in members if origin(split(each)[0]) is origin(split(member)[0])]
    if len(alike) < 2:
        return value, member
    return (value, Union[*alike]) if len(alike) < len(members) else None


def _json_names(cls: Any, value: dict[str, Any]) -> set[str]:
    return {json_name(cls, name, value) for name in field_types(cls)}


def _is_closed(value: dict[str, Any], members: list[Any]) -> bool:
    """Whether only the union's own records, with their own fields, can take an object."""
    return all(_count_fields(value, *split(each)) is not None for each in members)


def likeliest_members(value: dict[str, Any], members: list[Any]) -> list[Any]:
    """Drops the records that would ignore more fields than one that the object may be meant for.

    Otherwise a bad or unknown field would turn a rejection into an approval that needs less.
    """
    hints = [split(member) for member in members]
    counts = [_count_fields(value, *hint) for hint in hints]
    if value and all(count == 0 for count in counts) and any(is_record(cls) for cls, _ in hints):
        known = ", ".join(origin(cls).__name__ for cls, _ in hints if is_record(cls))
        raise Mismatch(f"the object has no field of any of [{known}]")
    scored = zip(counts, hints, strict=True)
    most = max((count for count, hint in scored if count and _may_be(value, *hint)), default=0)
    kept = zip(members, counts, strict=True)
    return [member for member, count in kept if count is None or count >= most]


def _count_fields(value: dict[str, Any], cls: Any, args: tuple[Any, ...]) -> int | None:
    """Returns None for a member that can take other fields than its own."""
    if not is_record(cls):
        is_mapping = isinstance(cls, type) and issubclass(cls, abc.Mapping)
        return None if is_mapping or cls in (Any, UNION) or pydantic_adapter(cls) else 0
    config, code = getattr(cls, "model_config", {}), getattr(cls, "__pydantic_decorators__", None)
    validators = code.model_validators.values() if code else ()
    aliases = [each.validation_alias for each in pydantic_fields(cls).values()]
    if (
        config.get("extra") == "allow"
        or any(each.info.mode != "after" for each in validators)
        or any(hasattr(one, "path") for each in aliases for one in getattr(each, "choices", [each]))
        or getattr(cls, "__pydantic_root_model__", False)
    ):
        return None
    return sum(json_of(cls, name, value) is not MISSING for name in field_types(cls, args))


def _may_be(value: dict[str, Any], cls: Any, args: tuple[Any, ...]) -> bool:
    """Whether the object has the record's required fields and its constants."""
    for name, hint in field_types(cls, args).items():
        part, kinds = json_of(cls, name, value), list(alternatives(hint))
        if part is MISSING:
            is_optional = (NONE, ()) in kinds and not pydantic_fields(cls)
            if not is_optional and all(each is MISSING for each in default_of(cls, name)):
                return False
        elif all(kind is Literal for kind, _ in kinds) and part not in [
            getattr(each, "value", each) for _, options in kinds for each in options
        ]:
            return False
    return True


def _called(name: str, records: dict[Any, Any], subclasses: bool = True) -> Any:
    found = [each for cls, each in records.items() if cls.__name__ == name]
    if subclasses and not found:
        found = [sub for each in records.values() if (sub := find_subclass(*split(each), name))]
    return found[-1] if found else None


def _noted(note: dict[str, Any], records: dict[Any, Any], is_closed: bool) -> Any:
    name, module = note["name"], note.get("module", "")
    # An alias in the sender's module keeps a renamed class readable.
    alias = getattr(sys.modules.get(module), "__dict__", {}).get(name)
    for each in (name, *note.get("bases", ())):
        if member := _called(each, records) or (isinstance(alias, type) and records.get(alias)):
            return member
    # Another program may have its own names for the members.
    is_shared = any(cls.__module__ == module for cls in records) and (module != "__main__" or alias)
    if is_closed and len(records) > 1 and is_shared:
        raise _no_member(name, records)
    return None


def _has_telling_field(value: dict[str, Any], records: dict[Any, Any]) -> bool:
    """A webhook may have a `type` of its own, and a field that only one member has."""
    owners = Counter(name for cls in records for name in _json_names(cls, value))
    return any(owners[name] == 1 for name in value)


def _no_member(name: str, records: dict[Any, Any]) -> Mismatch:
    known = ", ".join(cls.__name__ for cls in records)
    return Mismatch(f"the object names the class {name[:80]!r}, which is not one of [{known}]")
