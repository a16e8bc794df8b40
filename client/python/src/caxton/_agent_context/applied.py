"""Remembers where recent changes went, because an object that outlives a pass has them already."""

from collections import OrderedDict
from collections.abc import Callable
from typing import Any
from weakref import ref

Key = tuple[object, ...]

_applied: OrderedDict[int, tuple[Callable[[], object], OrderedDict[Key, None]]] = OrderedDict()
# The objects that recent changes brought.
_brought: OrderedDict[Key, dict[str, Any]] = OrderedDict()
_TARGETS_MAX, _CHANGES_MAX = 2_000, 100_000


def remember(key: Key, target: object, named: dict[str, Any]) -> None:
    _brought[key] = brought_by(key) | {name: _held(each) for name, each in named.items()}
    keys = applied_to(target)
    _applied[id(target)] = _held(target), keys
    _applied.move_to_end(id(target))
    keys[key] = None
    for table in (_brought, _applied, keys):
        if len(table) > (_CHANGES_MAX if table is keys else _TARGETS_MAX):
            table.popitem(last=False)


def brought_by(key: Key) -> dict[str, Callable[[], object]]:
    return _brought.get(key, {})


def applied_to(target: object) -> OrderedDict[Key, None]:
    entry = _applied.get(id(target))
    return entry[1] if entry and entry[0]() is target else OrderedDict()


def _held(value: object) -> Callable[[], object]:
    try:
        return ref(value)
    except TypeError:
        return lambda: value
