"""Lets a timeout in a framework's node expire again if the node has acted on it.

A node's timers are not recorded, so the operation that one of them cancelled is marked instead.
"""

import asyncio
import time

from caxton._engine.exchange import Exchange
from caxton._engine.keys import KeySpace
from caxton._engine.markers import record_unordered
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._runtime import is_blocking

_MARK = "/caxton-cancelled"
_GRACE_SECONDS = 5
_AGAIN = (
    "run %s lets its wait for '%s' expire again, because it has acted on that. To try a slow call "
    "again, use its timeout option, or fork the run from '%s' or earlier"
)


def note(node: KeySpace, operation: Operation) -> None:
    if not operation.scope.owner and not is_marked(operation):
        node.cancelled += ((operation.key, time.monotonic() - node.begun),)


def record(exchange: Exchange, node: KeySpace) -> None:
    """Call this when the node begins an effect or a child."""
    for key, seconds in node.cancelled:
        record_unordered(exchange, key + _MARK, b"%.3f" % seconds)
    node.cancelled = ()


def is_marked(operation: Operation) -> bool:
    return operation.key + _MARK in operation.scope.history.entries


async def await_cancellation(operation: Operation) -> None:
    """Returns only if nothing cancels the caller this time, as after a forced retry."""
    if is_blocking():
        return
    history = operation.scope.history
    log.warning(_AGAIN, history.run_id, operation.key, operation.key + _MARK)
    await asyncio.sleep(2 * float(history.entries[operation.key + _MARK].result) + _GRACE_SECONDS)
    log.warning("run %s continues '%s', which it had once cancelled", history.run_id, operation.key)
