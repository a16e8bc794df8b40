"""Reads a finite stream across leader changes."""

import time
from collections.abc import Awaitable, Callable

from caxton._protocol import Message
from caxton._runtime import sleep
from caxton.client import Client
from caxton.errors import CaxtonError


async def read_stream(
    client: Client,
    method: str,
    rest: Callable[[], Message],
    consume: Callable[[Message], Awaitable[None]],
) -> None:
    """`rest` builds the request for the part that has not been consumed yet."""
    progress = time.monotonic()
    while True:
        try:
            with await client._transport.stream(method, rest()) as stream:
                async for response in stream:
                    await consume(response)
                    progress = time.monotonic()
            return
        except CaxtonError as error:
            if not error.transient or time.monotonic() - progress > client._timeout:
                raise
            await sleep(0.1)
