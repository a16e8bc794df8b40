"""Lets a timeout in a framework's node expire again if the node has acted on it.

A node does its own I/O, so its timers cannot be replayed. The outcomes that came too late are
recorded instead, and are held back when the node runs again.
"""

import contextlib
import json
import math
import time
from collections import defaultdict
from typing import Any

from caxton._engine.branches import Branch, Wait
from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.markers import record_unordered
from caxton._engine.places import current_branch
from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._runtime import sleep
from caxton.errors import FinalFailure

_PREFIX = "caxton-late-"
_GRACE_SECONDS = 5
# How long the code gets to notice its timeout, before the outcome follows.
_REACTION_SECONDS = 0.05
_AGAIN = (
    "run %s holds back '%s' until its timeout has expired again, because '%s' followed that. "
    "To try a slow call again, use its timeout option, or fork the run from '%s' or earlier"
)
_REPLACED = (
    "the node would begin '{}' without the recorded '{}', which followed a timeout of '{}' that "
    "no longer expires. Restore that timeout, and resume the run"
)


class NodeTimeouts:
    def __init__(self, scheduler: Scheduler) -> None:
        self._scheduler, self._history = scheduler, scheduler.root.history
        self._waits: dict[str, Wait] = {}
        self._held: set[Wait] = set()
        # The waits that were held back in vain, by the outermost node.
        self._missed: dict[Branch, list[Wait]] = defaultdict(list)
        # For each operation, the records of the calls that began before its outcome.
        self._preceded: dict[str, list[Any]] = defaultdict(list)
        # For each operation that was observed after a timeout, how long to wait for that timeout.
        self._delays: dict[str, float] = {}
        self._count = 0
        while entry := self._history.entries.get(f"{_PREFIX}{self._count}"):
            self._learn(json.loads(entry.result))

    def _learn(self, record: Any) -> None:
        record["key"] = f"{_PREFIX}{self._count}"
        self._count += 1
        self._delays |= record["delays"]
        for key in record["pending"]:
            self._preceded[key].append(record)

    def began(self, operation: Operation) -> None:
        """Is called with the invocation's lock. Raises FinalFailure if it must not begin."""
        if not operation.scope.owner and (branch := current_branch()):
            self._waits[operation.key] = Wait(operation.key, branch)
            for held in self._held:
                if not self._missing(held):
                    held.notify()
        outer = operation
        while outer.scope.owner:
            outer = outer.scope.owner
        if operation.kind not in ACTING_KINDS or not (call := self._waits.get(outer.key)):
            return
        late = [w for w in call.branch.take_late(call.number) if self._waits[w.key] is w]
        if operation.key not in self._history.entries:
            self._check(call)
            if late:
                self._record(call, late)

    def _check(self, call: Wait) -> None:
        for wait in self._missed.get(call.branch.root or call.branch, ()):
            for record in self._missing(wait):
                if record["timed"]:
                    raise FinalFailure(_REPLACED.format(call.key, record["call"], wait.key))

    def _record(self, call: Wait, late: list[Wait]) -> None:
        record = {
            "call": call.key,
            "seconds": round(call.begun - (call.branch.root or call.branch).begun, 3),
            # A cancellation that followed a failure does not recur once a resume has retried that.
            "timed": any(wait.timed for wait in late) or not self._history.failures,
            "pending": sorted(wait.key for wait in late if wait.observed > call.begun),
            # The delay is never longer than the real one, which has met any other deadline.
            "delays": {
                w.key: round(min(w.observed - w.begun, 2 * (w.expired - w.begun) + 1), 3)
                for w in late
                if w.observed <= call.begun
            },
        }
        key = f"{_PREFIX}{self._count}"
        record_unordered(self._scheduler.exchange, key, json.dumps(record).encode())
        self._learn(record)

    def _missing(self, wait: Wait) -> list[Any]:
        """Returns the records of the calls that must begin again before this outcome."""
        return [
            record
            for record in self._preceded.get(wait.key, ())
            if not (call := self._waits.get(record["call"])) or call.number < wait.number
        ]

    def waiting(self, operation: Operation) -> contextlib.AbstractContextManager[None]:
        wait, branch = self._waits.get(operation.key), current_branch()
        return branch.waiting(wait) if wait and branch else contextlib.nullcontext()

    def observed(self, operation: Operation) -> None:
        if wait := self._waits.get(operation.key):
            wait.observed = min(wait.observed, time.monotonic())

    async def hold(self, operation: Operation) -> None:
        """Returns when the code may observe this outcome."""
        if not (wait := self._waits.get(operation.key)) or wait.released:
            return
        with self.waiting(operation):
            if missing := self._missing(wait):
                last = missing[-1]
                if wait not in self._held:
                    log.warning(_AGAIN, self._history.run_id, wait.key, last["call"], last["key"])
                await self._await_calls(wait, wait.begun + 2 * last["seconds"] + _GRACE_SECONDS)
            elif wait.key in self._delays:
                await self._await_timer(wait, wait.begun + self._delays[wait.key])
        wait.released = True

    async def _await_calls(self, wait: Wait, end: float) -> None:
        while True:
            with self._scheduler.lock:
                if not self._missing(wait):
                    self._held.discard(wait)
                    return
                self._held.add(wait)
                changed = wait.changed
            if self._is_over(end):
                self._missed[wait.branch.root or wait.branch].append(wait)
                return
            await changed.wait_or(*self._endings(), seconds=end - time.monotonic())

    async def _await_timer(self, wait: Wait, end: float) -> None:
        changed = wait.changed
        if wait.expired == math.inf and not self._is_over(end):
            await changed.wait_or(*self._endings(), seconds=end - time.monotonic())
        await sleep(max(0, min(end, wait.expired + _REACTION_SECONDS) - time.monotonic()))

    def _endings(self) -> tuple[Any, ...]:
        return self._scheduler.ended, self._scheduler.closed

    def _is_over(self, end: float) -> bool:
        return time.monotonic() >= end or any(each.done for each in self._endings())
