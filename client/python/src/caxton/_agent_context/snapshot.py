"""Shows cheaply that a large value is unchanged, by comparing the identities of its parts."""

import gc
from collections import OrderedDict, deque
from collections.abc import Callable
from itertools import chain
from operator import is_
from types import FunctionType
from typing import Any

from pydantic import BaseModel


def own_dict(value: object) -> Any:
    """Bypasses `__getattr__`, which may raise anything."""
    try:
        return object.__getattribute__(value, "__dict__")
    except AttributeError, TypeError:
        return None


def storage_of(value: dict[Any, Any]) -> Any:
    """Returns the class whose methods read the items. A subclass's may take a tool's lock.

    As for `dict(value)`, only a subclass with its own `__iter__` may keep its items elsewhere.
    """
    base = OrderedDict if isinstance(value, OrderedDict) else dict
    if type(value).__iter__ is base.__iter__:
        return base
    return type(value) if issubclass(type(value), dict) else _Forwarded


class _Forwarding:
    """Calls the methods of a proxy, which its class does not have."""

    def __getattr__(self, name: str) -> Any:
        return lambda proxy, *args: getattr(proxy, name)(*args)


_Forwarded = _Forwarding()


class Snapshot:
    """Each part is added before it is frozen, so a thread's change in between is noticed."""

    def __init__(self) -> None:
        self._views: list[Any] = []
        self._sizes: list[int] = []
        self._items: list[Any] = []
        self._objects: list[Any] = []
        self._slots: list[Any] = []
        # For the parts whose content has no identity.
        self.checks: list[Callable[[], bool]] = []
        self.opaque: list[Any] = []
        # The frozen form of each dictionary of scalars, which many rows may share.
        self.flat: dict[int, Any] = {}
        self.ids: set[int] = set()
        self.cycles = 0
        # Whether reading a collection runs the methods of a subclass.
        self.runs_user_code = False
        # The objects that lead to a cycle. Each is frozen once, because its paths can be countless.
        self.cyclic: set[int] = set()
        self.tangled: set[int] = set()

    def add(self, value: Any) -> None:
        self.ids.add(id(value))
        if isinstance(value, dict | list | set | deque):
            cls: Any = storage_of(value) if isinstance(value, dict) else type(value)
            self.runs_user_code |= FunctionType in (type(cls.__iter__), type(cls.__len__))
            views = [value]
            if isinstance(value, dict):
                views = [
                    cls.keys(value) if cls in (dict, OrderedDict) else value,
                    cls.values(value),
                ]
            for view in views:
                items = list(view)
                self._views.append(view)
                self._sizes.append(len(items))
                self._items += items
        elif value is not None:
            self.add(own_dict(value))
            self._objects.append(value)
            self._slots += gc.get_referents(value)
            if BaseModel in type(value).__mro__:
                self.add(value.__pydantic_extra__)
                self.add(value.__pydantic_private__)

    def is_current(self) -> bool:
        slots = gc.get_referents(*self._objects)
        try:
            return (
                list(map(len, self._views)) == self._sizes
                and all(map(is_, chain.from_iterable(self._views), self._items, strict=False))
                and len(slots) == len(self._slots)
                and all(map(is_, slots, self._slots, strict=False))
                and all(check() for check in self.checks)
            )
        except RuntimeError:  # A thread has resized a part.
            return False
