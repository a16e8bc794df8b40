"""The record of a node's call, and how a later execution tells equal calls apart."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from caxton.langgraph._served.items import Items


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
    # Digests of the names and values of the caller's variables.
    variables: str = ""

    def position(self) -> object:
        return [self.within, self.place] if self.within else self.place

    def descriptions(self) -> tuple[tuple[str, ...], ...]:
        """From the briefest to the fullest. A tool's input is only the model's id."""
        request = self.name, "" if self.kind == "tool" else self.input
        return request, (*request, self.context), (*request, self.context, self.captured)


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
        equal: dict[tuple[str, ...], list[Slot]] = defaultdict(list)
        for slot in recorded:
            groups[slot.kind, slot.shape].append(slot)
            equal[slot.descriptions()[0]].append(slot)
        self._items = {
            request: Items({slot.place: slot.variables for slot in twins})
            for request, twins in equal.items()
            if len(twins) > 1
        }
        self._concurrent = {
            request
            for request, twins in equal.items()
            if len({(slot.caller, slot.branch) for slot in twins}) > 1 or twins[0].kind == "tool"
        }
        self._counts = {request: len(twins) for request, twins in equal.items()}
        self._alike = Counter(slot.descriptions()[-1] for slot in recorded)
        self._named = {key for key, group in groups.items() if _inputs_name_items(group)}

    def is_new_item(self, call: Slot) -> bool:
        """Whether it overtakes the recorded calls of other items, having been too late before."""
        request, _, full = call.descriptions()
        is_known = 0 < self._alike[full] < self._counts.get(request, 0)
        return request in self._concurrent and not is_known and self._places(call) == set()

    def _places(self, call: Slot) -> set[int] | None:
        items = self._items.get(call.descriptions()[0])
        return items.find(call.variables) if items else None

    def choose(self, call: Slot, candidates: Iterable[Slot]) -> Slot | None:
        best: Slot | None = None
        highest: tuple[bool, ...] = ()
        own = self._places(call)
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
        if best and not self.is_new_item(call):
            self._renamed.setdefault((call.name, call.captured), best.captured)
        return best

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
        if slot.place in (self._places(call) or ()):
            return False
        is_sibling = slot.shape == call.shape and slot.branch != call.branch
        return is_sibling and (slot.kind, slot.shape) not in self._named


def _inputs_name_items(group: list[Slot]) -> bool:
    """Whether several tasks have made these calls, and no two differ only besides their input."""
    requests, _, fullest = map(set, zip(*(slot.descriptions() for slot in group), strict=True))
    return len({slot.branch for slot in group}) > 1 and len(requests) == len(fullest)
