"""Tells the data that a pass of a handler has created from the data that outlives the pass."""

import asyncio
import dis
import gc
import sys
import threading
import types
from contextvars import Context, ContextVar
from functools import cache
from inspect import getattr_static
from typing import Any, NamedTuple, TypeVar, cast

from caxton._agent_context.installed import is_published
from caxton._engine.invocation import Invocation, current_invocation

T = TypeVar("T")
# These lead to the variables of running code.
_RUNNING = (
    *(types.FrameType, types.CoroutineType, types.GeneratorType, types.AsyncGeneratorType),
    *(asyncio.Future, asyncio.AbstractEventLoop, Context, threading.Thread),
)


def unrecorded(value: T) -> T:
    """Lets a replay omit the changes of an agent's tools to `value`, such as a cache.

    Returns `value`. For a function, this covers the variables of its closure.
    """
    if value is None or isinstance(value, str | bytes | int | float):
        raise TypeError("unrecorded() needs the object or function that holds this value")
    if live := current_invocation.get():
        exempted(live)[id(value)] = value
    return value


def exempted(live: Invocation) -> dict[int, object]:
    values: dict[int, object] = vars(live).setdefault("unrecorded", {})
    return values


def is_own(live: Invocation, module: str | None) -> bool:
    """Whether the module belongs to the application, which may itself be an installed package."""
    package = (module or "").partition(".")[0]
    home = (getattr(live.handler, "__module__", None) or "").partition(".")[0]
    return package != "caxton" and (package == home or not _is_library(module or ""))


@cache
def _is_library(module: str) -> bool:
    loaded = sys.modules.get(module)
    if loaded is not None and not issubclass(type(loaded), types.ModuleType):
        return True  # CFFI, for example, registers other objects.
    path = object.__getattribute__(loaded, "__dict__").get("__file__") if loaded else None
    if module.partition(".")[0] in sys.stdlib_module_names:
        return True
    return isinstance(path, str) and ("-packages" in path or is_published(module, path))


def named_by(handler: object) -> list[object]:
    """Returns the lasting objects that can be found without a search."""
    cells = getattr(handler, "__closure__", None) or ()
    return [*cells, *gc.get_referents(*cells), *getattr(handler, "__globals__", {}).values()]


def lasting(live: Invocation) -> dict[int, object]:
    """Returns the values that searches have found so far."""
    values: dict[int, object] = vars(live).setdefault("lasting", {})
    return values


def outlives(live: Invocation, value: object) -> bool:
    lasting_among(live, [value])
    return id(value) in lasting(live)


def defer(live: Invocation, values: list[object]) -> None:
    """Adds the values to the next search, if one becomes necessary."""
    vars(live).setdefault("lifetime_deferred", {}).update({id(each): each for each in values})


def lasting_among(live: Invocation, values: list[object]) -> None:
    """Notes the values that the handler's closure or a global of the application leads to."""
    # The search is slow, so it covers each object once.
    checked: dict[int, object] = vars(live).setdefault("lifetime_checked", {})
    if all(id(each) in checked for each in values):
        return
    values = [*values, *vars(live).pop("lifetime_deferred", {}).values()]
    missing = set(map(id, values))
    modules = [each for name, each in [*sys.modules.items()] if is_own(live, name)]
    found = [live.handler, *gc.get_referents(*modules)]
    seen = {id(sys.modules), *map(id, prepared(live).registries.values())}
    for each in found:
        if id(each) in missing:
            missing.remove(id(each))
            lasting(live)[id(each)] = each
        if not missing:
            break
        if id(each) not in seen:
            seen.add(id(each))
            found += _referents(live, each)
    checked.update({id(each): each for each in values})


def _referents(live: Invocation, value: Any) -> list[Any]:
    cls = type(value)
    if cls is types.FunctionType:
        shared = value.__globals__ if is_own(live, value.__globals__.get("__name__")) else None
        return [value.__closure__, value.__defaults__, value.__kwdefaults__, vars(value), shared]
    if issubclass(cls, (types.ModuleType, *_RUNNING)):
        return []
    if issubclass(cls, type) and not is_own(live, str(value.__module__)):
        return []
    if str(cls.__module__).startswith("caxton.") and cls.__name__ != "Agent":
        return []
    return gc.get_referents(value)


