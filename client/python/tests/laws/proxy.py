"""A TCP proxy that loses a server's responses."""

import asyncio
from contextlib import suppress


class Proxy:
    def __init__(self, address, target):
        self._address, self._target = address, target
        self._writers = set()
        self._losing = False

    async def __aenter__(self):
        self._server = await asyncio.start_server(self._connect, *self._address.split(":"))
        return self

    async def __aexit__(self, *_):
        self._server.close()
        self._disconnect()

    async def lose_responses(self, seconds):
        """Delivers only requests for a while, and then breaks all connections."""
        self._losing = True
        try:
            await asyncio.sleep(seconds)
        finally:
            self._disconnect()
            self._losing = False

    def _disconnect(self):
        while self._writers:
            self._writers.pop().transport.abort()

    async def _connect(self, requests, client):
        with suppress(OSError, asyncio.CancelledError):
            self._writers.add(client)
            responses, server = await asyncio.open_connection(*self._target.split(":"))
            self._writers.add(server)
            await asyncio.gather(
                self._copy(requests, server, lossy=False), self._copy(responses, client, lossy=True)
            )

    async def _copy(self, reader, writer, lossy):
        with suppress(OSError):
            while (data := await reader.read(1 << 16)) and not writer.is_closing():
                if not (lossy and self._losing):
                    writer.write(data)
        writer.close()
