"""Lets the calls on a handler's own event loop finish before `asyncio.run` closes that loop.

It would otherwise cancel the engine's tasks too, and leave an effect's outcome unknown.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextvars import copy_context
from functools import cache
from typing import TYPE_CHECKING, Any

from caxton._runtime import Job

if TYPE_CHECKING:
    from caxton._engine.invocation import Invocation


@cache
def watch_private_loops(calling_invocation: Callable[[], Invocation | None]) -> None:
    runners: Any = asyncio.runners
    plain = runners._cancel_all_tasks

    def cancel_all_tasks(loop: asyncio.AbstractEventLoop) -> None:
        if (live := calling_invocation()) and _calls_on(live, loop):
            # The extra task exists in only some passes, so it must not change the caller's place.
            copy_context().run(loop.run_until_complete, _finish(live, loop))
        plain(loop)

    runners._cancel_all_tasks = cancel_all_tasks


def _calls_on(live: Invocation, loop: asyncio.AbstractEventLoop) -> list[Job[None]]:
    with live.lock:
        jobs = [each.job for each in live.scope().running]
    return [job for job in jobs if job and job._loop is loop and not job.done]


async def _finish(live: Invocation, loop: asyncio.AbstractEventLoop) -> None:
    scope = live.scope()
    spared = {asyncio.current_task(), *(job._task for job in _calls_on(live, loop))}
    tasks = (asyncio.all_tasks(loop) & set(scope.activity.tasks)) - spared
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks)
    while not scope.closed and (calls := _calls_on(live, loop)):
        for job in calls:
            await live.until(scope, job)
