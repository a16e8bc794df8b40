"""Puts each outcome clearly before or after a deadline of a framework's node.

Otherwise the code could see a result as timely that is recorded as late, or the reverse. Outcomes
that were recorded in an earlier pass come first, however slowly they arrive now. New ones wait
from shortly before the deadline expires until the code has reacted to it.
"""

import asyncio
import time
from collections.abc import Callable
from contextvars import Context, copy_context

from caxton._engine.branches import Branch, Wait
from caxton._runtime import Promise, io_loop, is_blocking, post

# How long a deadline waits for replayed outcomes, which may have to be downloaded.
_REPLAY_SECONDS, _POLL_SECONDS = 30, 0.003
# How long code gets to react to an outcome. It gets half as long for a deadline.
_REACTION_ITERATIONS, _REACTION_SECONDS = 20, 0.02
# Another thread's loop may stop, or may itself be waiting for the outcome.
_OTHER_LOOP_SECONDS_MAX = 1


def expire_on_loop(
    branch: Branch, loop: asyncio.AbstractEventLoop, expire: Callable[[], None]
) -> None:
    def check(iterations: int, polls: int) -> None:
        if polls and branch.is_replaying():
            loop.call_later(_POLL_SECONDS, check, _REACTION_ITERATIONS, polls - 1)
        elif iterations:
            loop.call_soon(check, iterations - 1, polls)
        else:
            loop.call_soon(finish, _REACTION_ITERATIONS // 2)
            context.run(expire)

    def finish(iterations: int) -> None:
        loop.call_soon(finish, iterations - 1) if iterations else release()

    context, release = copy_context(), _hold_outcomes(branch, loop)
    # In the node's context, the checks would count as its own work and timers.
    polls = int(_REPLAY_SECONDS / _POLL_SECONDS)
    loop.call_soon(check, _REACTION_ITERATIONS, polls, context=Context())


def ends_in_time(branch: Branch, wait: Callable[[float], bool]) -> bool:
    """Continues a thread's expired wait for the outcomes that come before its deadline."""
    release = _hold_outcomes(branch, loop := io_loop())
    try:
        for _ in range(int(_REPLAY_SECONDS / _REACTION_SECONDS)):
            is_reacting = time.monotonic() < branch.last_observed + _REACTION_SECONDS
            if not (is_reacting or branch.is_replaying()):
                break
            if wait(_REACTION_SECONDS):
                return True
        return False
    finally:
        post(loop, loop.call_later, _REACTION_SECONDS / 2, release)


async def let_deadlines_pass(branch: Branch, wait: Wait) -> None:
    """Call this just before the branch observes an outcome."""
    lineage = list(branch.lineage())
    expiring = [each for outer in lineage for each in list(outer.expiring.items())]
    for over, loop in () if wait.is_replayed else expiring:
        if loop is not asyncio._get_running_loop():
            if loop.is_running():
                await over.wait(_OTHER_LOOP_SECONDS_MAX)
        elif not is_blocking():
            await over.wait()
    for outer in lineage:
        outer.last_observed = time.monotonic()


def _hold_outcomes(branch: Branch, loop: asyncio.AbstractEventLoop) -> Callable[[], None]:
    def release() -> None:
        del branch.expiring[over]
        over.set(None)

    over: Promise[None] = Promise()
    branch.expiring[over] = loop
    return release
