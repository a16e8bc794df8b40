"""Selects a run's result from the state of its thread."""

from dataclasses import is_dataclass
from typing import Any

from langchain_core.messages import HumanMessage
from pydantic import BaseModel

from caxton import _codec
from caxton.run.run import Run

_OMITTED = "__omitted__"
_BYTES_MAX = 1 << 20


def last_turn(state: Any) -> Any:
    """Returns the state with each message list cut to start at its last human message."""
    if isinstance(fields := _fields(state), dict):
        return {name: _last_messages(value) for name, value in fields.items()}
    return _last_messages(state)


def fitted(run: Run, state: Any) -> Any:
    """Shortens a state that is too large for a result, and names the fields that are not whole."""
    if run.client._references._store or _size(state) <= _BYTES_MAX:
        return state
    fields, result = _fields(state), last_turn(state)
    if not isinstance(result, dict):
        return result
    omitted = {name for name, value in result.items() if value is not fields[name]}
    while _size(result | {_OMITTED: sorted(omitted)}) > _BYTES_MAX:
        omitted.add(name := max(result, key=lambda each: _size(result[each])))
        if isinstance(value := result.pop(name), list) and len(value) > 1:
            result[name] = value[len(value) // 2 :]
    return result | {_OMITTED: sorted(omitted)}


def _fields(state: Any) -> Any:
    return vars(state) if isinstance(state, BaseModel) or is_dataclass(state) else state


def _last_messages(value: Any) -> Any:
    for index in reversed(range(1, len(value))) if isinstance(value, list) else ():
        if isinstance(value[index], HumanMessage):
            return value[index:]
    return value


def _size(value: Any) -> int:
    return len(_codec.encode(value, Any, "the graph's state"))
