"""Notes which fields a node on a branch reads and then changes, because no merge can redo that."""

import sys
from collections.abc import Collection, Iterable
from contextvars import ContextVar
from dataclasses import is_dataclass
from functools import cache
from typing import Any

from pydantic import BaseModel

from caxton.langgraph._served.calls import Calls
from caxton.langgraph._served.identity import fingerprint

UPDATED = "updated"
# These only copy the state, or have fields of their own to which a user cannot add a reducer.
_LIBRARIES = ("caxton", "dataclasses", "deepagents", "langchain", "langgraph", "pydantic")
_INJECTOR = "langgraph.prebuilt.tool_node"
# The running node's notes, and the fingerprints of the fields that it has not read yet.
_unread: ContextVar[tuple[Calls, dict[str, str]]] = ContextVar("caxton_unread")


def watch(state: Any, fields: Collection[str], calls: Calls) -> Any:
    """Returns the state to give to the node."""
    if type(state) in (dict, _State):
        state = values = _State(state)
    elif isinstance(state, BaseModel) or is_dataclass(type(state)):
        _watch_attributes(state.__class__)
        values = _State({name: getattr(state, name, None) for name in fields})
    else:
        return state
    _unread.set((calls, {name: fingerprint(values.get(name)) for name in fields}))
    return state


async def save_updates(writes: Iterable[tuple[str, Any]], calls: Calls) -> None:
    if updated := [
        name
        for name, value in writes
        if (read := calls.notes.get(f"read/{name}")) and read != fingerprint(value)
    ]:
        calls.note(UPDATED, updated)
        await calls.flush()


def _note(name: str, value: Any) -> None:
    calls, unread = _unread.get((None, dict[str, str]()))
    if not calls or name not in unread:
        return
    reader = sys._getframe(2)
    module = reader.f_globals.get("__name__", "")
    is_library = module.partition(".")[0] in _LIBRARIES and module != _INJECTOR
    if is_library or reader.f_code.co_name == "__repr__":
        return
    # A node may also read what it has just assigned.
    if (mark := fingerprint(value)) == unread.get(name):
        unread.pop(name, None)
        calls.note(f"read/{name}", mark)


class _State(dict[str, Any]):
    def __getitem__(self, name: str) -> Any:
        _note(name, super().get(name))
        return super().__getitem__(name)

    def get(self, name: str, default: Any = None) -> Any:
        _note(name, super().get(name))
        return super().get(name, default)

    def setdefault(self, name: str, default: Any = None) -> Any:
        _note(name, super().get(name))
        return super().setdefault(name, default)

    def copy(self) -> "_State":
        return _State(self)


@cache
def _watch_attributes(schema: Any) -> None:
    """Changes the class itself, because checkpoints would store the name of a subclass."""
    plain = schema.__getattribute__

    def read(state: Any, name: str) -> Any:
        _note(name, value := plain(state, name))
        return value

    schema.__getattribute__ = read
