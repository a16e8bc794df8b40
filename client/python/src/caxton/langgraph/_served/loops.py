"""Notices that a loop of equal interrupts has lost an item, which would shift their answers.

Only the variables of the calling code tell such a loop from one that repeats faithfully.
"""

import inspect
from collections import deque
from collections.abc import Iterable
from contextlib import suppress
from itertools import dropwhile, takewhile
from traceback import walk_stack
from types import FrameType
from typing import Any, NamedTuple

from caxton.langgraph._served.identity import fingerprint


class _Variable(NamedTuple):
    # None unless the function owns the variable.
    value: Any
    mark: str
    size: int


Variables = dict[str, _Variable]
_LIBRARIES = ("caxton", "langgraph", "langchain", "langchain_core", "asyncio", "concurrent")


def variables() -> Variables:
    found: Variables = {}
    stack = dropwhile(_is_library, (frame for frame, _ in walk_stack(inspect.currentframe())))
    for depth, frame in enumerate(takewhile(lambda each: not _is_library(each), stack)):
        code, own = frame.f_code, frame.f_locals
        for name, value in ({n: frame.f_globals.get(n, 0) for n in code.co_names} | own).items():
            is_local = name in own and name not in code.co_freevars
            is_list = isinstance(value, list | set | dict | deque)
            with suppress(Exception):  # A variable can hold any object.
                if is_local or is_list:
                    found[f"{depth}/{name}"] = _Variable(
                        value if is_local else None,
                        fingerprint(value)[:8],
                        len(value) if is_list else 0,
                    )
    return found


def changes(first: Variables, second: Variables) -> dict[str, list[str]]:
    """Returns both fingerprints of the variables that were assigned or have shrunk."""
    return {
        name: [old.mark, new.mark]
        for name, new in second.items()
        if (old := first.get(name))
        and old.mark != new.mark
        and (old.value is not new.value or new.size < old.size)
    }


def has_shifted(now: Variables, earlier: dict[str, list[str]], answers: Iterable[Any]) -> bool:
    """Whether this interrupt has the item that the next one had before."""
    shifted, given = False, {fingerprint(each)[:8] for each in answers}
    for name in now.keys() & earlier.keys():
        (value, mark, _), (own, following) = now[name], earlier[name]
        # An index, a total or the last answer is the same for whichever item is in this place.
        if mark == own and isinstance(value, str | dict) and value and mark not in given:
            return False
        shifted |= mark == following
    return shifted


def _is_library(frame: FrameType) -> bool:
    return frame.f_globals.get("__name__", "").partition(".")[0] in _LIBRARIES
