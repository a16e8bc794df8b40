"""Finds the members that a task's loops over sets have reached. Their order varies by process."""

import asyncio
import gc
from collections.abc import Iterator
from operator import length_hint
from types import CoroutineType
from typing import Any, cast

from caxton._engine.blocked import awaited_by

_SET_ITERATOR = type(iter(set[object]()))


async def current_members(task: asyncio.Task[Any] | None) -> list[object]:
    members: list[object] = []
    if task:
        # Only a suspended coroutine shows the iterators of its loops.
        asyncio.get_running_loop().call_soon(members.extend, _members(task.get_coro()))
        await asyncio.sleep(0)
    return list(dict.fromkeys(members))


def _members(holder: object) -> Iterator[object]:
    for each in gc.get_referents(holder):
        if type(holder) is _SET_ITERATOR:
            if each and (index := len(each) - length_hint(holder) - 1) >= 0:
                member = list(each)[index]
                # An object that is hashed by its address may have another state in a replay.
                if cast(Any, type(member)).__hash__ is not object.__hash__:
                    yield member
        elif type(each) in (_SET_ITERATOR, enumerate):
            yield from _members(each)
    if isinstance(holder, CoroutineType):
        yield from _members(awaited_by(holder))
