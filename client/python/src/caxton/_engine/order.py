"""Decides which outcome the code of one scope observes next."""

import heapq
import itertools
import time
from collections import deque
from collections.abc import Callable, Iterator
from enum import Enum, auto
from typing import Generic, TypeVar

from caxton._engine import contention, lowered_limits
from caxton._engine.added_waits import AddedWaits
from caxton._engine.branch_ends import BranchEnds
from caxton._engine.gridlock import gridlock
from caxton._engine.history import History
from caxton._engine.passed_branches import PassedBranches
from caxton._engine.stragglers import Stragglers
from caxton._protocol import Message, pb
from caxton._runtime import Promise

# How long a replay waits for a recorded operation whose branch may be behind a lock or a timer.
_PATIENCE_SECONDS = 5
_SEQUENTIAL_PATIENCE_SECONDS = 0.1
_QUEUED_SECONDS = 1
_HOLDING_SECONDS = 15
_INSERTED_SECONDS = 60

_numbers = itertools.count()


class Ticket:
    """An operation's place in the order."""

    # The number of its outcome, once that is known.
    number: int | None = None
    # The outcome is final and has been loaded.
    ready = False
    # The failure after which it tries again. A late response can still report that one.
    superseded = 0
    # Set while a replay keeps the operation from acting.
    admitted: Promise[None] | None = None
    # The recorded effect whose place it takes because something unrecorded went differently.
    displaces = ""
    # It records an expired wait of the handler's own thread or loop.
    is_timeout = False
    # Its thread may have got past a recorded timeout that an effect or child has followed.
    precedes_timeout = False
    # Its origin has been sent, and can no longer change.
    is_placed = False
    # An inserted step that has held back the other outcomes for too long.
    is_overdue = False
    # How long a wait holds up its caller, if that does not depend on other operations.
    pause_millis: int | None = None
    # For how long added waits had held up its turn when it began.
    held_millis = 0.0
    # The `Scope.branch` and the thread of its last caller, which only a replay notes.
    branch = thread = 0
    kind: int

    def __init__(self, key: str) -> None:
        self.key = key
        self.origin: Message = None

    def is_awaited(self) -> bool:
        return True


class Stall(Enum):
    """Why nothing can be delivered."""

    IDLE = auto()
    # An operation is still loading its outcome, or deciding whether to try again.
    LOADING = auto()
    # The cluster has an earlier outcome that the worker has not seen.
    GAP = auto()
    # The code may yet begin a recorded operation, until `DeliveryQueue.deadline`.
    BEHIND = auto()
    # New code has added `DeliveryQueue.marker`, and waiting for it may have changed the order.
    CHANGED = auto()
    # One of `DeliveryQueue.stragglers` may come before the next outcome.
    EARLY = auto()

    # The inherited method is slow, because it is written in Python.
    __hash__ = object.__hash__


T = TypeVar("T", bound=Ticket)


