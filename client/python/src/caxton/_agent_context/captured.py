"""Lists the data that a tool can reach apart from the recorded part of its context."""

import asyncio
import logging
import queue
import re
import threading
import zlib
from collections import Counter, deque
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from itertools import count
from types import CellType, FunctionType, MethodType, SimpleNamespace
from typing import Any, NamedTuple

from caxton._agent_context.lifetime import exempted, is_own, lasting, named_by, prepared
from caxton._agent_context.logins import hidden_in, login_of
from caxton._agent_context.snapshot import storage_of
from caxton._agent_context.values import Entry, _attributes, _is_agent, _leaf, is_proxy
from caxton._engine.invocation import Invocation, current_invocation

_COLLECTIONS = (list, tuple, set, frozenset, deque)
_SCALARS = {str, int, float, bool, bytes, type(None)}
# The public attributes that lead from a sub-agent to the functions of its tools.
_TO_TOOLS = (
    *("tools", "toolsets", "handoffs", "wrapped"),
    *("function", "__wrapped__", "on_invoke_tool"),
)
# A `close` method alone proves nothing, because responses, cursors and images have one too.
_CLIENT = re.compile(r"(Client|ServiceResource)$")
_CONNECTION = re.compile(
    r"(Connection|Session|Pool|Engine|Channel|Driver|Redis|Socket|Executor)$", re.IGNORECASE
)
_CLOSERS = ("close", "aclose", "dispose", "shutdown")
_WITHOUT_DATA = (
    *(type(threading.Lock()), type(threading.RLock()), threading.Semaphore),
    *(asyncio.Lock, asyncio.Semaphore, logging.Logger),
)
# The content of a value that is recorded, exempt, lasting or listed under another name.
ELSEWHERE = ...


class Part(NamedTuple):
    holder: object
    value: object
    # Leaves out the members that are parts themselves.
    content: object
    size: float


def reachable(
    live: Invocation,
    roots: list[tuple[str, object]],
    recorded: frozenset[int],
    contents: bool = True,
) -> dict[str, Part]:
    """Without `contents`, lists only objects and variables, which is much faster."""
    if all(each is None for _, each in roots):
        return {}
    seen = {*recorded, *exempted(live), *map(id, named_by(live.handler))}
    seen.update(lasting(live) if contents else ())
    seen.update(map(id, prepared(live).registries.values()))
    parts: dict[str, Part] = {}
    uses: Counter[str] = Counter()
    found: list[tuple[str, Any, Any]] = [(name, each, each) for name, each in roots]
    for name, holder, value in found:
        if type(value) is CellType:
            if id(value) in seen:
                continue
            seen.add(id(holder := value))
            try:
                value = holder.cell_contents
            except ValueError:  # The variable has no value yet.
                value = None
        uses[name] += 1
        name += f"#{uses[name]}" if uses[name] > 1 else ""
        if type(value) not in _SCALARS and id(value) in seen:
            parts[name] = Part(holder, value, ELSEWHERE, 0)
            continue
        members: list[tuple[str, object]] = []
        state: tuple[object, float] = None, 0
        # An object that cannot be inspected, such as a dead proxy, counts as a client.
        with suppress(Exception):
            if type(value) not in _SCALARS:
                seen.add(id(value))
                members = list(_members(live, name, value))
            state = _state(live, value, members) if contents else state
        parts[name] = Part(holder, value, *state)
        if not contents and type(value) in (list, dict):
            members = [each for each in members if not _is_row(live, each[1])]
        found += ((k, value, v) for k, v in members if contents or type(v) not in _SCALARS)
    return parts


def _is_row(live: Invocation, value: Any) -> bool:
    """A dataclass of scalars leads nowhere, and is recorded with its collection."""
    cls: Any = type(value)
    if not hasattr(cls, "__dataclass_fields__") or not is_own(live, cls.__module__):
        return False
    return _SCALARS.issuperset([type(each) for _, each in _attributes(value)])


def captures_nothing(tool: object) -> bool:
    if type(tool) is not FunctionType or tool.__closure__ or vars(tool):
        return False
    if (live := current_invocation.get()) and any(prepared(live, maker_of(tool))[:2]):
        return False
    defaults = *(tool.__defaults__ or ()), *(tool.__kwdefaults__ or {}).values()
    return all(type(each) in _SCALARS for each in defaults)


def maker_of(function: FunctionType) -> object:
    """Returns the global function that defines an inner function."""
    outer, is_inner, _ = function.__qualname__.partition(".<locals>")
    return function.__globals__.get(outer) if is_inner else None


