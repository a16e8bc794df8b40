"""Lets running nodes and calls finish before a failure or an interrupt cancels them."""

import asyncio
import time
from collections.abc import Iterable

from caxton._engine.invocation import Invocation
from caxton._log import log
from caxton._runtime import is_blocking
from caxton.langgraph._served.nodes import Node

_POLL_SECONDS = 0.05
# How long a failure waits for siblings that work, and for those that wait, perhaps for this node.
_WORKING_SECONDS, _WAITING_SECONDS = 3600, 30


async def let_calls_finish(live: Invocation, node: Node) -> None:
    """`gather` raises the first exception while the other calls still run."""
    pause = _POLL_SECONDS
    while (node.tool_count or node.calls.slots) and not (is_blocking() or live.root.closed):
        await asyncio.sleep(pause)
        if not node.children and (live.ended.done or not node.has_running_calls()):
            return
        pause = min(1, 1.2 * pause)


async def let_finish(live: Invocation, parent: Node, node: Node, failure: str) -> None:
    begun = worked = time.monotonic()
    # A node that has just been scheduled is not in the tree yet, so one look is not enough.
    empty = 0
    while empty < 2 and not live.root.closed:
        await asyncio.sleep(max(_POLL_SECONDS, len(parent.children) / 1000))
        others, now = node.neighbours(), time.monotonic()
        empty = 0 if others else empty + 1
        if any_works(live, others) or any(not o.is_idle(True) for o in [*live.root.running]):
            worked = now
        if now > min(begun + _WORKING_SECONDS, worked + _WAITING_SECONDS):
            return
        if others and failure:
            log.warning("run %s lets its other nodes finish after %s", live.history.run_id, failure)
            failure = ""


def any_works(live: Invocation, nodes: Iterable[Node]) -> bool:
    with live.lock:
        waits = {o.key.partition("/")[0] + "/" for o in live.root.queue.open if o.waiters}
    return any(node.prefix not in waits and not node.cap_waits for node in nodes)
