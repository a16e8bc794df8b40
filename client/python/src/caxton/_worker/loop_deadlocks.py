"""Ends an attempt that blocks an event loop to wait for a child whose handler needs that loop."""

import asyncio
from weakref import WeakKeyDictionary

from caxton._engine.history import History
from caxton._engine.invocation import Invocation
from caxton._engine.scope import Scope
from caxton._protocol import pb
from caxton.errors import FinalFailure, RetryAfter

_DEADLOCK = (
    "the wait for '{}' blocks the event loop that its async child needs. In async code, await the "
    "operation instead of using run.sync, or move the blocking code to asyncio.to_thread"
)

# Whether the handler of each invocation is async. Only the I/O loop uses this.
is_async: WeakKeyDictionary[Invocation, bool] = WeakKeyDictionary()


def break_deadlocks(loop: asyncio.AbstractEventLoop) -> None:
    """Call this on the I/O loop while that loop does not respond."""
    running = [each for each in is_async if each.loop is loop and not each.root.closed]
    stuck = {each.grant.task_id for each in running if is_async[each] and each.journal.held.done}
    for live in running if stuck else ():
        with live.lock:
            waits = live.scheduler.blocked_loops.holding(loop, live.root)
            if all(_needs_one_of(stuck, live.history, key) for _, key in waits):
                for scope, key in waits:
                    live.fail(_error(loop, scope, key), scope)


def _error(loop: asyncio.AbstractEventLoop, scope: Scope, key: str) -> Exception:
    """A handler can be replayed, but a step, effect or node would repeat its own calls."""
    problem = _DEADLOCK.format(key)
    if scope.owner or scope.framework or asyncio.current_task(loop) not in scope.activity.tasks:
        return FinalFailure(f"{problem}. Then resume the run")
    return RetryAfter(1, problem, charged=False)


def _needs_one_of(children: set[str], history: History, key: str) -> bool:
    if not (entry := history.entries.get(key)) or history.settled(key):
        return False
    members = (_needs_one_of(children, history, each) for each in entry.members)
    if entry.kind == pb.ENTRY_KIND_ANY:
        return all(members)
    return entry.child_id in children or any(members)
