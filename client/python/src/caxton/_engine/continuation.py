"""A handler's request to start its run again with an empty history."""

import asyncio
import sys
from dataclasses import dataclass
from typing import Any

from caxton._engine.task_order import NumberedTask


@dataclass
class Continuation:
    input: Any
    # The last outcome that the handler had observed when it returned.
    seen: int = 0


class _UnreadTask(NumberedTask):
    """Becomes an ordinary task again when the handler looks at it."""

    def __getattribute__(self, name: str) -> Any:
        value = super().__getattribute__(name)
        by_engine = (sys._getframe().f_back or sys._getframe()).f_globals.get(
            "__package__"
        ) == __package__
        if name in ("done", "result", "add_done_callback") and not by_engine:
            object.__setattr__(self, "__class__", NumberedTask)
        return value

    def __await__(self) -> Any:
        object.__setattr__(self, "__class__", NumberedTask)
        return self.__await__()


class UnreadSignals:
    """Finds signals that went to a task which had lost a race, and that nothing has read."""

    def __init__(self) -> None:
        self._tasks: dict[str, asyncio.Task[Any]] = {}

    def received(self, key: str) -> None:
        task = asyncio.current_task() if asyncio._get_running_loop() else None
        if type(task) is NumberedTask and not getattr(task, "_callbacks", None):
            task.__class__ = _UnreadTask
            self._tasks[key] = task

    def find(self) -> tuple[list[str], list[str]]:
        """Returns the keys that only waited, and those whose branch may also have acted."""
        bare, wrapped = [], []
        for key, task in self._tasks.items():
            if type(task) is _UnreadTask and task.done() and not task.cancelled():
                if getattr(task.get_coro(), "__qualname__", "") == "Run.signal":
                    bare.append(key)
                elif not task.exception() and task.result() is not None:
                    wrapped.append(key)
        return bare, wrapped
