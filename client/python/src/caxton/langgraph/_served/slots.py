"""The record of a node's call, and how a later execution tells equal calls apart."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from caxton.langgraph._served.items import is_with_another_task, is_worker


class Clue(NamedTuple):
    name: str
    kind: str
    value: str


class Slot(NamedTuple):
    kind: str
    name: str
    # Its place among the calls with that name, from which its keys derive.
    place: int
    # LangGraph's number, under which it saves the call's progress.
    number: int
    input: str
    caller: int
    # The step or effect that made the call. Once that has finished, the call is never made again.
    within: str = ""
    # A digest of what the call gets besides its input, which tells equal calls apart.
    context: str = ""
    # A digest of the identifiers that its code has captured.
    captured: str = ""
    # Digests of the functions, and of the numbers, of the asyncio tasks that lead to the call.
    shape: str = ""
    branch: str = ""
    # A digest of the input without the current time, if it contains that.
    timeless: str = ""
    # A digest of the caller's first argument, because tasks may start in another order.
    argument: str = ""
    # Digests of the input's ids, which may be random or name the item, and of the rest of it.
    ids: str = ""
    idless: str = ""
    # A digest of the thread, if the call invokes a graph with its own.
    thread: str = ""

    def position(self) -> object:
        return [self.within, self.place] if self.within else self.place

    def descriptions(self) -> tuple[tuple[str, ...], ...]:
        """From the briefest to the fullest. A tool's input is only the model's id."""
        request = self.name, "" if self.kind == "tool" else self.input
        return request, (*request, self.context), (*request, self.context, self.captured)

    def origin(self) -> tuple[str, ...]:
        return *self.descriptions()[-1], self.shape, self.branch

    def apart_from_time(self) -> tuple[str, ...]:
        return self.name, self.timeless, self.context, self.captured

    def closure(self) -> Clue:
        return Clue(self.name, "closure", f"{self.context}/{self.captured}")

    def item(self) -> Clue:
        return Clue(self.name, "argument", self.argument)

    def clues(self) -> list[Clue]:
        """What may name the item if the input changes, from the surest."""
        parts = {"timeless": self.timeless, "ids": self.ids, "idless": self.idless}
        return [*(Clue(self.name, *each) for each in parts.items()), self.closure(), self.item()]


class Twins:
    """Chooses among recorded calls with equal input, and notices when a choice is unsafe."""

    def __init__(self, recorded: list[Slot]) -> None:
        # The recorded descriptions whose progress a call with another description has taken.
        self._taken: set[tuple[str, ...]] = set()
        self._renamed: dict[tuple[str, str], str] = {}
        repeats = Counter(slot.origin() for slot in recorded)
        # The workers of a pool take their items in a fixed order, but not in fixed turns.
        self._pooled = {origin[:-2] for origin, count in repeats.items() if count > 1}
        groups: dict[tuple[str, str], list[Slot]] = defaultdict(list)
        self._callers: dict[tuple[str, ...], set[tuple[str, int]]] = defaultdict(set)
        self._names = Counter(slot.name for slot in recorded)
        self._sizes = Counter(clue for slot in recorded for clue in slot.clues())
        # For each name and shape, the arguments that each asyncio task has had.
        self._tasks: dict[tuple[str, str], dict[str, set[str]]] = {}
        for slot in recorded:
            groups[slot.kind, slot.shape].append(slot)
            for key in slot.apart_from_time(), slot.closure(), slot.item():
                self._callers[key].add((slot.branch, slot.caller))
            tasks = self._tasks.setdefault((slot.name, slot.shape), defaultdict(set))
            tasks[slot.branch].add(slot.argument)
        self._named = {key for key, group in groups.items() if _inputs_name_items(group)}

    def including(self, recorded: list[Slot]) -> Twins:
        """A tool's retry also needs the clues of the calls that this execution has made."""
        twins = Twins(recorded)
        twins._taken, twins._renamed = self._taken, self._renamed
        return twins

    def choose(self, call: Slot, candidates: Iterable[Slot], own: set[int] | None) -> Slot | None:
        """`own` has the places of the calls that were made for the same item."""
        best: Slot | None = None
        highest: tuple[bool, ...] = ()
        by_order = bool(own) or call.descriptions()[-1] in self._pooled
        for slot in candidates:
            context, captured = slot.context == call.context, slot.captured == call.captured
            branch = by_order or (slot.shape == call.shape and slot.branch == call.branch)
            input, item = slot.input == call.input, not own or slot.place in own
            likeness = context and captured, input, context, captured, item, branch
            if likeness > highest:
                best, highest = slot, likeness
            if all(likeness):
                break
        return best

    def earlier(self, call: Slot, free: list[Slot]) -> list[Slot]:
        """Returns the calls that can be this one with another input."""
        is_unique = call.timeless and len(self._callers[key := call.apart_from_time()]) == 1
        if is_unique and (same := [slot for slot in free if slot.apart_from_time() == key]):
            return same
        if call.branch and (call.name, call.shape) in self._tasks:
            # Tasks start in a fixed order more often than they reach their calls in one.
            return [s for s in free if s.shape == call.shape and s.branch == call.branch]
        return [slot for slot in free if slot.caller == call.caller]

    def is_other_item(self, call: Slot, slot: Slot) -> bool | None:
        """Judges a slot whose input differs from the call's. Returns None if no clue decides."""
        for own, recorded in zip(call.clues(), slot.clues(), strict=True):
            if own.value and self._sizes[own]:
                if own != recorded:
                    return True
                if self._sizes[own] == 1 < self._names[call.name]:
                    return False
        return None

    def is_new_item(self, call: Slot, slot: Slot) -> bool:
        """A new argument means one if the closure is new too, or if a pool's worker has it."""
        if call.argument == slot.argument or self._names[call.name] == 1:
            return False
        if call.closure() != slot.closure() and len(self._callers[slot.closure()]) == 1:
            return True
        tasks = self._tasks[slot.name, slot.shape]
        return len(tasks) > 1 and len(tasks[slot.branch]) > 1 and is_worker()

    def is_reserved(self, call: Slot, slot: Slot) -> bool:
        """Whether the call has a new argument, while another task has that of the slot."""
        return (
            not self._sizes[call.item()]
            and len(self._callers[slot.item()]) == 1
            and self.is_other_item(call, slot) is not False
            and is_with_another_task(slot.argument)
        )

    def has_moved(self, call: Slot, free: list[Slot], inputs_change: bool) -> bool:
        """Whether a call that another asyncio task has made may be this one."""
        key = call.shape, call.argument, call.idless
        alike = [slot for slot in free if (slot.shape, slot.argument, slot.idless) == key]
        if inputs_change:
            return bool(call.branch and alike)
        return (
            bool(call.idless and call.argument)
            and any(slot.closure() == call.closure() for slot in alike)
            and not is_with_another_task(call.argument)
        )

    def matched(self, call: Slot, slot: Slot) -> None:
        self._renamed.setdefault((call.name, call.captured), slot.captured)

    def as_recorded(self, call: Slot) -> Slot:
        """Calls that capture the same values are recorded alike, even if those have changed."""
        return call._replace(captured=self._renamed.get((call.name, call.captured), call.captured))

    def is_swap(self, call: Slot, slot: Slot | None, is_used: bool) -> bool:
        """A call's context or closure may change, unless the old one can be another call's."""
        own, recorded = set(call.descriptions()), set(slot.descriptions() if slot else ())
        if not self._taken.isdisjoint(own - recorded):
            return True
        if not slot or not is_used or own == recorded:
            return False
        self._taken |= recorded - own
        is_other = slot.branch != call.branch or slot.argument != call.argument
        is_sibling = is_other and slot.shape == call.shape
        return is_sibling and (slot.kind, slot.shape) not in self._named


def _inputs_name_items(group: list[Slot]) -> bool:
    """Whether several tasks have made these calls, and no two differ only besides their input."""
    requests, _, fullest = map(set, zip(*(slot.descriptions() for slot in group), strict=True))
    return len({slot.branch for slot in group}) > 1 and len(requests) == len(fullest)
