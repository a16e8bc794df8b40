"""Waits for entries that the cluster settles, and suspends the run when nothing else is running."""

import asyncio
import math
import time

from caxton._protocol import Message, pb
from caxton._runtime import is_blocking, on_io
from caxton.run.history import is_settled
from caxton.run.live import LiveRun, Suspended
from caxton.run.scope import Operation

POLL_MIN, POLL_MAX = 0.02, 0.5


async def wait(operation: Operation, item: Message) -> Message:
    """Sends the item and returns its settled entry, unless the run is suspended."""
    live, key = operation.live, operation.key
    if not is_blocking():
        # The other members of an asyncio.gather must start first.
        for _ in range(3):
            await asyncio.sleep(0)
    operation.check()
    if not live.concurrent:
        item.wait = True
        result = await live.send(item)
        if result.waits_for:
            raise Suspended(result.waits_for)
        return await live.history.accept(key, result.effect)
    item.poll = True
    await live.write(item)
    operation.parked = True
    pause = POLL_MIN
    while not (entry := live.history.settled(key)):
        progress = live.progress
        await live.ended.wait(pause)
        pause = min(2 * pause, POLL_MAX)
        operation.check()
        # One waiter polls on behalf of all.
        if time.monotonic() >= live.next_poll and not live.history.settled(key):
            live.next_poll = math.inf
            try:
                await _poll(operation, progress)
            finally:
                live.next_poll = time.monotonic() + pause / 2
    operation.parked = False
    return entry


async def _poll(operation: Operation, progress: int) -> None:
    """Checks all parked waits, and suspends on them if nothing has happened since `progress`."""
    live = operation.live
    waits = set(live.root.waits())
    keys = [wait.key for wait in waits | {operation} if wait]
    if not await on_io(_still_waiting(live, keys, poll=True)):
        return
    if None in waits or operation not in waits or live.progress != progress:
        return
    operation.check()
    if set(live.root.waits()) == waits and await on_io(_still_waiting(live, keys, wait=True)):
        raise Suspended(operation.key)


async def _still_waiting(live: LiveRun, keys: list[str], **mode: bool) -> bool:
    entries = await asyncio.gather(*(live.write(pb.RunItem(key=key, **mode)) for key in keys))
    return not any(map(is_settled, entries))
