"""Translates items for a cluster below feature level 12, so that runs continue during an upgrade.

Such a cluster numbers no outcomes and reports no changes. Waits are polled, and end in a replay.
"""

import asyncio
from collections.abc import Awaitable, Callable

from caxton._engine.history import is_settled
from caxton._protocol import Message, pb

_RETRY_MILLIS_MAX = 5000
_BLOCKED_SECONDS = 0.2

Send = Callable[[Message], Awaitable[Message]]


async def translate(
    item: Message, send: Send, release: Callable[[int], Awaitable[None]]
) -> Message:
    plain = pb.RunItem()
    plain.CopyFrom(item)
    for name in ("awaits", "origin", "unread"):
        plain.ClearField(name)
    if plain.HasField("part"):
        del plain.part.spans[:]
    if plain.HasField("end"):
        plain.end.cost_known = False
    result = await send(plain) if plain.WhichOneof("action") else pb.RunResult()
    if not item.HasField("awaits"):
        return result
    wait, outcomes = item.awaits, result.outcomes
    suspends, delay = wait.HasField("suspend") and not wait.suspend.cached, wait.suspend.wake_millis
    for mode in ("poll", "wait") if suspends and not delay else ("poll",):
        sent = await asyncio.gather(
            *(send(pb.RunItem(key=key, **{mode: True})) for key in wait.keys)
        )
        outcomes.entries.extend(each.effect for each in sent if is_settled(each.effect))
        if outcomes.entries:
            return result
    if suspends:
        await release(min(delay, _RETRY_MILLIS_MAX))
        outcomes.suspended = True
    elif wait.blocked:
        await asyncio.sleep(_BLOCKED_SECONDS)
        outcomes.unblocked = True
    return result
