"""Runs an app against a test server, and restores the app's own client afterwards."""

from contextlib import AsyncExitStack
from typing import Any

from caxton import App, Client, Worker
from caxton._runtime import run_sync


class ServedApp:
    def __init__(self, app: App, client: Client, options: dict[str, Any]) -> None:
        self._app = app
        self._client = client
        self._options = options
        self._cleanup = AsyncExitStack()

    async def __aenter__(self) -> Worker:
        async with AsyncExitStack() as cleanup:
            cleanup.callback(setattr, self._app, "client", self._app.client)
            self._app.client = await cleanup.enter_async_context(self._client)
            worker = await cleanup.enter_async_context(self._app.worker(**self._options))
            self._cleanup = cleanup.pop_all()
        return worker

    async def __aexit__(self, *_: object) -> None:
        await self._cleanup.aclose()

    def __enter__(self) -> Worker:
        return run_sync(self.__aenter__())

    def __exit__(self, *_: object) -> None:
        run_sync(self.__aexit__())
