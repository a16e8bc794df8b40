"""The record of a node's call, and how a later execution tells equal calls apart."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import NamedTuple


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

    def position(self) -> object:
        return [self.within, self.place] if self.within else self.place

    def descriptions(self) -> tuple[tuple[str, ...], ...]:
        """From the briefest to the fullest. A tool's input is only the model's id."""
        request = self.name, "" if self.kind == "tool" else self.input
        return request, (*request, self.context), (*request, self.context, self.captured)

    def apart_from_time(self) -> tuple[str, ...]:
        return self.name, self.timeless, self.context, self.captured


class Twins:
    """Chooses among recorded calls with equal input, and notices when a choice is unsafe."""

    def __init__(self, recorded: list[Slot]) -> None:
        # The recorded descriptions whose progress a call with another description has taken.
        self._taken: set[tuple[str, ...]] = set()
        self._renamed: dict[tuple[str, str], str] = {}
        repeats = Counter((s.descriptions()[-1], s.shape, s.branch) for s in recorded)
        # The workers of a pool take their items in a fixed order, but not in fixed turns.
        self._pooled = {full for (full, _, _), count in repeats.items() if count > 1}
        groups: dict[tuple[str, str], list[Slot]] = defaultdict(list)
        self._shapes = {(slot.name, slot.shape) for slot in recorded}
        self._callers: dict[tuple[str, ...], set[tuple[str, int]]] = defaultdict(set)
        for slot in recorded:
            groups[slot.kind, slot.shape].append(slot)
            self._callers[slot.apart_from_time()].add((slot.branch, slot.caller))
        self._named = {key for key, group in groups.items() if _inputs_name_items(group)}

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
        if call.branch and (call.name, call.shape) in self._shapes:
            # Tasks start in a fixed order more often than they reach their calls in one.
            return [s for s in free if s.shape == call.shape and s.branch == call.branch]
        return [slot for slot in free if slot.caller == call.caller]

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
