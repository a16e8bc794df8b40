"""JSON for values without a declared type. All but scalars are `[kind, class, content]`."""

import base64
import gc
import ipaddress
import json
import sys
import zlib
from collections import Counter, OrderedDict, defaultdict, deque
from contextlib import suppress
from dataclasses import is_dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from functools import cache, lru_cache, partial
from io import BytesIO, StringIO
from pathlib import Path, PurePosixPath, PureWindowsPath
from pkgutil import resolve_name
from types import CellType, FunctionType, MemberDescriptorType, SimpleNamespace
from typing import Any
from uuid import UUID
from weakref import ProxyTypes
from zoneinfo import ZoneInfo

from pydantic import AnyUrl, BaseModel, TypeAdapter
from pydantic_core import MultiHostUrl, Url

from caxton._agent_context.snapshot import Snapshot, own_dict, storage_of
from caxton._failures import causes, classes
from caxton._failures.responses import message_of
from caxton.errors import PayloadError

_TEXTS = (Decimal, UUID, date, datetime, time, timedelta, type(Path()))
_SEQUENCES = (list, tuple, set, frozenset, deque)
_MAPPINGS = (dict, OrderedDict, Counter, defaultdict)
# Their constructors accept what `str` returns.
_PRINTED = {Url, MultiHostUrl, Fraction, complex, PurePosixPath, PureWindowsPath, ZoneInfo} | {
    getattr(ipaddress, f"IPv{n}{kind}")
    for n in "46"
    for kind in ("Address", "Network", "Interface")
}
_SCALARS: tuple[Any, ...] = (str, int, float, bytes)
_BUFFERS = (StringIO, BytesIO, bytearray)
# A factory that uses only these names has no side effects, and always returns the same.
_PURE = {"collections", *(cls.__name__ for cls in (*_SCALARS, *_SEQUENCES, *_MAPPINGS, Decimal))}
_FIELDS_SET = "__pydantic_fields_set__"
# Marks a tuple or set, whose members cannot be linked to their parents afterwards.
_FIXED = 0
# The members of a set or tuple are frozen once for each path to them.
_CYCLES_MAX, _DEPTH_MAX = 2_000, 150
_TANGLED_FIELDS_MAX = 8
_TANGLED = "tangled"
_adapter: Any = cache(TypeAdapter)


class Roots:
    """Has the context and each captured object as attributes, and what to skip within each."""

    __slots__ = ("__dict__", "__weakref__", "skips")

    def __init__(self, context: object) -> None:
        self.context = context
        self.skips: dict[str, frozenset[object]] = {"context": frozenset()}


class Entry:
    """Presents one run's item of a dictionary that many runs share as the attribute `value`."""

    def __init__(self, registry: dict[Any, Any], key: object) -> None:
        self.registry, self.key = registry, key

    @property
    def value(self) -> Any:
        return self.registry.get(self.key, ...)

    @value.setter
    def value(self, value: object) -> None:
        self.registry[self.key] = value

    @value.deleter
    def value(self) -> None:
        self.registry.pop(self.key, None)


