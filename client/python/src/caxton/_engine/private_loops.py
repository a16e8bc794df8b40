"""Lets the calls on a handler's own event loop finish before `asyncio.run` closes that loop.

It would otherwise cancel the engine's tasks too, and leave an effect's outcome unknown.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextvars import Context, copy_context
from functools import cache
from typing import TYPE_CHECKING, Any

from caxton._engine.scope import Operation, Scope
from caxton._runtime import Job
from caxton.errors import FinalFailure

if TYPE_CHECKING:
    from caxton._engine.invocation import Invocation

_WAIT_SECONDS_MAX = 300
_UNFINISHED = (
    "'{}' had not ended {} seconds after asyncio.run cancelled the other tasks of its loop, and "
    "may need one of them. Await every call before the main coroutine ends, for example with "
    "gather(..., return_exceptions=True), and resume the run"
)


@cache
def watch_private_loops(calling_invocation: Callable[[], Invocation | None]) -> None:
    runners: Any = asyncio.runners
    plain = runners._cancel_all_tasks

    def cancel_all_tasks(loop: asyncio.AbstractEventLoop) -> None:
        if (live := calling_invocation()) and _calls_on(live, live.scope(), loop):
            # The extra task exists in only some passes, so it must not change the caller's place.
            copy_context().run(loop.run_until_complete, _finish(live, loop))
        plain(loop)

    runners._cancel_all_tasks = cancel_all_tasks


def _calls_on(
    live: Invocation, scope: Scope, loop: asyncio.AbstractEventLoop
) -> dict[Operation, Job[None]]:
    with live.lock:
        jobs = {each: each.job for each in scope.running}
    return {each: job for each, job in jobs.items() if job and job._loop is loop and not job.done}


async def _finish(live: Invocation, loop: asyncio.AbstractEventLoop) -> None:
    calls = _calls_on(live, scope := live.scope(), loop)
    spared = {asyncio.current_task(), *(job._task for job in calls.values())}
    tasks = (asyncio.all_tasks(loop) & set(scope.activity.tasks)) - spared
    for task in tasks:
        task.cancel()
    # The timer is not the handler's, so it must not be recorded.
    limit = Context().run(lambda: loop.call_later(_WAIT_SECONDS_MAX, _give_up, live, scope, loop))
    if tasks:
        await asyncio.wait(tasks)
    while not scope.closed and (running := _calls_on(live, scope, loop)):
        with live.lock:
            for loser in (each for each in running if each.racing):
                loser.abandon()
        for job in running.values():
            await live.until(scope, job)
    limit.cancel()


def _give_up(live: Invocation, scope: Scope, loop: asyncio.AbstractEventLoop) -> None:
    for operation, job in _calls_on(live, scope, loop).items():
        live.fail(FinalFailure(_UNFINISHED.format(operation.key, _WAIT_SECONDS_MAX)), scope)
        job.cancel()
