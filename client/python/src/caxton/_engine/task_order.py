"""Makes sets of a handler's tasks iterate in the same order in every pass.

`asyncio.wait`, `as_completed` and `TaskGroup` keep tasks and coroutines in sets, whose order
normally depends on memory addresses.
"""

import asyncio
import sys
import weakref
from collections.abc import Callable, Iterable, Iterator
from contextvars import Context
from typing import Any

from caxton._engine.places import note_poll, place
from caxton.errors import HandlerExit


class NumberedTask(asyncio.Task[Any]):
    def __init__(self, number: int, *args: Any, **options: Any) -> None:
        # The low bits decide its place in a set. The high bits separate the tasks of other runs.
        self._hash = number | (id(self) >> 4 & 0xFFFFF) << 40
        super().__init__(*args, **options)

    def __del__(self) -> None:
        # asyncio would log each task that an unwound handler leaves behind.
        if not isinstance(getattr(self, "_exception", None), HandlerExit):
            super().__del__()

    def __hash__(self) -> int:
        return self._hash


class NodeTask(NumberedTask):
    """A task of a framework's node."""

    def __init__(self, *args: Any, **options: Any) -> None:
        self._branch = place.get().branch
        super().__init__(*args, **options)
        if self._branch:
            self._branch.task = weakref.ref(self)
            self.add_done_callback(self._branch.note_end, context=Context())

    def done(self) -> bool:
        if not (done := super().done()):
            note_poll(sys._getframe(1), self._branch)
        return done


class _FactoryTasks(set[Any]):
    """Orders the tasks of a task factory, whose hashes cannot be chosen."""

    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=lambda task: getattr(task, "_caxton_number", 0)))

    def pop(self) -> Any:
        self.remove(first := next(iter(self), None))
        return first


def order_sets(in_handler: Callable[[], object]) -> None:
    """Shadows the `set` that `wait` and `as_completed` use."""

    def ordered(items: Iterable[Any] = ()) -> Any:
        if not in_handler():
            return set(items)
        distinct = dict.fromkeys(items)
        if not all(map(asyncio.isfuture, distinct)):
            return distinct.keys()
        loop = asyncio._get_running_loop()
        return _FactoryTasks(distinct) if loop and loop.get_task_factory() else set(distinct)

    vars(asyncio.tasks)["set"] = ordered
