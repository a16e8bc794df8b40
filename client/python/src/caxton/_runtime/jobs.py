"""Starts concurrent work and calls user code, in both async and blocking mode."""

import asyncio
import inspect
from collections.abc import Awaitable, Callable, Coroutine
from contextvars import Context, ContextVar, copy_context
from types import FunctionType
from typing import Any, TypeVar

from caxton._runtime.promise import Promise
from caxton._runtime.sync import is_blocking, run_sync
from caxton._runtime.threads import handler_loop, io_loop, post, start_thread

T = TypeVar("T")

worker_loop: ContextVar[asyncio.AbstractEventLoop | None] = ContextVar("caxton_loop", default=None)

# A loop refers to its tasks only weakly.
_running: set[Job[Any]] = set()


class Job(Promise[T]):
    """The outcome of a coroutine that runs as a task or on a thread."""

    _loop: asyncio.AbstractEventLoop | None = None
    _task: asyncio.Task[None] | None = None

    def cancel(self) -> None:
        """Cancels a task. A thread cannot be interrupted, so it continues."""
        if self._loop and not self.done:
            # The extra iteration lets a new task start, so that it reports its cancellation.
            post(self._loop, self._loop.call_soon, lambda: self._task and self._task.cancel())

    def _start(
        self, work: Awaitable[T], loop: asyncio.AbstractEventLoop, context: Context
    ) -> Job[T]:
        def create() -> None:
            _running.add(self)
            self._task = context.run(loop.create_task, self._run(work))

        self._loop = loop
        if asyncio._get_running_loop() is loop:
            create()
        else:
            post(loop, create)
        return self

    async def _run(self, work: Awaitable[T]) -> None:
        try:
            self.set(await work)
        except GeneratorExit:
            raise
        except BaseException as error:
            self.fail(error)
        self._task = None
        _running.discard(self)


def spawn(work: Coroutine[Any, Any, T], loop: asyncio.AbstractEventLoop | None = None) -> Job[T]:
    if loop is None and is_blocking():
        return spawn_thread(work)
    job: Job[T] = Job()
    return job._start(work, loop or asyncio.get_running_loop(), copy_context())


def spawn_thread(work: Coroutine[Any, Any, T]) -> Job[T]:
    job: Job[T] = Job()
    context = copy_context()
    start_thread(lambda: context.run(run_sync, job._run(work)))
    return job


def start_io(work: Coroutine[Any, Any, T]) -> Job[T]:
    job: Job[T] = Job()
    return job._start(work, io_loop(), Context())


async def on_io(work: Coroutine[Any, Any, T]) -> T:
    if asyncio._get_running_loop() is io_loop():
        return await work
    job = start_io(work)
    try:
        return await job
    finally:
        job.cancel()


async def in_thread(function: Callable[..., T], *args: Any) -> T:
    async def call() -> T:
        return function(*args)

    return function(*args) if is_blocking() else await spawn_thread(call())


def is_async(function: Any) -> bool:
    if type(function) is FunctionType and function.__code__.co_flags & inspect.CO_COROUTINE:
        return True
    return inspect.iscoroutinefunction(function) or inspect.iscoroutinefunction(
        type(function).__call__
    )


async def invoke(
    function: Callable[..., Any],
    *args: Any,
    on_job: Callable[[Job[Any]], object] = id,
    before: Callable[[], object] = lambda: None,
) -> Any:
    """Calls user code, which may block or return an awaitable. `before` runs on the same thread."""

    async def call() -> Any:
        before()
        return function(*args)

    async def finish() -> Any:
        try:
            before()
        except BaseException:
            if inspect.iscoroutine(result):
                result.close()
            raise
        return await result

    if is_blocking() or is_async(function):
        before()
        result = function(*args)
    else:
        on_job(job := spawn_thread(call()))
        result = await job
    if not inspect.isawaitable(result):
        return result
    if not is_blocking():
        return await (result if is_async(function) else finish())
    # Clients keep connections that belong to one loop, so all async code should share it.
    if (loop := worker_loop.get() or handler_loop()) is asyncio._get_running_loop():
        return await spawn_thread(in_thread(asyncio.run, finish()))
    on_job(job := spawn(finish(), loop))
    return await job