class DeliveryQueue(Generic[T]):
    """Delivers outcomes by number, each after the operations that began before it in the history.

    A recorded operation that the code no longer begins is skipped.
    """

    def __init__(self, history: History, prefix: str) -> None:
        self.open: set[T] = set()
        self.deadline = 0.0
        self.number, self._awaited = next(_numbers), ""
        self.task_queue = history.queue
        # The keys that were skipped although their branch may only have been slow.
        self.overtaken: set[str] = set()
        self.passed = PassedBranches(history)
        # The code is known to have seen another order than before.
        self.reordered = False
        # That is because a wait of the handler's own thread or loop has not expired again.
        self.lost_timeout = False
        # The name of the operations whose limiter is too small for the recorded order.
        self._lowered: str | None = None
        # The first version marker without an entry, until the replay has caught up.
        self.marker = ""

        self._history = history
        self._prefix = prefix
        self._expected = deque(history.begun_in(prefix))
        # A heap of the skipped entries that can still be in time: outcome, key, start of the wait.
        self._deferred: list[tuple[int, str, float]] = []
        self._begun: set[str] = set()
        self.ends = BranchEnds(history, self._expected) if self._expected and not prefix else None
        repaired = history.repaired.get(prefix)
        self.stragglers = Stragglers(repaired, self._begun) if repaired else None
        self._causes = {e.origin.turn - 1 for e in self._expected if not e.origin.lag_millis}
        self._replaying = bool(self._expected if prefix else history.entries)
        self.is_replay = bool(self._expected)
        self._patience = (
            _patience(self._expected) if self._expected else _SEQUENTIAL_PATIENCE_SECONDS
        )
        self._heap: list[tuple[int, int, T]] = []
        self._arrivals = itertools.count()
        self._held: list[T] = []
        self._inserted: set[T] = set()
        self._added: AddedWaits[T] = AddedWaits()
        # The inserted steps for which the scheduler has not yet started a timer.
        self.new_steps: list[T] = []
        self.position = 0
        # The last outcome that any code has observed, apart from those with `is_timeout`.
        self.last_result = 0
        # A wait that new code has added can take a signal beyond the position.
        self.last_signal = 0
        # The last outcome that a blocking caller has got ahead of its turn.
        self._early = 0
        self._behind_since, self._queued, self._contended = 0.0, False, False

        self.reacting = not prefix
        self._since = time.monotonic()

    def add(self, ticket: T, expected: bool) -> None:
        """With `expected`, later replays wait for the code to begin this operation."""
        self.open.add(ticket)
        self._begun.add(ticket.key)
        known = self._history.entries.get(ticket.key)
        is_wait = ticket.kind > pb.ENTRY_KIND_VALUE
        if known and known.origin.inserted_at:
            ticket.origin = known.origin
            if self.ends and self.ends.comes_first(known.outcome):
                # This changes the entry too, so that no check finds the operation early.
                ticket.origin.turn, is_wait = self.position + 1, False
            (self._added if is_wait else self._inserted).add(ticket)
            return
        if known and self.passed and self.reacting and not 0 < known.outcome < self.position:
            # It was waiting for an outcome, and not for a limiter.
            self.passed.discard(ticket.key)
        lag = 0 if self.reacting else 1 + int(1000 * (time.monotonic() - self._since))
        ticket.origin = pb.Origin(
            turn=max(self.position, self._early) + 1 if expected else 0,
            scope_length=len(self._prefix),
            lag_millis=min(lag, 1 << 30),
        )
        if is_wait and not known and (self._inserted or self.missing()):
            ticket.origin.inserted_at = self._history.seen + 1
            self._added.add(ticket)
        contention.note_begun(ticket.key, not self.reacting)
        lowered_limits.note_begun(self, ticket.key)

    def reinstate(self, ticket: T) -> None:
        """The step was only interrupted. As an insertion, it would wait for its own threads."""
        if ticket in self._inserted and ticket.key not in self._history.entries:
            self._inserted.remove(ticket)
            ticket.origin.inserted_at = 0

    def abandon(self, ticket: T) -> None:
        """If the code once reacted to this outcome, a race now has another winner."""
        self.reordered |= ticket.number in self._causes

    def add_marker(self, key: str) -> None:
        concurrent = self._patience != _SEQUENTIAL_PATIENCE_SECONDS
        if concurrent and not self._prefix and self.missing() and key not in self._history.entries:
            self.marker = self.marker or key

    def skip(self, key: str) -> None:
        """Keeps a replay from waiting for an entry that only an earlier try had."""
        self._begun.add(key)

    def is_hopeless(self, key: str) -> bool:
        """Whether a lowered limit keeps every replay from observing this operation in order."""
        if self._lowered is None:
            return False
        return self.reordered or self._lowered == contention.name_of(key)

    def yield_for(self) -> float:
        """While it is behind, returns for how long the replay should give way to others."""
        return gridlock.delay(self.number, self._awaited, self._begun)

    def has_begun(self, key: str) -> bool:
        return key in self._begun

    def is_next(self, missing: Message) -> bool:
        """Whether the code has observed all outcomes that came before this entry."""
        waiting = self._heap and self._heap[0][0] < missing.origin.turn
        return not waiting and not self.reacting

    def holds_deadline(self, missing: Message) -> bool:
        """Whether the replay should still wait for an operation that met its deadline before."""
        # The time of a call that new code has added must not lead away from a recorded effect.
        if self._inserted and self._waited(missing) < _INSERTED_SECONDS and self._missing_effect():
            return True
        waits = self._waited(missing) < _PATIENCE_SECONDS or time.monotonic() < self.deadline
        return waits or self._is_queued(missing)

    def may_catch_up(self, counts_lag: bool) -> bool:
        """Whether to wait for the next recorded operation, which may follow a timeout."""
        if not (missing := self.missing()):
            return False
        lag = 2 * missing.origin.lag_millis / 1000 if counts_lag else 0
        return self._waited(missing) < _PATIENCE_SECONDS + lag or self.holds_deadline(missing)

    def hold(self, ticket: T) -> None:
        """The rest of a replay may still cancel an operation, so it must not act before then."""
        ticket.superseded, ticket.number = ticket.number or ticket.superseded, None
        if self._replaying and not ticket.admitted:
            ticket.admitted = Promise()
            self._held.append(ticket)

    def settle(self, ticket: T, number: int) -> None:
        if number == ticket.superseded and not ticket.ready:
            return
        if ticket.number != number and ticket in self.open:
            ticket.number = number
            heapq.heappush(self._heap, (number, next(self._arrivals), ticket))

    def remove(self, ticket: T) -> None:
        ticket.number = None
        self.open.discard(ticket)
        self._inserted.discard(ticket)
        self._added.discard(ticket)

    def is_empty(self) -> bool:
        return not self._heap and not self._held

    def next(self, outside_wait: Callable[[], float]) -> T | Stall:
        """Call this when the code is idle. `outside_wait` bounds how long it may be held up."""
        self.reacting = False
        heap = self._heap
        while heap and heap[0][2].number != heap[0][0]:
            heapq.heappop(heap)
        missing = self.missing()
        if not heap:
            if missing and self._held and self._waits_for(missing, outside_wait):
                return Stall.BEHIND
            if missing and self.marker and self._held:
                return Stall.CHANGED
            self._replaying = bool(missing)
            self._admit(inserted=bool(missing))
            return Stall.IDLE
        number, _, head = heap[0]
        if self.stragglers and self.stragglers.precede(number) and outside_wait():
            return Stall.EARLY
        if not missing and not self._inserted and not self._deferred:
            return self._take(head, in_order=True)
        self._postpone_steps(head, number, outside_wait)
        missing = self.missing()
        # An inserted operation comes first in its turn, because the recorded ones may follow it.
        turn = min((each.origin.turn for each in self._inserted), default=number + 1)
        last = min(number, turn - 1)
        if not missing or missing.origin.turn > last:
            if last == number:
                if self._awaits_deferred(head, number, outside_wait):
                    return Stall.BEHIND
                return self._take(head, in_order=True)
            return self._take_inserted(turn, outside_wait)
        if self._waits_for(missing, outside_wait):
            return Stall.BEHIND
        if self.marker and self._held:
            return Stall.CHANGED
        began = self._history.entries[head.key].origin.turn
        if self._held and 0 < missing.outcome < began:
            doubtful = bool(outside_wait())
            # The code has passed these. A step without an entry may be an old loser, and not new.
            while (missing := self.missing()) and 0 < missing.outcome < began:
                self._pass(head, doubtful)
        elif self._held:
            self._admit(inserted=True)
        elif (self._overtakes(head, missing) and outside_wait() and self._is_queued(missing)) or (
            # The missing entry may follow a deferred one.
            last == number and self._awaits_deferred(head, number, outside_wait)
        ):
            return Stall.BEHIND
        elif self._added.precede(missing, self.open, self._history):
            return self._take_inserted(missing.origin.turn, outside_wait)
        else:
            self._skip(head, last, doubtful=bool(outside_wait()))
        return self.next(outside_wait)

    def _postpone_steps(self, head: T, number: int, outside_wait: Callable[[], float]) -> None:
        """Lets `head` pass the overdue steps, which may themselves be waiting for it."""
        if not (steps := [e for e in self._inserted if e.is_overdue and not e.is_placed]):
            return
        origin = self._history.entries[head.key].origin
        began = 0 if origin.lag_millis else origin.turn
        while (missing := self.missing()) and 0 < missing.outcome < began:
            self._pass(head, bool(outside_wait()))
        for step in steps:
            if not missing:
                self.reinstate(step)
            elif missing.origin.turn > number or not step.is_awaited():
                step.origin.turn = max(step.origin.turn, number + 1)

    def _take_inserted(self, turn: int, outside_wait: Callable[[], float]) -> T | Stall:
        settled = [each for each in self._inserted if each.origin.turn == turn and each.number]
        settled += [each for each in self._added if each.number]
        if not settled:
            self._admit(inserted=True)
            return Stall.IDLE
        first, missing = min(settled, key=lambda each: each.number or 0), self.missing()
        if (
            missing
            and missing.origin.turn == turn
            and missing.origin.inserted_at
            and first.origin.inserted_at <= missing.outcome < first.number
            and self._is_behind(missing, outside_wait)
        ):
            return Stall.BEHIND
        # The inserted operation may be the loser of a race, which left no entry.
        if first.kind != pb.ENTRY_KIND_VALUE:
            self.passed.inserted(first.origin)
            if (head := self._heap[0][2]) not in self._inserted and head not in self._added:
                self.passed.bypass(head.key, head.origin.turn)
            if self.ends and self.ends.comes_first(first.number or 0):
                missing = None  # No recorded operation follows it directly.
            if missing and outside_wait():
                self.passed.bypass(missing.key, missing.origin.turn)
            elif missing and _may_race(missing) and len(self._inserted) + len(self._added) > 1:
                self.passed.suspect(missing.key, missing.origin.turn)
        return self._take(first, in_order=False)

    def missing(self) -> Message | None:
        while self._expected and self._expected[0].key in self._begun:
            self._expected.popleft()
            self._end_wait()
        return self._expected[0] if self._expected else None

    def missing_own(self) -> Iterator[Message]:
        """Yields the missing entries that no branch began."""
        return (e for e in self._expected if not e.origin.site and e.key not in self._begun)

    def _end_wait(self) -> None:
        if self._queued:
            self._patience = _PATIENCE_SECONDS
        self.deadline, self._behind_since, self._queued = 0, 0, False

    def _missing_effect(self) -> str:
        effects = (each.key for each in self._expected if each.kind == pb.ENTRY_KIND_EFFECT)
        return next((key for key in effects if key not in self._begun), "")

    def _waited(self, missing: Message) -> float:
        contention.watch(missing.key)
        self._awaited = missing.key
        self._behind_since = self._behind_since or time.monotonic()
        return time.monotonic() - self._behind_since

    def _is_queued(self, missing: Message) -> bool:
        waited = self._waited(missing)
        futile = (self.reordered or waited > _HOLDING_SECONDS) and self._holds_permit(missing)
        futile |= self.is_hopeless(missing.key)
        self._queued = not futile and contention.is_queued(missing.key, self._history, waited)
        if self._queued:
            self._contended = True
            if self.open:
                lowered_limits.note_holder(self)
            self.deadline = time.monotonic() + _QUEUED_SECONDS
        return self._queued

    def _holds_permit(self, missing: Message) -> bool:
        """A sibling that waits for its turn may hold the permit, as after a limit was lowered."""
        name = contention.name_of(missing.key)
        return any(each.number and contention.name_of(each.key) == name for each in self.open)

    def open_calls(self) -> int:
        return sum(each.kind < pb.ENTRY_KIND_VALUE for each in self.open)

    def _has_passed_limiter(self, name: str) -> bool:
        return self.open_calls() > 0 and any(contention.name_of(k) == name for k in self._begun)

    def _overtakes(self, head: T, missing: Message) -> bool:
        return bool(self._history.entries[head.key].origin.turn <= missing.outcome < head.number)

    def _waits_for(self, missing: Message, outside_wait: Callable[[], float]) -> bool:
        if self._is_behind(missing, outside_wait):
            return True
        contested = any(self._displaces(ticket, missing) for ticket in self._held)
        return contested and bool(outside_wait()) and self._is_queued(missing)

    def _displaces(self, ticket: T, missing: Message) -> bool:
        # The code of a step does I/O, so its next try may rightly choose another effect.
        lagged = not self._prefix and (missing.origin.lag_millis or ticket.origin.lag_millis)
        effects = ticket.kind == missing.kind == pb.ENTRY_KIND_EFFECT
        return bool(lagged and effects) and ticket.key not in self._history.entries

    def _is_behind(self, missing: Message, outside_wait: Callable[[], float]) -> bool:
        waited = self._waited(missing)
        if not self._patience or not (longest := outside_wait()):
            return False
        name = contention.name_of(missing.key)
        if lowered_limits.has_all_permits(self, name) and self._has_passed_limiter(name):
            self._lowered, self._patience = name, 0
            return False
        lag = min(longest, 1.5 * missing.origin.lag_millis / 1000)
        if not self.deadline:
            # A race looks sequential in the history if its loser left no entry.
            patience = _PATIENCE_SECONDS if self._holds_branch() else self._patience
            self.deadline = time.monotonic() + patience + lag
        elif (
            time.monotonic() >= self.deadline
            and (self._holds_branch() or not (self._held or self._holds_permit(missing)))
            and contention.is_busy(waited)
        ):
            self.deadline = time.monotonic() + _QUEUED_SECONDS
        if time.monotonic() < self.deadline:
            if self.open:
                lowered_limits.note_holder(self)
            return True
        quiet = not contention.is_queued(missing.key, self._history, waited)
        if quiet and self._has_passed_limiter(name):
            lowered_limits.note_futile_wait(self, name)
        # The code has changed, and the same operation may be missing from each turn of a loop.
        self._patience = 0
        return False

    def _holds_branch(self) -> bool:
        """A held timer may be what delays the missing entry, and then waiting cannot help."""
        has_timer = any("caxton-timer-" in each.key for each in self._held)
        return not has_timer and any(each.origin.site and each in self.open for each in self._held)

    def _pass(self, head: T, doubtful: bool) -> None:
        missing = self._expected.popleft()
        self._history.note_skipped(missing)
        if doubtful:
            if not self.passed:
                self.passed.lost_permit = self._holds_permit(missing)
            origin = self._history.entries[head.key].origin
            raced = origin.turn <= missing.outcome or origin.lag_millis > 0 or len(self.open) > 1
            self.passed.add(missing.key, missing.outcome, raced)
        elif (
            (self._added or self._history.losers) and _may_race(missing) and head not in self._added
        ):
            # Its branch may be waiting for an addition, which a withdrawal no longer shows.
            self.passed.add(missing.key, missing.outcome, raced=False)

    def _skip(self, head: T, number: int, doubtful: bool) -> None:
        while (missing := self.missing()) and missing.origin.turn <= number:
            self._pass(head, doubtful)
            if doubtful and missing.outcome > head.number:
                self._waited(missing)
                heapq.heappush(self._deferred, (missing.outcome, missing.key, self._behind_since))
            elif self._overtakes(head, missing):
                self.reordered = True
                # If nothing else was in its way, another replay would be no different.
                hindered = self._contended or missing.origin.lag_millis
                if doubtful and (hindered or not self._holds_permit(missing)):
                    self.overtaken.add(missing.key)

    def _awaits_deferred(self, head: T, number: int, outside_wait: Callable[[], float]) -> bool:
        """Gives up on the deferred entries that `head` overtakes, unless one is still queued."""
        while self._deferred and self._deferred[0][0] < number:
            _, key, self._behind_since = self._deferred[0]
            late = self._history.entries[key]
            if key not in self._begun and self._overtakes(head, late):
                if outside_wait() and self._is_queued(late):
                    return True
                # Without a sign of a limiter, the code has probably been removed.
                hindered = self._contended or late.origin.lag_millis > 0
                self.reordered |= hindered
                if hindered or not self._holds_permit(late):
                    self.overtaken.add(key)
            elif key not in self._begun:
                # The head may have followed it by coincidence, so its branch can still arrive.
                self.overtaken.add(key)
            heapq.heappop(self._deferred)
            self._end_wait()
        return False

    def head(self) -> T | None:
        return self._heap[0][2] if self._heap else None

    def take_early(self, ticket: T) -> None:
        """It keeps its place, and is delivered again there."""
        self._early = max(self._early, ticket.number or 0)
        self.last_result = max(self.last_result, self._early)
        if ticket.kind == pb.ENTRY_KIND_SIGNAL:
            self.last_signal = max(self.last_signal, self._early)

    def last_observed(self) -> int:
        return max(self.position, self._early)

    def admit_early(self, ticket: T) -> None:
        if ticket in self._held and not self.marker:
            others = [each for each in self._held if each is not ticket]
            self._held = [ticket]
            self._admit(inserted=bool(self.missing()))
            self._held = others

    def _admit(self, inserted: bool) -> None:
        held, self._held, self.marker = self._held, [], ""
        for ticket in held:
            if inserted and ticket in self.open and ticket.key not in self._history.entries:
                if (missing := self.missing()) and self._displaces(ticket, missing):
                    ticket.displaces = missing.key
                elif ticket.kind == pb.ENTRY_KIND_EFFECT and (
                    self.reordered or ticket.precedes_timeout
                ):
                    ticket.displaces = self._missing_effect()
                ticket.origin.turn = self.position + 1
                ticket.origin.inserted_at = self._history.seen + 1
                self._inserted.add(ticket)
                if ticket.kind == pb.ENTRY_KIND_STEP:
                    self.new_steps.append(ticket)
            assert ticket.admitted
            ticket.admitted.set(None)

    def _take(self, ticket: T, in_order: bool) -> T | Stall:
        assert ticket.number is not None
        if ticket.number > self._history.seen:
            return Stall.GAP
        if not ticket.ready:
            return Stall.LOADING
        if in_order:
            heapq.heappop(self._heap)
            if self.passed and ticket.number > self.position:
                self.passed.arrived_in_time(ticket.key)
            self.position = max(self.position, ticket.number)
            if not ticket.is_timeout:
                self.last_result = max(self.last_result, ticket.number)
        if ticket.kind == pb.ENTRY_KIND_SIGNAL:
            self.last_signal = max(self.last_signal, ticket.number)
        if self.passed and not self._held and not self._inserted:
            self.passed.advanced()
        if self.stragglers:
            self.stragglers.restart()
        is_last = len(self._inserted) + len(self._added) == 1 and ticket.origin.inserted_at
        if is_last and ticket.is_awaited():
            self.passed.end_suspicion()
        self._added.delivered(ticket, in_order)
        if self.ends:
            self.ends.delivered(ticket, self.position)
        self.remove(ticket)
        self.reacting = True
        if not self.open:
            self._since = time.monotonic()
        return ticket


def _may_race(missing: Message) -> bool:
    """Whether a branch began it, and no fork has chosen another path."""
    return bool(missing.origin.site) and not missing.reused


def _patience(expected: deque[Message]) -> float:
    sequential = all(
        0 < one.outcome < other.origin.turn and not one.origin.lag_millis + other.origin.lag_millis
        for one, other in itertools.pairwise(e for e in expected if not e.origin.inserted_at)
    )
    return _SEQUENTIAL_PATIENCE_SECONDS if sequential else _PATIENCE_SECONDS
