"""Tells the cluster what a handler starts and waits for, with one request at a time."""

import itertools
import threading
import time
from collections import Counter, deque
from collections.abc import Callable, Sequence

from caxton._engine.history import History, is_settled
from caxton._engine.journal import Journal
from caxton._protocol import Message, pb
from caxton._runtime import Promise
from caxton._transport.status import refused
from caxton.errors import CaxtonError, FinalFailure, InvalidArgument, QuotaExceeded

_ITEMS_MAX = 1000
_BYTES_MAX = 1 << 20
# The cluster settles children and questions whether or not they are listed.
_EAGER_KINDS = (pb.ENTRY_KIND_CHILD, pb.ENTRY_KIND_QUESTION)
_EAGER_LISTED_MAX = 32
_SLEEPS_LISTED_MAX = 256


class Exchange:
    """Except for `send` and `receive`, its methods need the invocation's lock."""

    def __init__(
        self,
        journal: Journal,
        history: History,
        lock: threading.RLock,
        learn: Callable[[Message], None],
    ) -> None:
        self.in_flight = False
        # The cluster may not know what the handler waits for.
        self.stale = False
        # The cluster could give a signal to a wait that the handler has left.
        self.withdrawn = False
        # The outcomes that the cluster itself has recorded are known up to this number.
        self.through = 0
        # Set when everything that was queued so far has been written.
        self.written: Promise[None] | None = None
        # The last write for which a running step waits, even while the handler blocks its loop.
        self.urgent: Promise[None] | None = None
        # The error and the time of the next try, while a quota rejects the first queued item.
        self.stall: tuple[str, float] | None = None
        # Set, and replaced, when items that waited for a budget or a person may succeed.
        self.unblocked: Promise[None] = Promise()
        self.blocked = 0
        self._journal, self._history, self._lock, self.learn = journal, history, lock, learn
        self._queued: deque[tuple[Message, Promise[None]]] = deque()
        self._unwritten: Counter[str] = Counter()
        self._lazy: dict[str, int] = {}
        self._eager: dict[str, int] = {}
        self._listed: set[str] = set()

    def queue(self, item: Message) -> None:
        self.written = Promise()
        self._queued.append((item, self.written))
        self._unwritten[item.key] += 1

    def discard(self) -> None:
        """Call this only between requests."""
        self._unwritten.clear()
        while self._queued:
            self._queued.pop()[1].set(None)

    def is_queued(self, key: str) -> bool:
        return key in self._unwritten

    def has_items(self) -> bool:
        if self.stall and self.stall[1] <= time.monotonic():
            self.stall = None
        return bool(self._queued) and not self.stall

    def watch(self, key: str, kind: int, change: int) -> None:
        """Counts a waiter in (1) or out (-1)."""
        waiters = self._eager if kind in _EAGER_KINDS else self._lazy
        waiters[key] = waiters.get(key, 0) + change
        if not waiters[key]:
            del waiters[key]
        is_open = self.is_queued(key) or not self._history.settled(key)
        self.stale |= is_open
        if is_open and key not in waiters and kind != pb.ENTRY_KIND_SLEEP:
            self.withdrawn |= key in self._listed

    def is_waiting(self) -> bool:
        return bool(self._lazy or self._eager or self.blocked)

    def awaited(self) -> list[Message]:
        entries = self._history.entries
        return [entries[key] for key in (*self._lazy, *self._eager) if key in entries]

    def take(self, awaits: bool, suspend: Message | None, is_stuck: bool = False) -> list[Message]:
        """Returns the next request. A single item also carries the wait, which saves a write."""
        items: list[Message] = []
        size = 0
        for item, _ in itertools.islice(self._queued, 0 if self.stall else _ITEMS_MAX):
            if (size := size + item.ByteSize()) > _BYTES_MAX and items:
                break
            items.append(item)
        single = awaits and len(self._queued) == 1
        if not items or (single and items[0].WhichOneof("action") not in ("spending", "step")):
            items = items or [pb.RunItem()]
            self._add_wait(items[0], awaits, suspend)
            if is_stuck and not suspend:
                # A blocked loop holds a response, and the cluster ends no wait after a gap.
                items[0].awaits.seen = max(self._history.seen, self.through)
        self.in_flight = True
        return items

    def _add_wait(self, item: Message, listed: bool, suspend: Message | None) -> None:
        wait = item.awaits
        wait.seen, wait.blocked = self._history.seen, self.blocked > 0
        self.stale = not listed and self.is_waiting()
        self.withdrawn, self._listed = False, set()
        if not listed:
            return

        def is_open(key: str) -> bool:
            entry = self._history.entries.get(key)
            return key == item.key or (entry is not None and not is_settled(entry))

        limit = None if self._journal.older_cluster else _EAGER_LISTED_MAX
        eager = list(itertools.islice(filter(is_open, self._eager), limit))
        self._listed.update(lazy := self._earliest(list(filter(is_open, self._lazy))))
        wait.keys.extend([*lazy, *eager])
        wait.more = len(eager) == _EAGER_LISTED_MAX
        if suspend and (wait.keys or wait.blocked or suspend.wake_millis):
            wait.suspend.CopyFrom(suspend)
            self._journal.held = Promise()

    def _earliest(self, keys: list[str]) -> list[str]:
        """Omits the sleeps that cannot end first."""
        if len(keys) <= _SLEEPS_LISTED_MAX:
            return keys
        entries = filter(None, map(self._history.entries.get, keys))
        sleeps = [each for each in entries if each.kind == pb.ENTRY_KIND_SLEEP]
        sleeps.sort(key=lambda each: each.due_wall_millis)
        later = {each.key for each in sleeps[_SLEEPS_LISTED_MAX:]}
        return [key for key in keys if key not in later]

    async def send(self, items: list[Message]) -> bool:
        """Returns whether the run is now suspended."""
        try:
            results = await self._journal.send_in_order(items)
            written = list(itertools.takewhile(lambda one: not one.HasField("refusal"), results))
            if written:
                count = len(written) if items[0].WhichOneof("action") else 0
                await self.receive(written[-1].outcomes, written[:count])
            if len(written) < len(items):
                items = items[len(written) :][:1]
                raise refused(results[len(written)].refusal)
            return bool(results[0].outcomes.suspended)
        except QuotaExceeded as full:
            with self._lock:
                self.stall, self.stale = (str(full), time.monotonic() + full.as_retry().delay), True
            items[0].ClearField("awaits")
            return False
        except InvalidArgument as error:
            raise FinalFailure(f"'{_culprit(items, error).key}' was rejected: {error}") from None

    async def receive(self, outcomes: Message, written: Sequence[Message] = ()) -> None:
        for index, result in enumerate(written):
            # The response to a recorded value has only what the request does not.
            if (item := self._queued[index][0]).HasField("step"):
                known = pb.RecordedEffect(
                    key=item.key, kind=pb.ENTRY_KIND_VALUE, origin=item.origin
                )
                result.effect.MergeFrom(known)
        entries = {result.effect.key: result.effect for result in written if result.effect.key}
        for entry in outcomes.entries:
            known = self._history.entries.get(entry.key)
            if (
                entry.key in entries
                or not known
                or not is_settled(known)
                or known.outcome < entry.outcome
            ):
                entries[entry.key] = entry
        short = [key for key, entry in entries.items() if entry.truncated and is_settled(entry)]
        entries.update((entry.key, entry) for entry in await self._journal.read(short))
        with self._lock:
            done = [self._queued.popleft() for _ in written]
            for item, _ in done:
                self._unwritten[item.key] -= 1
                if not self._unwritten[item.key]:
                    del self._unwritten[item.key]
            for entry in entries.values():
                known = self._history.entries.get(entry.key)
                if known and known.outcome > entry.outcome > 0:
                    continue  # Another thread has recorded a later try meanwhile.
                # A part of the response would keep the whole batch in memory.
                self.learn(pb.RecordedEffect.FromString(entry.SerializeToString()))
            self.through = max(self.through, outcomes.through)
            self.stale |= bool(outcomes.entries) or any(
                not item.HasField("awaits") for item, _ in done
            )
            if outcomes.unblocked:
                self.unblock()
            for _, promise in done:
                promise.set(None)

    def unblock(self) -> None:
        unblocked, self.unblocked = self.unblocked, Promise()
        unblocked.set(None)


def _culprit(items: list[Message], error: CaxtonError) -> Message:
    index = error.field.partition("[")[2].partition("]")[0]
    return items[int(index)] if len(items) > 1 and index.isdigit() else items[0]
