"""Notices that a loop of equal interrupts has lost an item, which would shift their answers.

Only the variables of the calling code tell such a loop from one that repeats faithfully.
"""

import dis
import inspect
from collections import deque
from contextlib import suppress
from datetime import date
from functools import lru_cache
from itertools import dropwhile, islice, takewhile
from numbers import Number
from pathlib import PurePath
from traceback import walk_stack
from types import CodeType, FrameType
from typing import Any, NamedTuple
from uuid import UUID

from caxton.langgraph._served.identity import fingerprint


class _Variable(NamedTuple):
    # None unless the variable may hold the current item.
    value: Any
    mark: str
    size: int


Variables = dict[str, _Variable]
_LIBRARIES = ("caxton", "langgraph", "langchain", "langchain_core", "asyncio", "concurrent")
_PARTS_MAX = 200


def variables() -> Variables:
    found: Variables = {}
    stack = dropwhile(_is_library, (frame for frame, _ in walk_stack(inspect.currentframe())))
    for depth, frame in enumerate(takewhile(lambda each: not _is_library(each), stack)):
        code, own = frame.f_code, frame.f_locals
        items = _item_names(code, frame.f_lineno)
        for name, value in ({n: frame.f_globals.get(n, 0) for n in code.co_names} | own).items():
            is_item = name in own and name not in code.co_freevars and name in items
            with suppress(Exception):  # A variable can hold any object.
                if (
                    is_list := isinstance(value, list | set | dict | frozendict | deque)
                ) or is_item:
                    found[f"{depth}/{name}"] = _Variable(
                        value if is_item else None, _mark(value), len(value) if is_list else 0
                    )
    return found


def changes(first: Variables, second: Variables) -> dict[str, list[str]]:
    """Returns both marks of the variables that tell two items apart."""
    return {
        name: [old.mark, new.mark]
        for name, new in second.items()
        if (old := first.get(name))
        and old.mark != new.mark
        and (old.value is not new.value or new.size < old.size)
    }


def has_shifted(now: Variables, earlier: dict[str, list[str]]) -> bool:
    """Whether this interrupt has the item that the next one had before."""
    return any(now[name].mark == earlier[name][1] for name in now.keys() & earlier.keys())


@lru_cache(256)
def _item_names(code: CodeType, line: int) -> set[str]:
    """Returns the targets of `for` loops, and the variables that are read from this line on."""
    targets, used, in_target = set[str](), set[str](), False
    for each in dis.get_instructions(code):
        kinds = [part for part in each.opname.split("_") if part in ("LOAD", "STORE")]
        if "FAST" in each.opname or "DEREF" in each.opname:
            # One instruction can access two variables.
            names = each.argval if isinstance(each.argval, tuple) else [each.argval]
            for kind, name in zip(kinds, names, strict=False):
                if in_target := in_target and kind == "STORE":
                    targets.add(name)
                elif kind == "LOAD" and each.positions and (each.positions.lineno or 0) >= line:
                    used.add(name)
        elif not each.opname.startswith(("UNPACK", "EXTENDED")):
            in_target = each.opname == "FOR_ITER"
    return targets | used


def _mark(value: Any) -> str:
    """Reads a bounded part of the value, and does not evaluate a lazy object."""
    parts, seen = [value], list[object]()
    for each in parts:
        if isinstance(each, str | bytes | Number | UUID | date | PurePath | None):
            seen.append(str(each))
        elif isinstance(each, set | frozenset):
            seen.append(len(each))
        else:
            if not isinstance(each, dict | frozendict | list | tuple | deque):
                slots = {name: getattr(each, name, None) for name in getattr(each, "__slots__", ())}
                each = dict(getattr(each, "__dict__", slots))
            seen.append(len(each))
            parts += islice(
                each.values() if isinstance(each, dict | frozendict) else each,
                _PARTS_MAX - len(parts),
            )
    return fingerprint(seen)[:8]


def _is_library(frame: FrameType) -> bool:
    return frame.f_globals.get("__name__", "").partition(".")[0] in _LIBRARIES
