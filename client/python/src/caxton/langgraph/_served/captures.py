"""Describes the item that a function works on when it is not among its arguments.

A closure, a tool's fields or a config often name it. They also hold counters, logs and times, which
change between the executions of a node, so only the values that can be identifiers count.
"""

import dis
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import is_dataclass
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import lru_cache, partial
from pathlib import PurePath
from types import CodeType, FunctionType, MethodType, ModuleType
from typing import Any
from uuid import UUID

from langchain_core.messages import BaseMessage
from langchain_core.runnables import Runnable
from langchain_core.tools import BaseTool

from caxton.langgraph._served.identity import ITEMS_MAX, fingerprint, outline

# Enough for a graph's tool that is wrapped by a decorator, and for data with two levels.
_CODE_DEPTH, _DATA_DEPTH = 12, 2
_CODE_FIELDS = ("bound", "func", "afunc", "coroutine", "_tools_by_name", "nodes")
Parts = Iterable[tuple[Any, Any]]


class Captures:
    def __init__(self) -> None:
        # An object counts as it was first seen, so it never tells apart the calls that share it.
        self._seen: dict[tuple[int, int], tuple[object, str]] = {}

    def digest(self, value: Any, depth: int = _CODE_DEPTH) -> str:
        kind = type(value)
        if kind is date or issubclass(kind, str | int | UUID | Enum | Decimal | PurePath):
            return outline(value)
        if value is None or kind in (list, set, bytes, float):
            return ""
        if depth and (key := (id(value), depth)) not in self._seen:
            parts = []
            with suppress(Exception):  # Any object may be captured, and other threads may use it.
                inner, below = _parts(value, depth - 1)
                parts = [(n, each) for n, part in inner if (each := self.digest(part, below))]
            self._seen[key] = value, fingerprint(sorted(parts))[:16] if parts else ""
        return self._seen[key][1] if depth else ""


def _parts(value: Any, depth: int) -> tuple[Parts, int]:
    kind = type(value)
    if kind is FunctionType:
        return _variables(value), depth
    if kind is MethodType:
        return enumerate((value.__func__, value.__self__)), depth
    if kind is partial:
        return enumerate((value.func, value.args, *value.keywords.values())), depth
    if issubclass(kind, tuple):
        return enumerate(value[:ITEMS_MAX]), depth
    if issubclass(kind, type | ModuleType) or kind.__module__.startswith("caxton."):
        return (), 0
    if issubclass(kind, BaseMessage):
        return [("", value.text if value.type in ("human", "system") else None)], depth
    if issubclass(kind, BaseTool):
        own = vars(value).keys() - BaseTool.model_fields.keys() | {"metadata"}
        return [(name, getattr(value, name)) for name in own], depth
    if issubclass(kind, Runnable) or kind.__name__ == "PregelNode":
        code = ((name, vars(value).get(name)) for name in _CODE_FIELDS)
        return [(n, (*each.values(),) if type(each) is dict else each) for n, each in code], depth
    return _fields(value), min(depth, _DATA_DEPTH - 1)


def _variables(function: FunctionType) -> Parts:
    code = function.__code__
    for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # The variable has no value yet.
            if name not in _assigned(code):
                yield name, cell.cell_contents
    yield "", (*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())


@lru_cache(maxsize=4096)
def _assigned(code: CodeType) -> set[str]:
    return {each.argval for each in dis.get_instructions(code) if each.opname == "STORE_DEREF"}


def _fields(value: Any) -> Parts:
    if is_dataclass(type(value)):
        value = {name: getattr(value, name, None) for name in value.__dataclass_fields__}
    elif not issubclass(type(value), dict | frozendict):
        value = object.__getattribute__(value, "__dict__")
    for name, part in dict(value).items() if len(value) <= ITEMS_MAX else ():
        # Other numbers in an object are usually counters.
        if type(name) is str and (name.lower().endswith("id") or not issubclass(type(part), int)):
            yield name, part
