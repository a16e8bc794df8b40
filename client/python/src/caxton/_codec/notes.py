"""Describes and restores a record that its JSON alone would not restore.

A note holds only what the JSON lacks, so an empty note stands for the JSON itself. Restoring
imports no module. A constructor may convert its arguments again, so it supplies only the attributes
that were withheld.
"""

import contextlib
import copy
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Callable
from dataclasses import fields
from datetime import datetime
from decimal import Decimal
from enum import Enum
from typing import Any

from caxton._codec import models
from caxton._codec.classes import find_class, mentioned_classes, qualified_name
from caxton._codec.records import (
    MISSING,
    attributes,
    class_of,
    default_of,
    field_types,
    is_model,
    is_record,
    is_response,
    json_of,
    origin,
)
from caxton._codec.syntax import plain
from caxton._codec.text import FORMATS, write_zoned
from caxton._codec.types import NONE, SCALARS, Mismatch, alternatives, at, pydantic_adapter
from caxton._codec.withheld import is_withheld, warn_if_unmasked

Note = dict[str, Any]

_TEXTS: dict[type, tuple[Callable[[Any], str], Callable[[str], Any]]] = {
    **FORMATS,
    datetime: (write_zoned, FORMATS[datetime][1]),
    float: (float.__repr__, float),
    Decimal: (str, Decimal),
}
_SEQUENCES = (list, tuple, deque, set, frozenset)
_MAPPINGS = (OrderedDict, Counter, defaultdict, dict, frozendict)
_KINDS: dict[str, Any] = {c.__name__: c for c in (*_TEXTS, *_SEQUENCES, *_MAPPINGS, int, str)}


def describe(value: Any, tree: Any, hint: Any) -> Note:
    cls = class_of(value)
    if cls in SCALARS:
        read = float(tree) if isinstance(tree, Decimal) else tree
        if type(read) is cls and read == value:
            return {}
        if cls is not float:
            return {"value": value}
    if is_record(cls) or isinstance(value, Enum):
        note: Note = {"class": qualified_name(cls)}
        if cls not in map(origin, mentioned_classes(hint)):
            note["undeclared"] = True
        if isinstance(value, Enum):
            return note | {"member": describe(value.value, tree, Any)}
        return note | _describe_record(value, tree, hint)
    if isinstance(value, _MAPPINGS):
        return _describe_mapping(value, tree, hint)
    if cls in _SEQUENCES:
        return _describe_sequence(value, tree, hint)
    for kind, (to_text, _) in _TEXTS.items():
        if isinstance(value, kind):
            return {"kind": kind.__name__, "text": describe(to_text(value), tree, Any)}
    raise Mismatch(f"{cls.__name__} cannot be stored. Create it where it is used")


def _describe_record(value: Any, tree: Any, declared: Any) -> Note:
    cls: Any = type(value)
    types, described, withheld = _types(cls, declared), {}, []
    for name, item in attributes(value).items():
        part, hint = json_of(cls, name, tree), types.get(name, Any)
        if is_withheld(cls, name, item):
            withheld.append(name)
            continue
        try:
            note = at(name, describe, item, part, hint)
        except Mismatch:
            if name not in types:
                raise
            # Pydantic knows more types, such as URLs. A field without JSON gets its default.
            dumped = models.dump_field(cls, name, item) if part is MISSING else plain(part)
            note = {} if dumped is MISSING else {"validate": describe(dumped, part, Any)}
        untyped = name in types and _is_untyped(cls, name)
        if (note or name not in types) and not (untyped and part not in (MISSING, None)):
            described[name] = note
            if isinstance(item, str | bytes | dict | list):
                warn_if_unmasked(cls, name)
    result: Note = {"fields": described}
    if withheld:
        result["withheld"] = withheld
    if is_model(cls):
        if unset := [name for name in types if name not in value.model_fields_set]:
            result["unset"] = unset
        if extra := value.model_extra:
            result["extra"] = {k: describe(v, _part(tree, k), Any) for k, v in extra.items()}
    return result


def _types(cls: Any, hint: Any) -> dict[str, Any]:
    return field_types(cls, dict(alternatives(hint)).get(cls, ()))


def _is_untyped(cls: Any, name: str) -> bool:
    """Such a field is read as plain JSON, whether or not its record has a note."""
    generic = getattr(cls, "__parameters__", ())
    return field_types(cls)[name] is Any and not generic and not is_response(cls)


def _describe_sequence(value: Any, tree: Any, hint: Any) -> Note:
    if isinstance(value, set | frozenset):
        items = sorted((describe(item, MISSING, hint) for item in value), key=repr)
    else:
        items = [at(i, describe, item, _part(tree, i), hint) for i, item in enumerate(value)]
    if type(value) is type(tree) and len(value) == len(tree) and not any(items):
        return {}
    note = {"kind": type(value).__name__, "items": items}
    return note | {"maxlen": value.maxlen} if isinstance(value, deque) else note


