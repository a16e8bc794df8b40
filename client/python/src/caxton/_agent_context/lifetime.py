"""Tells the data that a pass of a handler has created from the data that outlives the pass."""

import asyncio
import gc
import sys
import threading
import types
from contextvars import Context
from functools import cache
from typing import Any, TypeVar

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
    path = object.__getattribute__(loaded, "__dict__").get("__file__") if loaded else None
    return module.partition(".")[0] in sys.stdlib_module_names or "-packages" in (path or "")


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
    seen = {id(sys.modules)}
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
