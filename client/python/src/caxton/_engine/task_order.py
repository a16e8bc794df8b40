"""Makes sets of a handler's tasks iterate in the same order in every pass.

`asyncio.wait`, `as_completed` and `TaskGroup` keep tasks and coroutines in sets, whose order
normally depends on memory addresses.
"""

import asyncio
from collections.abc import Callable, Iterable
from typing import Any


class NumberedTask(asyncio.Task[Any]):
    def __init__(self, number: int, *args: Any, **options: Any) -> None:
        # The low bits decide its place in a set. The high bits separate the tasks of other runs.
        self._hash = number | (id(self) >> 4 & 0xFFFFF) << 40
        super().__init__(*args, **options)

    def __hash__(self) -> int:
        return self._hash


def start_coroutines_in_order(in_handler: Callable[[], object]) -> None:
    """Shadows the `set` through which `as_completed` passes its coroutines before starting them."""

    def ordered(items: Iterable[Any] = ()) -> Any:
        if not in_handler():
            return set(items)
        distinct = dict.fromkeys(items)
        return set(distinct) if all(map(asyncio.isfuture, distinct)) else distinct.keys()

    vars(asyncio.tasks)["set"] = ordered