def is_client(live: Invocation, value: Any) -> bool:
    """A tool may open a client on first use, which a later tool then does again."""
    cls = type(value)
    if cls in _SCALARS:
        return False
    if id(value) in exempted(live) or issubclass(cls, _WITHOUT_DATA) or _connects(live, cls):
        return True
    if not is_own(live, cls.__module__) or issubclass(cls, (dict, *_COLLECTIONS)):
        return False
    fields = _attributes(value)
    rest = {k: v for k, v in fields if not _connects(live, type(v))}
    if len(rest) == len(fields):
        return False
    # An object with both a connection and data may be a result.
    data = {k for k, v in rest.items() if not issubclass(type(v), _WITHOUT_DATA)}
    return bool(_CLIENT.search(cls.__name__)) or data.issubset(login_of(value))


def _connects(live: Invocation, cls: type) -> bool:
    return any(
        not is_own(live, base.__module__)
        for base in cls.__mro__
        if _CLIENT.search(base.__name__)
        or (_CONNECTION.search(base.__name__) and any(hasattr(cls, m) for m in _CLOSERS))
    )


def is_item(live: Invocation, value: object) -> bool:
    """The application's own objects in a list are results, even if they hold a client."""
    if id(value) in exempted(live):
        return False
    return is_own(live, type(value).__module__) or not is_client(live, value)


def _state(live: Invocation, value: Any, members: list[tuple[str, object]]) -> tuple[object, float]:
    if type(value) in _SCALARS:
        return value, len(value) if isinstance(value, str | bytes) else value or 0
    if leaf := _leaf(value, ""):
        return leaf, 0
    if isinstance(value, _COLLECTIONS):
        items = [v if type(v) in _SCALARS else ... for v in [*value] if is_item(live, v)]
        return sorted(items, key=repr) if isinstance(value, set) else items, len(items)
    if isinstance(value, asyncio.Queue | queue.Queue | queue.SimpleQueue):
        # A consumer that has taken an item meanwhile waits on another future.
        waits = [(id(each), each) for each in [*getattr(value, "_getters", ())]]
        return (value.qsize(), getattr(value, "unfinished_tasks", 0), waits), 0
    if isinstance(value, asyncio.Event | threading.Event):
        return value.is_set(), 0
    if type(value) in (asyncio.Future, Future):
        return value.done(), 0
    if isinstance(value, dict) or _is_record(live, value):
        names = [k for k, v in members if v is not None and not is_client(live, v)]
        # Opening a connection hides an object's credentials.
        login = () if isinstance(value, dict) else login_of(value)
        names = [k for k in names if k.rpartition(".")[2] not in login]
        return names, len(names)
    if type(value) is count:
        return repr(value), 0
    with suppress(TypeError, ValueError, BufferError):
        return zlib.crc32(value), 0  # An array.
    return None if is_proxy(value) or is_client(live, value) else type(value).__name__, 0


def _is_record(live: Invocation, value: object) -> bool:
    cls: Any = type(value)
    return cls in (SimpleNamespace, Entry) or (is_own(live, cls.__module__) and not _is_agent(cls))


def is_framework(cls: Any) -> bool:
    return _is_agent(cls) or cls.__module__.startswith(("agents.", "pydantic_ai."))


def _members(live: Invocation, name: str, value: Any) -> Iterator[tuple[str, object]]:
    cls = type(value)
    if isinstance(value, dict | frozendict):
        storage: Any = storage_of(value) if isinstance(value, dict) else frozendict
        for key, each in [*storage.items(value)]:
            yield f"{name}[{repr(key)[:40] if type(key) in _SCALARS else '...'}]", each
    elif isinstance(value, list | tuple | deque):
        yield from ((f"{name}[{n}]", v) for n, v in enumerate([*value]) if type(v) not in _SCALARS)
    elif cls is partial:
        yield from ((name, value.func), *value.keywords.items())
        yield from ((f"argument {n}", each) for n, each in enumerate(value.args, 1))
    elif cls in (MethodType, type([].append), type({}.__setitem__)):
        yield from (("self", value.__self__), (name, getattr(value, "__func__", None)))
    elif cls is FunctionType and is_own(live, value.__globals__.get("__name__")):
        code = value.__code__
        yield from zip(code.co_freevars, value.__closure__ or (), strict=True)
        parameters = code.co_varnames[: code.co_argcount]
        yield from zip(parameters[::-1], (value.__defaults__ or ())[::-1], strict=False)
        yield from (value.__kwdefaults__ or {}).items()
    elif _is_record(live, value) and not isinstance(value, type):
        hidden = hidden_in(value)
        yield from ((f"{name}.{k}", v) for k, v in _attributes(value) if k not in hidden)
    elif cls is FunctionType or is_framework(cls):
        for attribute in _TO_TOOLS:
            with suppress(Exception):
                yield f"{name}.{attribute}", object.__getattribute__(value, attribute)
