"""Notices a replay that gives an effect other arguments than it was recorded with."""

import zlib
from collections.abc import Iterable, Iterator
from dataclasses import is_dataclass
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import partial
from itertools import islice
from pathlib import PurePath
from types import FunctionType, MethodType
from typing import Any
from uuid import UUID

from caxton._engine.history import History
from caxton._engine.scope import Operation
from caxton._log import log
from caxton.errors import FinalFailure

# Larger arguments, such as a whole conversation, would cost more in each turn than in the last.
_PARTS_MAX = 200
_SCALARS = (str, bytes, float, type(None), Decimal, UUID, date, Enum, PurePath)
_ADVICE = "Sort sets, and take times, random values and outside data from the run or a step"


class ArgumentGuard:
    """A difference alone is only logged, because a timestamp among the arguments is harmless."""

    def __init__(self, history: History) -> None:
        self._history = history
        # The recorded digests that this pass did not give to their effects.
        self._displaced: dict[int, str] = {}

    def note(self, operation: Operation, call: tuple[Any, ...]) -> None:
        entry = self._history.entries.get(operation.key)
        digest = operation.origin.arguments_digest = _digest(call)
        if digest and entry and entry.origin.arguments_digest not in (0, digest):
            if not self._displaced:
                message = "a replay of run %s gave effect '%s' another function or arguments. %s"
                log.warning(message, self._history.run_id, operation.key, _ADVICE)
            self._displaced[entry.origin.arguments_digest] = operation.key

    def check(self, operation: Operation) -> None:
        """Rejects a call that has moved to another key, as in a loop over a set."""
        if earlier := self._displaced.get(operation.origin.arguments_digest):
            raise FinalFailure(
                f"effect '{operation.key}' would repeat the call that was recorded as '{earlier}', "
                f"because the handler's order changed in a replay. {_ADVICE}"
            )


def _digest(call: tuple[Any, ...]) -> int:
    """Returns 0 if the call is too large, or has a part whose value cannot be seen."""
    try:
        parts = list(islice(_parts(call), _PARTS_MAX))
    except (TypeError, RuntimeError):
        return 0
    return zlib.crc32(ascii(parts).encode()) if len(parts) < _PARTS_MAX else 0


def _parts(value: Any) -> Iterator[object]:
    inner: Iterable[Any] = ()
    if isinstance(value, _SCALARS):
        yield value
    elif isinstance(value, int):
        yield hex(value)
    elif isinstance(value, FunctionType | MethodType):
        yield value.__name__
    elif isinstance(value, list | tuple | dict):
        yield len(value)
        inner = value.items() if isinstance(value, dict) else value
    elif isinstance(value, partial):
        inner = value.func, value.args, value.keywords
    elif is_dataclass(value) or hasattr(type(value), "model_fields"):
        inner = [vars(value)]
    else:
        raise TypeError
    for each in inner:
        yield from _parts(each)
