"""Notices a replay that gives an effect or a child other arguments than it was recorded with."""

import zlib
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import is_dataclass
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import partial
from itertools import islice
from pathlib import PurePath
from traceback import walk_stack
from types import FunctionType, MethodType
from typing import Any
from uuid import UUID

from caxton._engine.contention import name_of
from caxton._engine.history import History
from caxton._engine.scope import Operation
from caxton._envelopes import identity
from caxton._log import log
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure

# Larger arguments, such as a whole conversation, would cost more in each turn than in the last.
_PARTS_MAX = 200
_TEXT_MAX = 4096
_SCALARS = (str, bytes, float, type(None), Decimal, UUID, date, Enum, PurePath)
_ADVICE = "Sort sets, and take times, random values and outside data from the run or a step"
_STALE = (
    ", because later calls have changed the agent's state. "
    "Correct the state with a new call instead"
)


class ArgumentGuard:
    """A difference alone is only logged, because a timestamp among the arguments is harmless."""

    def __init__(self, history: History, task_id: str) -> None:
        self._history, self._task_id = history, task_id
        # The position at which a keyed agent's state was last written, or -1 for other runs.
        self.state_revision = -1
        # The recorded digests that this pass did not give to their operations.
        self._displaced: dict[int, str] = {}

    def note(self, operation: Operation, call: tuple[Any, ...]) -> None:
        entry = self._history.entries.get(operation.key)
        if operation.kind == pb.ENTRY_KIND_CHILD:
            task = call[0].child.task
            # Only the turns of a loop can exchange their children.
            checksum = zlib.crc32(identity(task.payload))
            call = task.queue, name_of(operation.key), task.ordering_key, checksum
        elif self.state_revision >= 0 and isinstance(call[0], FunctionType):
            call = (*call, *_captured(call[0]))
        digest = operation.origin.arguments_digest = _digest(call)
        recorded = entry.origin.arguments_digest if entry else 0
        if digest and recorded not in (0, digest) and recorded >> 24 == digest >> 24:
            if self._acted_on_older_state(entry):
                raise FinalFailure(f"{_name(operation)} was made with other arguments{_STALE}")
            if not self._displaced:
                message = "a replay of run %s gave %s other arguments. %s"
                log.warning(message, self._task_id, _name(operation), _ADVICE)
            self._displaced[recorded] = operation.key

    def note_question(self, operation: Operation, permits: str) -> None:
        """A new answer could not prevent a call that has followed the earlier one."""
        asked = self._history.entries.get(operation.key)
        if self.state_revision <= 0 or not asked or asked.question.asked.permits == permits:
            return
        for entry in self._history.entries.values():
            follows = 0 < asked.ended_position < entry.begun_position
            is_inside = entry.key.startswith(operation.scope.prefix)
            if follows and is_inside and self._acted_on_older_state(entry):
                raise FinalFailure(
                    f"'{entry.key}' has followed an answer to '{asked.key}' that permitted "
                    f"another call{_STALE}"
                )

    def _acted_on_older_state(self, entry: Message) -> bool:
        """A resumed child keeps its input, so it counts before it has ended."""
        is_done = entry.kind == pb.ENTRY_KIND_EFFECT and entry.state == pb.EFFECT_STATE_DONE
        is_child = entry.kind == pb.ENTRY_KIND_CHILD and entry.state != pb.EFFECT_STATE_FAILED
        is_older = not entry.reused and 0 < entry.begun_position < self.state_revision
        return bool((is_done or is_child) and is_older)

    def check(self, operation: Operation) -> None:
        """Rejects a call that has moved to another key, as in a loop over a set."""
        earlier = self._displaced.get(operation.origin.arguments_digest)
        if earlier and earlier != operation.key:
            raise FinalFailure(
                f"{_name(operation)} would repeat the call that was recorded as '{earlier}', "
                f"because the handler's order changed in a replay. {_ADVICE}"
            )


def _captured(function: FunctionType) -> Iterator[object]:
    """The scalars that a closure reads from the handler's variables, as in `state.value.cents`."""
    own = {name for frame, _ in walk_stack(None) for name in frame.f_code.co_cellvars}
    code = function.__code__
    for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # The variable has no value yet.
            values = [cell.cell_contents] if name in own else []
            for part in (*code.co_names, *code.co_consts):
                values += [_field(each, part) for each in values if each is not None]
            yield from (
                each for each in values if each is not None and isinstance(each, (int, *_SCALARS))
            )


def _field(value: Any, name: object) -> object:
    if isinstance(value, dict | frozendict):
        return value.get(name)
    # The state keeps its value in a slot.
    slot = getattr(value, "_value", None) if name == "value" else None
    return getattr(value, "__dict__", {}).get(name, slot)


def _name(operation: Operation) -> str:
    return f"{'child' if operation.kind == pb.ENTRY_KIND_CHILD else 'effect'} '{operation.key}'"


def _digest(call: tuple[Any, ...]) -> int:
    """Returns 0 if the call is too large, or has no arguments or one whose value cannot be seen."""
    if len(call) == 1 and not isinstance(call[0], partial):
        return 0
    try:
        parts = list(islice(_parts(call), _PARTS_MAX))
    except TypeError, RuntimeError:
        return 0
    # The high byte is the function's name, which a deployment may change.
    name, rest = (zlib.crc32(ascii(each).encode()) for each in (parts[0], parts))
    return (name << 24 | rest >> 8) & 0xFFFFFFFF if len(parts) < _PARTS_MAX else 0


def _parts(value: Any) -> Iterator[object]:
    inner: Iterable[Any] = ()
    if isinstance(value, str | bytes) and len(value) > _TEXT_MAX:
        raise TypeError
    if isinstance(value, _SCALARS):
        yield value
    elif isinstance(value, int):
        yield hex(value)
    elif isinstance(value, FunctionType | MethodType):
        yield value.__name__
    elif isinstance(value, list | tuple | dict | frozendict):
        yield len(value)
        inner = value if isinstance(value, list | tuple) else value.items()
    elif isinstance(value, partial):
        inner = value.func, value.args, value.keywords
    elif is_dataclass(value) or hasattr(type(value), "model_fields"):
        inner = [vars(value)]
    else:
        raise TypeError
    for each in inner:
        yield from _parts(each)