def freeze(
    value: Any,
    outer: tuple[int, ...] = (),
    strict: bool = False,
    seen: Snapshot | None = None,
    skip: frozenset[object] = frozenset(),
) -> Any:
    """A part that is not data, such as a client, is `opaque`, or an error if `strict`.

    `skip` has the ids of further opaque parts, and an `(id, name)` for each attribute to omit.
    """
    cls: Any = type(value)
    if value is None or cls in (str, int, bool):
        return value
    name, inner = classes.name_of(cls), (*outer, id(value))
    if cls is Roots:
        roots = [*vars(value).items()]
        return [
            "object",
            name,
            {k: freeze_graph(v, seen, value.skips.get(k, frozenset())) for k, v in roots},
        ]
    if id(value) in skip or (is_proxy(value) and not strict and (skip or _is_dead(value))):
        if seen:
            seen.opaque.append(value)
        return ["opaque", name, id(value)]
    if strict and is_proxy(value) and _is_dead(value):
        raise PayloadError(f"a value of type {name} is not plain data")
    if seen and id(value) in seen.flat:
        return seen.flat[id(value)]
    if cls not in (dict, list) and (leaf := _leaf(value, name)):
        if seen and leaf[0] in ("buffer", "error"):
            seen.checks.append(lambda: _leaf(value, name) == leaf)
        return leaf
    if seen and id(value) in seen.tangled:
        seen.opaque.append(value)
        return ["opaque", f"{name}|{_TANGLED}", id(value)]
    if seen and (len(outer) > _DEPTH_MAX or seen.cycles > _CYCLES_MAX + len(seen.ids)):
        # The root's other fields can still be recorded.
        seen.tangled.add(inner[:2][-1])
        raise RecursionError
    if seen and _FIXED not in outer and id(value) in seen.cyclic and id(value) not in outer:
        seen.cyclic.update(outer)
        return ["alias", name, None]
    if id(value) not in outer:
        if seen and isinstance(value, (dict, list, set, deque)):
            seen.add(value)
        # A subclass with attributes is more than its items.
        bare = isinstance(value, (dict, *_SEQUENCES)) and not own_dict(value)
        if bare and isinstance(value, _SEQUENCES):
            inner += () if isinstance(value, list | deque) else (_FIXED,)
            # Captured vectors are large. JSON keeps a fraction exactly, and none equals an int.
            plain = float if skip and cls is list else None
            items = [
                v if type(v) is plain and v % 1 > 0 else freeze(v, inner, strict, seen, skip)
                for v in list(value)
            ]
            if isinstance(value, deque) and value.maxlen is not None:
                name += f"|{value.maxlen}"
            return [
                "items",
                name,
                sorted(items, key=repr) if isinstance(value, (set, frozenset)) else items,
            ]
        if isinstance(value, dict) and (bare or not strict):
            pairs = list(storage_of(value).items(value))
            content = {
                json.dumps(freeze(k)): freeze(v, inner, strict, seen, skip) for k, v in pairs
            }
            if not bare:
                name += "|?"
            elif isinstance(value, defaultdict) and value.default_factory:
                name += f"|{_factory_name(value.default_factory)}"
            if seen and bare and all(type(v) in _SCALARS for _, v in pairs):
                seen.flat[id(value)] = ["dict", name, content]
            return ["dict", name, content]
        declared = is_dataclass(cls) or issubclass(cls, BaseModel | SimpleNamespace | CellType)
        if cls is Entry:
            declared, item = True, value.value
            if seen:
                seen.checks.append(lambda: value.value is item)
        if (declared or _is_ordinary(value)) and not _is_agent(cls):
            if seen:
                seen.add(value)
            # An undeclared object that holds anything but data is a service with its own state.
            whole = strict or bool(outer and not declared)
            try:
                return [
                    "object",
                    name,
                    {
                        k: freeze(v, inner, whole, seen, skip)
                        for k, v in _attributes(value)
                        if (id(value), k) not in skip
                    },
                ]
            except PayloadError:
                if seen and id(value) in seen.cyclic:
                    seen.cyclic.clear()
                    seen.cycles += 1
    if seen and id(value) in outer and _FIXED not in outer:
        seen.cyclic.update(outer)
        return ["parent", name, len(outer) - outer.index(id(value))]
    if strict:
        raise PayloadError(f"a value of type {name} is not plain data")
    if seen:
        seen.cycles += id(value) in outer
        seen.opaque.append(value)
    return ["opaque", name, id(value)]


def freeze_graph(
    value: Any, seen: Snapshot | None = None, skip: frozenset[object] = frozenset()
) -> Any:
    """Keeps cycles. A graph that is too deep or too dense is opaque."""
    seen = seen or Snapshot()
    for _ in range(_TANGLED_FIELDS_MAX):
        seen.cycles, seen.cyclic = 0, set()
        with suppress(RecursionError):
            return freeze(value, seen=seen, skip=skip)
    seen.tangled.add(id(value))
    return freeze(value, seen=seen, skip=skip)


def is_proxy(value: object) -> bool:
    return type(value) in ProxyTypes


