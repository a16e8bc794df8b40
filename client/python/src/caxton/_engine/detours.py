"""Gives the end of a handler's plain timer or executor job a place among the outcomes."""

import asyncio
from collections.abc import Callable
from contextvars import Context, copy_context
from functools import cached_property, partial

from caxton._engine import steps
from caxton._engine.invocation import Invocation
from caxton._engine.loop_hooks import Detour
from caxton._engine.operations import start_local, start_remote
from caxton._engine.scope import Waiter
from caxton._protocol import pb
from caxton.errors import HandlerExit

# A ticker must not record without end.
_CHAIN_MAX = 16
_RECORDED_MAX = 1000
_HOLD_SECONDS = 0.5


class Detours:
    def __init__(self, live: Invocation) -> None:
        self._live = live
        self._recorded = 0
        self._last_timeout = ""
        # The turn that the last timer began, and how many timers in a row led to it.
        self._chain = (0, 0)

    def start(self, deadline: bool) -> Detour | None:
        """A `deadline` is a timer that limits something else."""
        queue = self._live.root.queue
        depth = self._chain[1] if self._chain[0] == queue.position else 0
        if self._live.framework_keys or depth >= _CHAIN_MAX:
            return None
        if not (key := queue.name_detour(deadline)):
            return None
        entry = self._live.history.settled(key)
        over = entry is not None and entry.outcome + 1 in self._acted_turns
        return Detour(partial(self._end, key, depth, deadline), over)

    @cached_property
    def _acted_turns(self) -> set[int]:
        """A timeout that only failed an attempt gets its full time again in the next one."""
        entries = self._live.history.begun_in("")
        return {each.origin.turn for each in entries if not each.key.startswith("caxton-timer-")}

    def thread_timed_out(self, seconds: float) -> None:
        """Makes a replay hold back the next outcome until this wait has expired again."""
        live, root = self._live, self._live.root
        with live.lock:
            key = f"caxton-timer-{root.queue.position}-thread"
            known = key in live.history.entries
            useless = not root.queue.open or root.queue.missing() or self._recorded >= _RECORDED_MAX
            if key in live.history.reached or (useless and not known) or not self._can_record():
                return
            # A loop that polls needs only one entry between two outcomes.
            last = live.history.entries.get(self._last_timeout)
            if last and last.outcome == root.queue.position:
                return
            self._last_timeout = key
            self._recorded += 1
            operation = live.open(root, key, pb.ENTRY_KIND_VALUE)
            operation.ready, operation.origin.lag_millis = True, int(1000 * seconds)
            item = pb.RunItem(step=pb.RecordStep(value=True))
            start_remote(live, operation, None if known else item)
            live.scheduler.advance(root)

    def _can_record(self) -> bool:
        live = self._live
        over = live.root.returned or live.root.closed or live.ended.done
        return not (over or live.journal.older_cluster or live.framework_keys)

    def _end(self, key: str, depth: int, deadline: bool, resume: Callable[[], None]) -> None:
        live, root = self._live, self._live.root
        if not self._can_record():
            return resume()
        if key not in live.history.entries:
            with live.lock:
                missing = root.queue.missing() if deadline else None
                held = missing and root.queue.holds_deadline(missing)
            if held:
                again = partial(copy_context().run, self._end, key, depth, deadline, resume)
                Context().run(asyncio.get_running_loop().call_later, _HOLD_SECONDS, again)
                return None
            alone = not deadline and not root.queue.open and root.activity.has_one_task()
            alone = alone and not root.activity.has_timers()
            if alone or self._recorded >= _RECORDED_MAX:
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
