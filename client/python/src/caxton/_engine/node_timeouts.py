"""Lets a timeout in a framework's node expire again if the node has acted on it.

A node does its own I/O, so its timers cannot be replayed. The outcomes that came too late are
recorded instead, and are held back when the node runs again.
"""

import contextlib
import json
import math
import time
from collections import defaultdict
from collections.abc import Iterator
from typing import Any, NamedTuple

from caxton._engine.branches import Branch, Wait
from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.markers import record_unordered
from caxton._engine.node_deadlines import let_deadlines_pass
from caxton._engine.places import current_branch
from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._protocol import pb
from caxton._runtime import Promise, sleep
from caxton.errors import FinalFailure

_PREFIX = "caxton-late-"
# A signal or an answer would be lost if the node took another branch after receiving it.
_BINDING_KINDS = (*ACTING_KINDS, pb.ENTRY_KIND_SIGNAL, pb.ENTRY_KIND_QUESTION)
_GRACE_SECONDS = 5
# How long the code gets to notice its timeout, before the outcome follows.
_REACTION_SECONDS = 0.05
# How much later than before a timeout may expire.
_JITTER_SECONDS = 0.25
_AGAIN = (
    "run %s holds back '%s' until its timeout has expired again, because '%s' followed that. "
    "To try a slow call again, use its timeout option, or fork the run from '%s' or earlier"
)
_EARLY = (
    "the node would begin '{}' without the recorded '{}', which followed a timeout of '{}'. This "
    "time, other timeouts expired or the result came first. Resume the run. If it fails again, "
    "change the node's timeouts so that it takes the recorded branch, or guard a new call with "
    "run.version"
)
_REPLACED = (
    "the node would begin '{}' without the recorded '{}', which followed a timeout of '{}' that "
    "no longer expires. Restore that timeout, and resume the run"
)


class _Overdue(NamedTuple):
    """The timeouts that an outcome followed, if the node has read it before its next call."""

    expiries: int
    sites: list[str]
    # The seconds from `Wait.start(depth)` to the operation's beginning and to the last timeout.
    depth: int
    begun: float
    expired: float

    @staticmethod
    def of(wait: Wait) -> _Overdue:
        start = wait.start(wait.depth)
        begun, expired = round(wait.begun - start, 3), round(wait.expired - start, 3)
        return _Overdue(wait.expiries, sorted(wait.sites), wait.depth, begun, expired)