def is_constant(value: Any) -> bool:
    if is_proxy(value):
        return False
    if type(value) is frozendict:
        return all(map(is_constant, value.items()))
    if isinstance(value, tuple | frozenset):
        return all(map(is_constant, value))
    return value is None or (not isinstance(value, _BUFFERS) and bool(_leaf(value, "")))


def _is_dead(proxy: object) -> bool:
    try:
        return not proxy.__class__
    except ReferenceError:
        return True


@lru_cache(maxsize=1024)
def _may_be_leaf(cls: Any) -> bool:
    return issubclass(
        cls,
        (*_SCALARS, *_TEXTS, *_PRINTED, *_BUFFERS, Enum, AnyUrl, range, BaseException, frozendict),
    )


def _leaf(value: Any, name: str) -> Any:
    cls: Any = type(value)
    if not _may_be_leaf(cls):
        return None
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
    if cls in _PRINTED or isinstance(value, AnyUrl):
        return ["printed", name, str(value)]
    if cls is frozendict and is_constant(value):
        return ["frozendict", name, [[freeze(k), freeze(v)] for k, v in value.items()]]
    if cls is range:
        return ["range", name, [value.start, value.stop, value.step]]
    if cls is bytearray:
        return ["buffer", name, [value.hex(), 0]]
    if cls in _BUFFERS and not value.closed:
        text = value.getvalue()
        return ["buffer", name, [text if cls is StringIO else text.hex(), len(text) - value.tell()]]
    if isinstance(value, BaseException):
        return ["error", name, [cls.__name__, message_of(value), causes.capture(value, 65_536, 3)]]
    if issubclass(cls, _SCALARS) and not getattr(value, "__dict__", None):
        base = next(each for each in _SCALARS if issubclass(cls, each))
        return ["scalar", name, freeze(base.__getnewargs__(value)[0])]
    return None


def thaw(data: Any) -> Any:
    if not isinstance(data, list):
        return data
    try:
        return _thawed(*data)
    except PayloadError:
        raise
    except Exception as error:
        name = data[1].partition("|")[0]
        raise PayloadError(f"a value of type {name} cannot be restored") from error


def _thawed(kind: str, name: str, content: Any) -> Any:
    name, _, option = name.partition("|")
    if option == _TANGLED:
        raise PayloadError(
            f"a {name} with a chain of more than {_DEPTH_MAX} objects, or with many cycles through "
            "sets or tuples, cannot be restored. Link its objects by id"
        )
    if kind in ("parent", "alias"):  # `Objects` adds the link.
        return None
    if kind == "error":
        return causes.rebuild(*content)
    if kind == "frozendict":
        return frozendict((thaw(key), thaw(each)) for key, each in content)
    if kind == "range":
        return range(*content)
    if kind in ("float", "bytes"):
        return float.fromhex(content) if kind == "float" else bytes.fromhex(content)
    if kind == "datetime":
        moment = datetime.fromisoformat(content[0])
        return moment.astimezone(ZoneInfo(content[1])) if content[1] else moment
    cls = classes.find(name, object)[-1]
    if kind == "text" and cls in _TEXTS:
        return _adapter(cls).validate_python(content)
    if (kind == "enum" and issubclass(cls, Enum)) or (
        kind == "printed" and issubclass(cls, (AnyUrl, *_PRINTED))
    ):
        return cls(thaw(content))
    if kind == "buffer" and cls in _BUFFERS:
        return refilled(cls(), *content)
    if kind == "scalar":
        value = thaw(content)
        return type(value).__new__(cls, value)
    if kind in ("items", "dict") and option != "?":
        # The constructor of a subclass may take other arguments.
        base = next(each for each in cls.__mro__ if each in (*_SEQUENCES, *_MAPPINGS))
        args: list[Any]
        if kind == "items":
            args = [list(map(thaw, content)), *([int(option)] if option else [])]
        else:
            args = [_factory(option)] if base is defaultdict else []
            args.append({thaw(json.loads(key)): thaw(each) for key, each in content.items()})
        value = base.__new__(cls, *args)
        if base not in (tuple, frozenset):
            base.__init__(value, *args)
        return value
    if kind == "object":
        values = {key: thaw(each) for key, each in content.items()}
        public = {key: each for key, each in values.items() if key[0] != "_"}
        value = cls.model_construct(**public) if issubclass(cls, BaseModel) else cls.__new__(cls)
        for key, each in values.items():
            assign(value, key, each)
        return value
    raise TypeError("not data")


