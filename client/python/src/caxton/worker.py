"""Starts and stops the handlers of an app."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from caxton._environment import allows_lost_changes
from caxton._log import flush_log, log
from caxton._runtime import (
    Promise,
    blocking,
    handler_loop,
    io_loop,
    is_blocking,
    post,
    start_io,
)
from caxton._time import Duration, seconds
from caxton._worker.loop_deadlocks import break_deadlocks
from caxton._worker.queue_agent import QueueAgent
from caxton._worker.run_cache import CACHED_BYTES_DEFAULT, CACHED_RUNS_DEFAULT, RunCache

if TYPE_CHECKING:
    from caxton.app import App

_BLOCKED_SECONDS = 5


def check_concurrency(concurrency: int) -> int:
    if not 1 <= concurrency <= 5000:
        raise ValueError(f"concurrency is {concurrency}, but must be from 1 to 5000")
    return concurrency


class Worker:
    """Runs handlers in the background. Create one with `App.worker`.

    If it is started from async code, async handlers run on that event loop.
    """

    loop: asyncio.AbstractEventLoop

    def __init__(
        self,
        app: App,
        concurrency: int,
        lease: Duration,
        grace: Duration,
        cached_runs: int = CACHED_RUNS_DEFAULT,
        cached_bytes: int = CACHED_BYTES_DEFAULT,
        version: str | None = None,
    ) -> None:
        self.client = app.client
        self.concurrency = check_concurrency(concurrency)
        self.lease = seconds(lease)
        self.grace = seconds(grace)
        self.version = version or ""
        self._app = app
        self._cache = RunCache(cached_runs, cached_bytes)
        self._stops: list[Callable[[], Awaitable[None]]] = []
        self._io_loop: asyncio.AbstractEventLoop | None = None
        self._stopping: Promise[None] = Promise()
        self._stopped: Promise[None] = Promise()

    async def start(self) -> Worker:
        """Registers with the cluster and starts taking runs."""
        if self._io_loop:
            raise RuntimeError(
                "a worker can be started only once; create another with app.worker()"
            )
        if not self._app._queues and not self._app._services:
            raise ValueError("the app has no handlers; define one with @app.task first")
        allows_lost_changes()  # An invalid value must not wait for the first replay.
        self._io_loop = io_loop()
        self.loop = handler_loop() if is_blocking() else asyncio.get_running_loop()
        try:
            await self._register()
        except BaseException:
            self._stopping.set(None)
            await start_io(self._supervise())
            raise
        start_io(self._supervise())
        return self

    async def stop(self) -> None:
        """Lets handlers finish within the grace period, and releases the other runs."""
        # A forked child inherits this object, but the worker belongs to its parent.
        if self._io_loop is io_loop():
            self._stopping.set(None)
            await self._stopped

    async def wait(self) -> None:
        """Waits until the worker has stopped, and raises the error that stopped it, if any."""
        await self._stopped
        await self._stopping

    start_sync = blocking(start)
    stop_sync = blocking(stop)
    wait_sync = blocking(wait)

    def fail(self, error: BaseException) -> None:
        """Stops all handlers, so that a supervisor sees the process exit."""
        log.error("the worker is stopping: %s", error)
        self._stopping.fail(error)

    async def __aenter__(self) -> Worker:
        return await self.start()

    async def __aexit__(self, *_: object) -> None:
        await self.stop()

    def __enter__(self) -> Worker:
        return self.start_sync()

    def __exit__(self, *_: object) -> None:
        self.stop_sync()

    async def _register(self) -> None:
        for queue, served in list(self._app._queues.items()):
            agent = QueueAgent(
                self, queue, replace(served, concurrency=served.concurrency or self.concurrency)
            )
            await agent.start()
            self._stops.append(agent.stop)
        for service in self._app._services:
            self._stops.append(await service(self))

    async def _supervise(self) -> None:
        while not await self._stopping.wait(1):
            await self._check_loop()
        for outcome in await asyncio.gather(
            *(stop() for stop in self._stops), return_exceptions=True
        ):
            if outcome:
                log.warning("the worker did not stop cleanly", exc_info=outcome)
        await flush_log()
        self._stopped.set(None)

    async def _check_loop(self) -> None:
        alive: Promise[None] = Promise()
        post(self.loop, alive.set, None)
        waited = 0
        while not await alive.wait_or(self._stopping, seconds=1) and not self._stopping.done:
            waited += 1
            if self.loop.is_closed():
                self.fail(RuntimeError("the event loop that started it was closed"))
            elif waited == _BLOCKED_SECONDS:
                log.warning(
                    "the event loop has been blocked for %d s, which stalls all async handlers. "
                    "Move blocking calls into a step with a plain function",
                    waited,
                )
            elif waited > _BLOCKED_SECONDS:
                break_deadlocks(self.loop)
