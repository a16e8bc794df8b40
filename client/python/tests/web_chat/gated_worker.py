"""The example's worker, whose model emits one part for each byte of input until the input ends."""

import asyncio
import os

from chat import agent, model

scripted = model.stream


async def stream(messages):
    async for part in scripted(messages):
        # A real model words a second response differently, which "U" imitates.
        yield part.upper() if await asyncio.to_thread(os.read, 0, 1) == b"U" else part


model.stream = stream
agent.app.serve(lease=5)
