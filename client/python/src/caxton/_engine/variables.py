"""Reads the variables of the user's code that makes a call, because they usually name its item."""

import sys
from collections.abc import Iterator
from contextlib import suppress
from inspect import CO_OPTIMIZED
from types import FrameType
from typing import Any, NamedTuple
from uuid import UUID

from caxton._engine.blocked import awaited_by

_LIBRARIES = {*sys.stdlib_module_names, "anyio", "caxton", "deepagents", "langsmith", "pydantic"}
_ID_FIELDS = ("id", "key", "name", "email")
_VARIABLES_MAX, _TEXT_MAX, _FIELDS_MAX, _NUMBER_MAX = 16, 200, 100, 10**30


class Variable(NamedTuple):
    name: str
    value: str | int
    is_argument: bool


def callers_variables(inherited: tuple[Variable, ...]) -> tuple[Variable, ...]:
    """Returns short texts and numbers, from the innermost function to the start of the task."""
    found: dict[str, Variable] = {}
    frame: FrameType | None = sys._getframe(1)
    while frame and frame.f_globals.get("__name__") != "asyncio.events":
        for variable in _variables(frame):
            found.setdefault(variable.name, variable)
        frame = frame.f_back
    return (*found.values(), *(v for v in inherited if v.name not in found))[:_VARIABLES_MAX]


def coroutine_variables(coroutine: Any) -> Iterator[Variable]:
    """Includes those of the coroutines that it awaits, unless it is running."""
    while frame := getattr(coroutine, "cr_frame", None):
        yield from _variables(frame)
        coroutine = awaited_by(coroutine)


def is_library(frame: FrameType) -> bool:
    package = str(frame.f_globals.get("__name__")).partition(".")[0]
    return package in _LIBRARIES or package.startswith(("langchain", "langgraph"))


def _variables(frame: FrameType) -> Iterator[Variable]:
    if not is_library(frame) and (code := frame.f_code).co_flags & CO_OPTIMIZED:
        arguments = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        for name, value in [*frame.f_locals.items()]:
            for field, plain in _plain_values(name, value):
                yield Variable(field, plain, name in arguments)


def _plain_values(name: str, value: Any) -> Iterator[tuple[str, str | int]]:
    if plain := _plain(value):
        yield name, plain[0]
        return
    # A model gives its messages and tool calls new ids each time.
    if str(type(value).__module__).startswith("langchain") or (
        type(value) is dict and "args" in value
    ):
        return
    with suppress(Exception):  # Any object may be in a variable, and other threads may use it.
        is_mapping = type(value) in (dict, frozendict)
        fields = value if is_mapping else object.__getattribute__(value, "__dict__")
        for field, part in [*fields.items()] if len(fields) <= _FIELDS_MAX else ():
            if str(field).lower().endswith(_ID_FIELDS) and (plain := _plain(part)):
                yield f"{name}.{field}", plain[0]


def _plain(value: Any) -> list[str | int]:
    if type(value) is int and abs(value) < _NUMBER_MAX:
        return [value]
    return [str(value)] if type(value) in (str, UUID) and len(str(value)) <= _TEXT_MAX else []
