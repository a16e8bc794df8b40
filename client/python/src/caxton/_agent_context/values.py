"""JSON for values without a declared type. All but scalars are `[kind, class, content]`."""

import base64
import json
import sys
import zlib
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import is_dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from functools import cache
from pathlib import Path
from types import MemberDescriptorType, SimpleNamespace
from typing import Any
from uuid import UUID
from zoneinfo import ZoneInfo

from pydantic import BaseModel, TypeAdapter

from caxton._failures import classes
from caxton.errors import PayloadError

_TEXTS = (Decimal, UUID, date, datetime, time, timedelta, type(Path()))
_SEQUENCES = (list, tuple, set, frozenset, deque)
_MAPPINGS = (dict, OrderedDict, Counter, defaultdict)
_adapter: Any = cache(TypeAdapter)


def freeze(value: Any, outer: tuple[int, ...] = (), strict: bool = False) -> Any:
    """A part that is not data, such as a client, is `opaque`, or an error if `strict`."""
    cls = type(value)
    if value is None or cls in (str, int, bool):
        return value
    name, inner = classes.name_of(cls), (*outer, id(value))
    if cls in (float, bytes):
        return [cls.__name__, "", value.hex()]
    if cls is datetime:
        zone = value.tzinfo.key if isinstance(value.tzinfo, ZoneInfo) else None
        if zone or isinstance(value.tzinfo, timezone):
            return ["datetime", "", [value.isoformat(), zone]]
    if cls in _TEXTS:
        return ["text", name, _adapter(cls).dump_python(value, mode="json")]
    if isinstance(value, Enum):
        return ["enum", name, freeze(value.value)]
    if id(value) not in outer:
        if cls in _SEQUENCES or (isinstance(value, tuple) and hasattr(cls, "_make")):
            items = [freeze(each, inner, strict) for each in list(value)]
            return ["items", name, sorted(items, key=repr) if cls in (set, frozenset) else items]
        if cls in _MAPPINGS or (isinstance(value, dict) and not strict):
            pairs = list(value.items())
            content = {json.dumps(freeze(k)): freeze(v, inner, strict) for k, v in pairs}
            return ["dict", name, content]
        declared = is_dataclass(cls) or isinstance(value, BaseModel | SimpleNamespace)
        if (declared or _is_ordinary(value)) and not _is_agent(cls):
            # An undeclared object that holds anything but data is a service with its own state.
            whole = strict or bool(outer and not declared)
            try:
                return ["object", name, {k: freeze(v, inner, whole) for k, v in _attributes(value)}]
            except PayloadError:
                pass
    if strict:
        raise PayloadError(f"a value of type {name} is not plain data")
    return ["opaque", name, id(value)]


def thaw(data: Any) -> Any:
    if not isinstance(data, list):
        return data
    kind, name, content = data
    if kind in ("float", "bytes"):
        return float.fromhex(content) if kind == "float" else bytes.fromhex(content)
    if kind == "datetime":
        moment = datetime.fromisoformat(content[0])
        return moment.astimezone(ZoneInfo(content[1])) if content[1] else moment
    cls = (classes.find(name, object) or [None])[-1]
    if kind == "text" and cls in _TEXTS:
        return _adapter(cls).validate_python(content)
    if kind == "enum" and cls and issubclass(cls, Enum):
        return cls(thaw(content))
    if kind == "items" and cls and issubclass(cls, _SEQUENCES):
        return getattr(cls, "_make", cls)(map(thaw, content))
    if kind == "dict" and cls in _MAPPINGS and cls is not defaultdict:
        return cls({thaw(json.loads(key)): thaw(each) for key, each in content.items()})
    if kind == "object" and cls:
        values = {key: thaw(each) for key, each in content.items()}
        value = cls.model_construct(**values) if issubclass(cls, BaseModel) else cls.__new__(cls)
        for key, each in values.items():
            assign(value, key, each)
        return value
    raise PayloadError(f"a value of type {name} cannot be restored")


def assign(owner: Any, name: str, value: Any) -> None:
    """Bypasses validators, which have seen the value already."""
    if isinstance(owner, BaseModel) and name not in type(owner).model_fields:
        others = owner.__pydantic_private__ if name[0] == "_" else owner.__pydantic_extra__
        if others is not None:
            return others.update({name: value})
    object.__setattr__(owner, name, value)


def pack(data: Any) -> str:
    """Compresses streams and histories, which repeat themselves and can exceed a result's limit."""
    return base64.b64encode(zlib.compress(json.dumps(data).encode())).decode()


def unpack(text: str) -> Any:
    return json.loads(zlib.decompress(base64.b64decode(text)))


def _is_agent(cls: type) -> bool:
    """The frameworks declare their agents as dataclasses, although they are not data."""
    return any(
        base.__name__ in ("Agent", "AbstractAgent")
        and base.__module__.startswith(("agents.", "pydantic_ai."))
        for base in cls.__mro__
    )


def _is_ordinary(value: Any) -> bool:
    modules = {cls.__module__.partition(".")[0] for cls in type(value).__mro__[:-1]}
    foreign = (modules - {"abc", "typing"}) & sys.stdlib_module_names
    has_attributes = hasattr(value, "__dict__") or hasattr(type(value), "__slots__")
    return has_attributes and not foreign and "caxton" not in modules


def _attributes(value: Any) -> list[tuple[str, Any]]:
    if isinstance(value, BaseModel):
        return [*value, *(value.__pydantic_private__ or {}).items()]
    if hasattr(value, "__dict__"):
        return list(vars(value).items())
    members = [each for cls in type(value).__mro__ for each in vars(cls).items()]
    slots = [name for name, member in members if isinstance(member, MemberDescriptorType)]
    return [(name, getattr(value, name)) for name in slots if hasattr(value, name)]
