"""An agent's tool outlives its attempt, and would record what the unwinding handler changes."""

import time

from caxton._engine.invocation import Invocation
from caxton._engine.scope import Operation, Scope

# A branch may hold a lock that another branch's tool needs.
_BRANCH_SECONDS = 60
_LOOK_SECONDS = 0.1


def mark_tool(live: Invocation, key: str) -> None:
    live.tool_keys.add(key)
    owner = live.scope().owner
    while owner:
        live.tool_keys.add(owner.key)
        owner = owner.scope.owner


async def wait_for_tools(live: Invocation, scope: Scope, awaited: Operation | None = None) -> None:
    """Returns when the scope's tools have ended, or all of its calls wait for the cluster."""
    deadline = time.monotonic() + _BRANCH_SECONDS
    own = awaited if awaited and awaited.key in live.tool_keys else None
    while not scope.closed and (time.monotonic() < deadline or (own and not own.ended.done)):
        with live.lock:
            tool = next((each for each in scope.running if each.key in live.tool_keys), None)
            if not tool or all(each.is_idle(True) for each in scope.running):
                return
        await tool.ended.wait(_LOOK_SECONDS)