class NodeTimeouts:
    def __init__(self, scheduler: Scheduler) -> None:
        self._scheduler, self._history = scheduler, scheduler.root.history
        self.waits: dict[str, Wait] = {}
        # The waits that are held back, by the call that releases them.
        self._held: dict[str, set[Wait]] = defaultdict(set)
        # Each of those until it is released, with a promise of that moment.
        self._holding: dict[Wait, Promise[None]] = {}
        # Those whose timeouts may not have recurred, by the outermost node.
        self._missed: dict[Branch, list[Wait]] = defaultdict(list)
        # For each wait, the record of the last call that began before its outcome.
        self._preceded: dict[str, Any] = {}
        # For each one that was observed after a timeout, how long to wait for that timeout.
        self._delays: dict[str, float] = {}
        # For each of those, its timeouts and the record of the next call.
        self._overdue: dict[str, tuple[_Overdue, Any]] = {}
        # For each wait, the longest hold that meets the deadline of its own job.
        self._limits: dict[str, float] = {}
        self._count, self._warned = 0, False
        while entry := self._history.entries.get(f"{_PREFIX}{self._count}"):
            self._learn(json.loads(entry.result))

    def _learn(self, record: Any) -> None:
        record["key"] = f"{_PREFIX}{self._count}"
        self._count += 1
        self._delays |= record["delays"]
        for key in record["expiries"] | record["delays"]:
            self._limits[key] = record.get("limits", {}).get(key, math.inf)
        for key, fields in record.get("overdue", {}).items():
            self._overdue[key] = _Overdue(*fields), record
        self._preceded |= dict.fromkeys(record["expiries"], record)

    def began(self, operation: Operation) -> None:
        """Is called with the invocation's lock. Raises FinalFailure if it must not begin."""
        if not operation.scope.owner and (branch := current_branch()):
            wait = self._add(operation.key, branch, operation.rounds)
            wait.acts = operation.kind in ACTING_KINDS
            is_timely = not wait.retries and not self.was_late(wait.key)
            wait.is_replayed = is_timely and bool(self._history.settled(wait.key))
            self._release(operation.key)
        outer = operation
        while outer.scope.owner:
            outer = outer.scope.owner
        if operation.kind not in _BINDING_KINDS or not (call := self.waits.get(outer.key)):
            return
        late = call.branch.take_late(call.number)
        if operation.key in self._history.entries:
            return
        missed = self._missed.get(call.branch.root(), [])
        missed[:] = [wait for wait in missed if self._missing(wait) or self._bypassed(wait)]
        for wait in missed:
            if (record := self._missing(wait)) and record["timed"]:
                raise FinalFailure(_REPLACED.format(call.key, record["call"], wait.key))
        for wait in (*missed, *late):
            if (record := self._bypassed(wait)) and self._may_replace(call, wait, record):
                raise FinalFailure(_EARLY.format(call.key, record["call"], wait.key))
        self._record(call, late)

    def asked(self, key: str, rounds: int) -> None:
        """The answer to a question that followed a timeout applies only if that expires again."""
        if branch := current_branch():
            with self._scheduler.lock:
                call = self._add(key, branch, rounds)
                self._release(key)
                late = branch.take_late(call.number)
                self._record(call, {wait for wait in late if not self.was_late(wait.key)})

    def _release(self, key: str) -> None:
        for held in self._held.pop(key, ()):
            held.notify()

    def _add(self, key: str, branch: Branch, rounds: int) -> Wait:
        earlier, wait = self.waits.get(key), Wait(key, branch, rounds)
        wait.earlier = earlier if earlier and earlier.branch.root() is branch.root() else None
        self.waits[key], wait.retries = wait, key in self._history.failures
        return wait

    def _record(self, call: Wait, waits: set[Wait]) -> None:
        call.branch.record_deferred(call.rounds)
        current = (w for w in waits if self.waits[w.key] is w and w.rounds >= call.rounds)
        if not (late := sorted(current, key=lambda wait: wait.key)):
            return
        record = {
            "call": call.key,
            "seconds": round(call.begun - call.branch.root().begun, 3),
            # A cancellation that followed a failure does not recur once a resume has retried that.
            "timed": any(wait.sites for wait in late) or not self._history.failures,
            "expiries": {w.key: w.expiries for w in late if w.observed > call.begun},
            # The delay is at most the real one, which has met any other deadline.
            "delays": {
                w.key: round(min(w.observed - w.begun, 2 * (w.expired - w.begun) + 1), 3)
                for w in late
                if w.observed <= call.begun
            },
            "overdue": {
                w.key: _Overdue.of(w) for w in late if w.sites and w.observed <= call.begun
            },
            "limits": {
                w.key: round(w.deadline - w.begun - _JITTER_SECONDS, 3)
                for w in late
                if w.expired + 2 * _JITTER_SECONDS < w.deadline < math.inf
            },
            "units": sorted(call.branch.units()),
        }
        key = f"{_PREFIX}{self._count}"
        record_unordered(self._scheduler.exchange, key, json.dumps(record).encode())
        self._learn(record)

    def _missing(self, wait: Wait) -> Any:
        """Returns the record of a timeout that has not recurred, and whose call has not begun."""
        record = self._preceded.get(wait.key)
        if not record or wait.expiries >= record["expiries"][wait.key]:
            return None
        return None if self._has_begun(record["call"], wait) else record

    def _bypassed(self, wait: Wait) -> Any:
        """Like `_missing`, for an outcome that the node had read before that call."""
        if wait.retries or wait.key not in self._overdue:
            return None
        overdue, record = self._overdue[wait.key]
        if wait.released and wait.expiries >= overdue.expiries and wait.sites <= {*overdue.sites}:
            return None
        return None if self._has_begun(record["call"], wait) else record

    def _may_replace(self, call: Wait, wait: Wait, record: Any) -> bool:
        """Whether a new call can be the alternative to the recorded one."""
        # A finished task or subgraph does not begin its calls again.
        is_same_node = call.key.partition("/")[0] == record["call"].partition("/")[0]
        units = () if is_same_node else {*record["units"]} - wait.branch.units()
        if any(self._has_begun(key, wait) for key in units):
            return False
        if wait.released or not wait.sites <= {*self._overdue[wait.key][0].sites}:
            return True
        # While a pool polls for this outcome, it reacts to the results of its other jobs.
        return not call.branch.reacts_to_job(wait.begun)

    def _has_begun(self, key: str, wait: Wait) -> bool:
        if not (call := self.waits.get(key)):
            return False
        return call.branch.root() is wait.branch.root() and call.rounds >= wait.rounds

    @contextlib.contextmanager
    def unit(self, key: str, rounds: int, streams: bool) -> Iterator[Branch | None]:
        """Treats a task or subgraph, whose result the framework saves, like an operation."""
        if not (branch := current_branch()):
            yield None
            return
        wait = self._add(key, branch, rounds)
        wait.acts, wait.streams, waiter = True, streams, branch if streams else Branch(branch)
        waiter.first_call = waiter.first_call or key
        with waiter.waiting(wait):
            yield waiter
        self.observed(key)

    def note_saved(self, key: str) -> None:
        """The framework already has the result of this task, so deadlines wait for it."""
        if wait := self.waits.get(key):
            wait.is_replayed = not self.was_late(key)

    def waiting(self, key: str) -> contextlib.AbstractContextManager[None]:
        wait, branch = self.waits.get(key), current_branch()
        return branch.waiting(wait) if wait and branch else contextlib.nullcontext()

    async def let_deadlines_pass(self, key: str) -> None:
        if (wait := self.waits.get(key)) and (branch := current_branch()):
            await let_deadlines_pass(branch, wait)

    def observed(self, key: str) -> None:
        if (wait := self.waits.get(key)) and wait.observed > (now := time.monotonic()):
            wait.observed, wait.observer = now, current_branch() or wait.branch

    def was_late(self, key: str) -> bool:
        return key in self._preceded or key in self._delays

    async def hold(self, key: str) -> None:
        """Returns when the code may observe this outcome."""
        if not (wait := self.waits.get(key)) or wait.released:
            return
        if record := self._missing(wait):
            released = self._holding.setdefault(wait, Promise())
            try:
                await self._hold_for_call(wait, record)
            finally:
                self._holding.pop(wait, None)
                released.set(None)
        if key in self._overdue:
            await self._hold_overdue(wait, self._overdue[key][0])
        elif key in self._delays and key not in self._preceded and not wait.expiries:
            # Only a cancellation preceded it.
            await self._hold_overdue(wait, _Overdue(1, [], 0, 0, 0))
        await self._let_earlier_ones_pass(wait)
        wait.released = True
        if self._missing(wait) or self._bypassed(wait):
            self._missed[wait.branch.root()].append(wait)

    async def _let_earlier_ones_pass(self, wait: Wait) -> None:
        """A call that releases an outcome must not overtake it, as a hedged request would."""
        history = self._history
        if not (own := self._holding and history.settled(wait.key)):
            return
        for held, released in list(self._holding.items()):
            entry = history.settled(held.key)
            is_earlier = entry and history.number(entry) < history.number(own)
            if is_earlier and held.branch.root() is wait.branch.root() and not self._missing(held):
                await released.wait_or(self._scheduler.ended, self._scheduler.closed)
                await sleep(_REACTION_SECONDS)

    async def _hold_for_call(self, wait: Wait, record: Any) -> None:
        if not self._warned:
            log.warning(_AGAIN, self._history.run_id, wait.key, record["call"], record["key"])
        self._warned = True
        end = wait.begun + 2 * record["seconds"] + _GRACE_SECONDS
        while True:
            with self._scheduler.lock:
                changed, missing = wait.changed, self._missing(wait)
                if missing:
                    self._held[missing["call"]].add(wait)
            if not missing:
                return await sleep(_REACTION_SECONDS)
            if not await self._pause(wait, changed, end):
                return None

    async def _hold_overdue(self, wait: Wait, overdue: _Overdue) -> None:
        if wait.expiries >= overdue.expiries:
            return None
        # If the task has got here sooner than before, its timeout is that much further away.
        begun = max(wait.begun, wait.start(overdue.depth) + overdue.begun)
        delay = self._delays[wait.key]
        end = begun + delay + min(delay / 2, _JITTER_SECONDS)
        polled = overdue.expired - overdue.begun
        interval = polled / max(1, overdue.expiries - 1)
        while True:
            changed = wait.changed
            if wait.expiries >= overdue.expiries:
                # A quick poll must not get many more turns than it had.
                return await sleep(min(_REACTION_SECONDS, max(delay - polled, interval / 2)))
            if wait.expiries:
                # A poll that is still going gets its remaining turns, even if it has fallen behind.
                end = max(end, wait.expired + 2 * interval + _REACTION_SECONDS)
            if not await self._pause(wait, changed, end):
                return None

    async def _pause(self, wait: Wait, changed: Promise[None], end: float) -> bool:
        """Returns False instead if the time is up or the attempt has ended."""
        endings = self._scheduler.ended, self._scheduler.closed
        end = min(end, wait.begun + self._limits[wait.key])
        if (left := end - time.monotonic()) <= 0 or any(each.done for each in endings):
            return False
        await changed.wait_or(*endings, seconds=left)
        return True