def _describe_mapping(value: Any, tree: Any, hint: Any) -> Note:
    kind = next(kind for kind in _MAPPINGS if isinstance(value, kind))
    same_keys = kind is dict and isinstance(tree, dict) and tree.keys() == value.keys()
    entries = [
        [describe(key, MISSING, hint), at(str(key), describe, value[key], _part(tree, key), hint)]
        for key in (tree if same_keys else value)
    ]
    if same_keys and not any(note for _, note in entries):
        return {}
    note = {"kind": kind.__name__, "entries": entries}
    if factory := getattr(value, "default_factory", None):
        note["factory"] = type(factory()).__name__
    return note


def _part(tree: Any, key: Any) -> Any:
    if isinstance(tree, list) and type(key) is int and 0 <= key < len(tree):
        return tree[key]
    return tree.get(key, MISSING) if isinstance(tree, dict) else MISSING


def restore(note: Note, tree: Any, hint: Any) -> Any:
    if not note:
        if tree is MISSING:
            raise Mismatch("missing field")
        return plain(tree)
    if "value" in note:
        return note["value"]
    if "class" in note:
        cls = find_class(note, hint)
        if issubclass(cls, Enum):
            return cls(restore(note["member"], tree, Any))
        return _restore_record(note, tree, cls, hint)
    kind = _KINDS[note["kind"]]
    if "text" in note:
        return _TEXTS[kind][1](restore(note["text"], tree, Any))
    if "items" in note:
        items = [at(i, restore, n, _part(tree, i), hint) for i, n in enumerate(note["items"])]
        return deque(items, note["maxlen"]) if kind is deque else kind(items)
    mapping = {}
    for key_note, item in note["entries"]:
        key = restore(key_note, MISSING, hint)
        mapping[key] = at(str(key), restore, item, _part(tree, key), hint)
    if kind is defaultdict:
        return defaultdict(_KINDS.get(note.get("factory", "")), mapping)
    return kind(mapping)


def _restore_fields(note: Note, tree: Any, cls: Any, hint: Any) -> tuple[dict[str, Any], set[str]]:
    """Returns the stored attributes, and the names of the unset fields."""
    types, unset = _types(cls, hint), set(note.get("unset", ()))
    values: dict[str, Any] = {}
    for name in {**types, **note["fields"]}:
        part, described = json_of(cls, name, tree), note["fields"].get(name, {})
        if name not in types and (name.startswith("__") or callable(getattr(cls, name, None))):
            raise Mismatch(f"{name} is not a field of {cls.__name__}")
        if name in note.get("withheld", ()):
            with contextlib.suppress(Mismatch):
                values[name] = _default(cls, name, values)
        elif "validate" in described:
            if name in types:
                dumped = restore(described["validate"], part, Any)
                values[name] = at(name, models.validate_field, cls, name, dumped)
        elif described or part is not MISSING:
            values[name] = at(name, restore, described, part, types.get(name, Any))
        else:
            values[name] = at(name, _default, cls, name, values)
            unset.add(name)
    return values, unset


def _recreate(note: Note, tree: Any, cls: Any, hint: Any) -> dict[str, Any]:
    """Returns the attributes of a new instance, or only its defaults if it rejects the value."""
    try:
        if adapter := pydantic_adapter(cls):
            return attributes(models.validate(tree, adapter))
        values, _ = _restore_fields(note, tree, cls, hint)
        return attributes(cls(**{f.name: values[f.name] for f in fields(cls) if f.init}))
    except Exception:
        if not is_model(cls):
            return {}
        return attributes(cls.model_construct(**_restore_fields(note, tree, cls, hint)[0]))


def _restore_record(note: Note, tree: Any, cls: Any, hint: Any) -> Any:
    types, (values, unset) = field_types(cls), _restore_fields(note, tree, cls, hint)
    if withheld := note.get("withheld"):
        values |= {k: v for k, v in _recreate(note, tree, cls, hint).items() if k in withheld}
    if issubclass(cls, tuple):
        return tuple.__new__(cls, [values[name] for name in types])
    if is_model(cls):
        extra = {k: restore(n, _part(tree, k), Any) for k, n in note.get("extra", {}).items()}
        return models.assemble(cls, values, extra, types.keys() - unset)
    record = object.__new__(cls)
    for name, item in values.items():
        # A class with slots has no place for a field that was removed.
        with contextlib.suppress(AttributeError):
            object.__setattr__(record, name, item)
    return record


def _default(cls: Any, name: str, values: dict[str, Any]) -> Any:
    default, factory = default_of(cls, name)
    if factory is not MISSING:
        field = getattr(cls, "__pydantic_fields__", {}).get(name)
        return (
            factory(values) if field and field.default_factory_takes_validated_data else factory()
        )
    if default is not MISSING:
        return copy.deepcopy(default)
    if is_response(cls) or (NONE, ()) in alternatives(field_types(cls)[name]):
        return None
    raise Mismatch("missing field")
