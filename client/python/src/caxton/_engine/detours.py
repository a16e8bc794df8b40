"""Gives the end of a handler's plain timer or executor job a place among the outcomes."""

import asyncio
from collections.abc import Callable
from functools import partial

from caxton._engine import steps
from caxton._engine.invocation import Invocation
from caxton._engine.loop_hooks import Defer
from caxton._engine.operations import start_local
from caxton._engine.scope import Waiter
from caxton._protocol import pb
from caxton.errors import HandlerExit

# A replay waits for each recorded timer again, so a ticker must not record without end.
_CHAIN_MAX = 16
_RECORDED_MAX = 1000


class Detours:
    def __init__(self, live: Invocation) -> None:
        self._live = live
        self._recorded = 0
        # The turn that the last timer began, and how many timers in a row led to it.
        self._chain = (0, 0)

    def start(self) -> Defer | None:
        queue = self._live.root.queue
        depth = self._chain[1] if self._chain[0] == queue.position else 0
        key = None if self._live.framework_keys or depth >= _CHAIN_MAX else queue.name_detour()
        return partial(self._end, key, depth) if key else None

    def _end(self, key: str, depth: int, resume: Callable[[], None]) -> None:
        live, root = self._live, self._live.root
        alone = not root.queue.open and root.activity.has_one_task()
        needless = key not in live.history.entries and (alone or self._recorded >= _RECORDED_MAX)
        if needless or root.returned or live.journal.older_cluster:
            root.queue.reacting |= alone
            return resume()

        def delivered(_: asyncio.Future[None]) -> None:
            self._chain = root.queue.position, depth + 1
            resume()

        try:
            with live.lock:
                operation = live.open(root, key, pb.ENTRY_KIND_VALUE)
                operation.waiters.append(waiter := Waiter(root))
        except HandlerExit:
            return resume()
        self._recorded += 1
        # The waiter also wakes if the attempt ends, so a timer that other runs share is not lost.
        assert waiter.future
        waiter.future.add_done_callback(delivered)
        start_local(live, operation, lambda: steps.value(live, operation, bytes))