class Prepared(NamedTuple):
    """The lasting places that a handler fills in each pass, by their names in its code."""

    variables: dict[str, ContextVar[Any]]
    registries: dict[str, dict[Any, Any]]
    functions: set[object]
    # The ids of the registries, each with the last name in the expression of its key.
    keys: set[tuple[int, str]]
    # The ids of the dictionaries whose items may come from other runs.
    caches: set[int]


def prepared(live: Invocation, function: Any = None) -> Prepared:
    """Reads the handler, the `function` and the application's functions that they call."""
    found: Prepared = vars(live).setdefault("prepared", Prepared({}, {}, set(), set(), set()))
    with vars(live).setdefault("context_lock", threading.RLock()):
        # A helper may read what its caller has already stored.
        stored: dict[int, set[int]] = {}
        for each in (pending := [live.handler, function]):
            each = each.__func__ if type(each) is types.MethodType else each
            if issubclass(type(each), type):
                pending += map(vars(each).get, ("__init__", "__enter__", "__aenter__"))
            if type(each) is not types.FunctionType or each in found.functions:
                continue
            found.functions.add(each)
            pending.append(vars(each).get("__wrapped__"))
            if not is_own(live, each.__globals__.get("__name__")):
                continue
            cells = zip(each.__code__.co_freevars, each.__closure__ or (), strict=True)
            scope = each.__globals__ | {k: v for k, cell in cells for v in gc.get_referents(cell)}
            for path, use in _uses(each.__code__):
                value, name = scope.get(path[0]), f"{each.__name__}:{'.'.join(path)}"
                for attribute in path[1:]:
                    value = getattr_static(value, attribute, None)
                if use == "call":
                    pending.append(value)
                    stored.setdefault(id(value), {*map(id, found.registries.values())})
                elif use == "set" and type(value) is ContextVar:
                    found.variables[name] = value
                elif use == "read" and id(value) not in stored.get(id(each), ()):
                    found.caches.add(id(value))
                elif use.startswith("store ") and issubclass(type(value), dict):
                    found.registries[name] = cast("dict[Any, Any]", value)
                    found.keys.add((id(value), use.removeprefix("store ")))
        registries = {k: v for k, v in found.registries.items() if id(v) not in found.caches}
        return found._replace(variables={**found.variables}, registries=registries)


@cache
def _uses(code: types.CodeType) -> list[tuple[tuple[str, ...], str]]:
    """Finds `name(...)`, `name.set(...)` and `name[variable] = ...`, where names may have dots."""
    uses: list[tuple[tuple[str, ...], str]] = []
    paths: dict[object, tuple[str, ...]] = {}
    read: set[tuple[str, ...]] = set()
    op = name = ""
    for each in dis.get_instructions(code):
        # The instructions of one expression start at the same line and column.
        start = each.positions and each.positions[::2]
        last, key, op = op, name, each.opname
        # One instruction can load two variables.
        name = str(each.argval[-1] if "FAST_LOAD" in op or "BORROW_LOAD" in op else each.argval)
        if op in ("LOAD_GLOBAL", "LOAD_DEREF") and each.argval not in code.co_cellvars:
            paths[start] = (each.argval,)
        elif start not in paths:
            continue
        elif op == "LOAD_ATTR":
            paths[start] += (each.argval,)
        elif op.startswith(("CALL", "BINARY", "STORE_SUBSCR")):
            path = paths.pop(start)
            if op.startswith("CALL"):
                uses.append((path[:-1], "set") if path[1:][-1:] == ("set",) else (path, "call"))
            # Code that looks before it stores fills a cache, and all runs share a constant key.
            elif op == "STORE_SUBSCR" and last not in ("LOAD_CONST", "LOAD_SMALL_INT"):
                uses += [] if path in {*read, *paths.values()} else [(path, f"store {key}")]
            if path[1:][-1:] in (("get",), ("setdefault",)):
                path = path[:-1]
                uses += [] if path in read else [(path, "read")]
            read.add(path)
    # An inner function may be a tool, whose stores a replay does not repeat.
    inner = (use for each in code.co_consts if type(each) is types.CodeType for use in _uses(each))
    return uses + [each for each in inner if each[1] == "set"]
