"""Helpers that force an order of outcomes, or a replay."""

import asyncio

from caxton import RetryAfter


class Gate:
    """Makes the step of "ann" finish after the handler has seen that of "bob"."""

    def __init__(self):
        self.open = asyncio.Event()

    async def find(self, name):
        if name == "ann":
            await self.open.wait()
        return name


def replay(run):
    if run.attempt == 1:
        raise RetryAfter(0)