def refilled(buffer: Any, text: str, unread: int) -> Any:
    content: Any = text if isinstance(buffer, StringIO) else bytes.fromhex(text)
    if isinstance(buffer, bytearray):
        buffer[:] = content
    else:
        buffer.truncate(buffer.seek(0))
        buffer.seek(buffer.write(content) - unread)
    return buffer


def _factory_name(factory: Any) -> str:
    """A lambda has no name to find it by, so its result stands for it."""
    if isinstance(factory, partial) and factory.func is thaw:
        return "=" + json.dumps(factory.args[0])
    if isinstance(factory, FunctionType) and factory.__name__ == "<lambda>":
        code = factory.__code__
        if not code.co_freevars and not code.co_argcount and _PURE.issuperset(code.co_names):
            return "=" + json.dumps(freeze(factory()))
    named: Any = factory
    return classes.name_of(named) if isinstance(factory, type | FunctionType) else "?"


def _factory(name: str) -> Any:
    if name.startswith("="):
        (factory := partial(thaw, json.loads(name[1:])))()
        return factory
    return (classes.find(name, object) or [resolve_name(name)])[-1] if name else None


def assign(owner: Any, name: str, value: Any) -> None:
    """Bypasses validators, which have seen the value already."""
    if isinstance(owner, BaseModel) and name not in (_FIELDS_SET, *type(owner).model_fields):
        others = owner.__pydantic_private__ if name[0] == "_" else owner.__pydantic_extra__
        if (
            name[0] == "_"
            and name not in owner.__private_attributes__
            and owner.__pydantic_extra__ is not None
        ):
            others = owner.__pydantic_extra__
        if others is not None:
            return others.update({name: value})
    object.__setattr__(owner, name, value)


def pack(data: Any) -> str:
    """Compresses streams and histories, which repeat themselves and can exceed a result's limit."""
    return base64.b64encode(zlib.compress(json.dumps(data).encode())).decode()


def unpack(text: str) -> Any:
    return json.loads(zlib.decompress(base64.b64decode(text)))


@lru_cache(maxsize=1024)
def _is_agent(cls: Any) -> bool:
    """The frameworks declare their agents as dataclasses, although they are not data."""
    return any(
        base.__name__ in ("Agent", "AbstractAgent")
        and base.__module__.startswith(("agents.", "pydantic_ai."))
        for base in cls.__mro__
    )


def _is_ordinary(value: Any) -> bool:
    modules = {cls.__module__.partition(".")[0] for cls in type(value).__mro__[:-1]}
    foreign = (modules - {"abc", "typing"}) & sys.stdlib_module_names
    has_attributes = own_dict(value) is not None or hasattr(type(value), "__slots__")
    return has_attributes and not foreign and "caxton" not in modules


@lru_cache(maxsize=1024)
def _slots(cls: Any) -> list[tuple[str, Any]]:
    members = (m for base in cls.__mro__ if "__slots__" in vars(base) for m in vars(base).items())
    return [each for each in members if isinstance(each[1], MemberDescriptorType)]


def _attributes(value: Any) -> list[tuple[str, Any]]:
    if type(value) is Entry:
        return [] if (item := value.value) is ... else [("value", item)]
    if type(value) is CellType:
        return [("cell_contents", each) for each in gc.get_referents(value)]
    if BaseModel in type(value).__mro__:
        private = (value.__pydantic_private__ or {}).items()
        return [*BaseModel.__iter__(value), *private, (_FIELDS_SET, value.model_fields_set)]
    filled = []
    cls: Any = type(value)
    for name, member in _slots(cls):
        with suppress(AttributeError):
            filled.append((name, member.__get__(value)))
    return [*(own_dict(value) or {}).items(), *filled]
