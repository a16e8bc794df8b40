"""Remembers the tasks, subgraphs and tools that an unfinished node has called.

LangGraph numbers calls in the order in which they start, so concurrent ones could swap results when
the node runs again. It also forgets finished tools and handled failures.
"""

import sys
import threading
from collections import Counter, defaultdict
from collections.abc import Awaitable, Callable, Container
from itertools import dropwhile
from typing import Any

from caxton import _failures
from caxton._engine.history import History
from caxton._log import describe
from caxton._runtime import Job, start_io
from caxton.errors import FinalFailure, OperationFailed
from caxton.langgraph._served.captures import Captures
from caxton.langgraph._served.except_clauses import is_handling
from caxton.langgraph._served.items import Digests, Items, is_with_another_task, is_worker
from caxton.langgraph._served.slots import Slot, Twins

Notes = dict[str, Any]
REORDERED = (
    "a node made other calls, or made them in another order, when it ran again. Start them in a "
    "fixed order with inputs from steps, name each one's item in its input, give each its own "
    "node with Send, or put changed ones behind run.version"
)
NEW_ID = (
    "a node ran again, and its model gave a tool call a new id. The tool has {}, so it could "
    "repeat a call or take the result of another. Call the model in its own node or in a @task"
)
_INNER = "inner/"
# With so many concurrent effects after a failure, one counts as having acted.
_EFFECTS_MAX = 16
_PLACES = ("call/", "variables/", "traits/", _INNER)


def places_in(notes: Notes) -> Notes:
    """Returns the notes that give calls their keys, without any of their progress."""
    return {key: value for key, value in notes.items() if key.startswith(_PLACES)}


def causes(fatal: BaseException) -> tuple[object, ...]:
    return fatal, fatal.__cause__, *getattr(fatal, "exceptions", ())


class Calls:
    def __init__(
        self,
        saved: dict[int, Notes],
        save: Callable[[int, Notes], Awaitable[None]],
        history: History,
    ) -> None:
        self._history = history
        # Its calls may have finished in a fork's original, or before the node started again.
        self.inherits_results = False
        # The foreign threads whose state the node has read, so that it may skip their calls.
        self.inspected: set[str] = set()
        self.has_new_ids = False
        self.captures = Captures()
        self.notes = {
            key: value for number in sorted(saved) for key, value in saved[number].items()
        }
        # What the nodes and graph calls inside this node need when they start again, by their keys.
        self.inner: dict[str, Notes] = defaultdict(dict)
        for key, value in self.notes.items():
            if key.startswith(_INNER):
                node, _, own = key.removeprefix(_INNER).partition("/")
                self.inner[node][own] = value
        # The calls of earlier executions that this one has not made yet. Batch 0 is a fork's.
        self.unclaimed = {k for n in saved if n for k in saved[n] if k.startswith("call/")}
        self.slots: dict[tuple[str, int], Slot] = {}
        # The failures of tasks and subgraphs in this execution, in order, by the key of their note.
        self._errors: dict[str, BaseException] = {}
        self._retried: set[Slot] = set()
        self._save, self._batches, self._lock = save, max(saved, default=0), threading.RLock()
        self._unsaved: Notes = {}
        # The notes of the write in progress, and of failed writes before it.
        self._unconfirmed: Notes = {}
        self._round, self._twins = 0, Twins([])
        self._saving: Job[None] | None = None

    def note(self, key: str, value: Any) -> None:
        with self._lock:
            self.notes[key] = self._unsaved[key] = value

    def note_inner(self, owner: str, notes: Notes) -> None:
        with self._lock:
            self.inner[owner].update(notes)
            for key, value in notes.items():
                if self.notes.get(own := f"{_INNER}{owner}/{key}") != value:
                    self.note(own, value)

    async def flush(self) -> None:
        """Returns when all notes so far are saved."""
        if saving := self.start_flush():
            await saving.wait()
            saving.result()

    async def finish_writes(self) -> None:
        """A node that has succeeded needs no more notes, but no write may outlive it."""
        if saving := self._saving:
            await saving.wait()

    async def confirm_writes(self) -> None:
        """Like `flush`, but only for the notes whose write has been started."""
        if saving := self._saving:
            await saving.wait()
            if saving.error:
                await self.flush()

    def start_flush(self) -> Job[None] | None:
        with self._lock:
            if self._unsaved or (self._saving and self._saving.error):
                self._batches += 1
                self._saving = start_io(self._write(self._saving, self._batches, self._unsaved))
                self._unsaved = {}
            return self._saving

    async def _write(self, before: Job[None] | None, number: int, batch: Notes) -> None:
        if before:
            await before.wait()
        self._unconfirmed = self._unconfirmed | batch
        await self._save(number, self._unconfirmed)
        self._unconfirmed = {}

    def claim(
        self, round: int, call: Slot, nodes: set[str], caller: object, variables: Digests
    ) -> Slot:
        """Gives the call its place and number."""
        with self._lock:
            if round != self._round:
                self._begin(round)
            kind, name = call.kind, call.name
            items = self._items[call.descriptions()[0]]
            if slot := self._match(call, nodes, items.find(variables)):
                self._free[name].remove(slot)
                self._twins.matched(call, slot)
                if (slot.input, slot.argument) == (call.input, call.argument):
                    self._unchanged.add(name)
                self._reached[name, slot.caller, call.caller] = slot.place
            # A RetryPolicy runs the calls again, but they keep their keys.
            if not slot or round > 1 or slot in self._retried:
                place = slot.place if slot else self._next[name]
                slot = self._twins.as_recorded(call)._replace(place=place, number=self._next[kind])
                self._add(slot)
                self.note(f"call/{name}/{place}", list(slot))
                if nodes:
                    self.note(f"nodes/{name}/{place}", sorted(nodes))
                if cause := self._handled_failure():
                    self.note(f"fallback/{kind}/{slot.number}", cause)
            for place, differing in items.add(slot.place, caller, variables):
                self.note(f"variables/{name}/{place}", differing)
            self.unclaimed.discard(f"call/{name}/{slot.place}")
            self.keep_failures()
            return slot

    def _handled_failure(self) -> str:
        error = sys.exception()
        if isinstance(error, OperationFailed) and error.key in self._history.failures:
            return error.key if is_handling(error) else ""
        return ""

    def _match(self, call: Slot, nodes: set[str], own: set[int] | None) -> Slot | None:
        """Tool calls with one name have equal arguments, and a model may give them new ids."""
        free, is_tool = self._free[call.name], call.kind == "tool"
        slot = self._twins.choose(call, (s for s in free if is_tool or s.input == call.input), own)
        if slot and is_tool and slot.input == call.input:
            return slot
        if own == set():
            # Its own asyncio task has made an equal call, so only the argument may be new.
            is_equal = slot and call.branch and slot.origin() == call.origin()
            if slot and is_equal and not is_with_another_task(slot.argument):
                raise FinalFailure(REORDERED)
            return None
        is_own = bool(slot and own and slot.place in own)
        if not is_own and self._twins.is_swap(call, slot, bool(slot and self._is_used(slot))):
            raise FinalFailure(REORDERED)
        if slot and is_tool:
            if slot.context != call.context and any(map(self._is_used, free)):
                raise FinalFailure(NEW_ID.format("another state or context"))
            self.has_new_ids = True
        return slot or self._match_changed_input(call, nodes)

    def _match_changed_input(self, call: Slot, nodes: set[str]) -> Slot | None:
        """An input may contain the time, a random id or the result of an unrecorded call."""
        name, input, caller, free = call.name, call.input, call.caller, self._free[call.name]
        if self._lent[name].get(input, caller) != caller:
            raise FinalFailure(REORDERED)
        free = [s for s in free if not self._lost_its_cause("fallback", s)]
        if call.thread:
            free = [s for s in free if s.thread not in self.inspected]
            free = [s for s in free if self._shares_a_node(s, nodes)]
        own = self._twins.earlier(call, free)
        if own and name in self._unchanged and not self._lent[name] and is_worker():
            # A pool's inputs have proved to be constant, so a new one is that of a new item.
            own = [*dropwhile(lambda slot: self._twins.is_reserved(call, slot), own)]
        if not own and self._twins.has_moved(call, free, bool(self._lent[name])):
            raise FinalFailure(REORDERED)
        for slot in own:
            # It may have been a fallback too, so only its keys are safe to take.
            if self._lost_its_cause("after", slot):
                self._retried.add(slot)
                return slot
            if self._shares_a_node(slot, nodes):
                if self._is_of_another_item(call, slot):
                    raise FinalFailure(REORDERED)
                self._lent[name][slot.input] = -1 if self._has_progress(slot) else caller
                return slot
        if self._round == 1 and not self._retried.issuperset(own):
            raise FinalFailure(REORDERED)
        return None

    def _is_of_another_item(self, call: Slot, slot: Slot) -> bool:
        """The call resembles another recorded one, or the node has skipped this one."""
        twins = self._twins
        if (is_other := twins.is_other_item(call, slot)) is not None:
            return is_other
        if self._is_used(slot) and (twins.is_new_item(call, slot) or twins.is_reserved(call, slot)):
            return True
        if call.timeless and call.timeless == slot.timeless:
            return False
        reached = self._reached[slot.name, slot.caller, call.caller]
        return slot not in self._retried and slot.place < reached

    def _is_used(self, slot: Slot) -> bool:
        """A retry has no saved progress, but it keeps the keys."""
        return self._round > 1 or self._has_progress(slot)

    def _lost_its_cause(self, relation: str, slot: Slot) -> bool:
        """Whether a resume has removed the failure that preceded the call."""
        cause = self.notes.get(f"{relation}/{slot.kind}/{slot.number}")
        return bool(cause) and cause not in self._history.failures

    def _has_progress(self, slot: Slot) -> bool:
        """It has none in a retry, or after a fork has left its original."""
        return self._round == 1 and (
            f"call/{slot.name}/{slot.place}" in self.unclaimed
            or self.inherits_results
            or all(entry.reused for entry in list(self._history.entries.values()))
        )

    def _shares_a_node(self, slot: Slot, nodes: set[str]) -> bool:
        """Otherwise it belongs to another subgraph, whose checkpoint this one must not take."""
        recorded = self.notes.get(f"nodes/{slot.name}/{slot.place}")
        return not recorded or not nodes.isdisjoint(recorded)

    def first_number(self, number: int) -> int:
        """Returns the number that the call of a graph would have without any retry."""
        with self._lock:
            slot = self.slots["graph", number]
            keys = [k for k, v in self.notes.items() if k.startswith("call/") and v[0] == "graph"]
            return keys.index(f"call/{slot.name}/{slot.place}")

    def continues(self, slot: Slot) -> bool:
        """Whether the call keeps the number under which LangGraph has saved its progress."""
        return self._round == 1 and slot not in self._retried

    def retry(self, slots: list[Slot]) -> None:
        """The tool that made these calls has failed, and a middleware may run it again."""
        with self._lock:
            self._retried.update(slots)
            for slot in slots:
                self._free[slot.name].append(slot)
            if slots:
                self._twins = self._twins.including(self._recorded())

    def failed(self, kind: str, number: int, error: BaseException) -> None:
        self._errors.setdefault(f"failure/{kind}/{number}", error)

    def error(self, kind: str, number: int) -> BaseException | None:
        return self._errors.get(f"failure/{kind}/{number}")

    def keep_failures(self) -> None:
        """The node has continued after these, for example with a fallback."""
        for key, error in list(self._errors.items()):
            # A failed step or effect is already in the history.
            if not isinstance(error, OperationFailed) and not self.notes.get(key):
                self.note(key, [describe(error), _failures.record(error)])

    def keep_failure(self, kind: str, number: int, error: BaseException) -> None:
        self.failed(kind, number, error)
        self.note(f"failure/{kind}/{number}", [describe(error), _failures.record(error)])

    def note_effect(self, key: str, running: Container[str]) -> None:
        """A later execution may skip the fallback of a kept failure, and so not see its effect."""
        history = self._history
        for failure in filter(self.notes.get, list(self._errors)):
            with self._lock:
                keys = self.notes.get(f"effects/{failure}", [])
                keys = [each for each in keys if each not in history.failures or each in running]
                if not any(map(history.settled, keys)) and len(keys) < _EFFECTS_MAX:
                    self.note(f"effects/{failure}", [*keys, key])
            self.start_flush()

    def is_followed(self, kind: str, number: int, has_acted: Callable[[str], bool]) -> bool:
        keys = self.notes.get(f"effects/failure/{kind}/{number}", ())
        return len(keys) == _EFFECTS_MAX or any(map(has_acted, keys))

    def release_failures(self, fatal: BaseException) -> None:
        """Lets the next attempt retry the call whose failure has ended the node, and later ones."""
        found = False
        for key, error in list(self._errors.items()):
            if (found := found or error in causes(fatal)) and self.notes.get(key):
                self.note(key, None)

    def kept_failure(self, kind: str, number: int) -> BaseException | None:
        if not (kept := self.notes.get(key := f"failure/{kind}/{number}")):
            return None
        # In a retry, the original exception is still there.
        return self._errors.setdefault(key, _failures.read(kept[1], kept[0]).cause)

    def raise_kept_failure(self, kind: str, number: int) -> None:
        if (error := self.kept_failure(kind, number)) is not None:
            raise error

    def _begin(self, round: int) -> None:
        self._round = round
        # By name, the recorded inputs that others have replaced, each with the caller that did so.
        self._lent: dict[str, dict[str, int]] = defaultdict(dict)
        self._unchanged: set[str] = set()
        # For each name, recorded caller and present caller, the place of the last match.
        self._reached: Counter[tuple[str, int, int]] = Counter()
        self._next: Counter[str] = Counter()
        self._free: dict[str, list[Slot]] = defaultdict(list)
        self._twins = Twins(recorded := self._recorded())
        saved: dict[tuple[str, ...], dict[int, Digests]] = defaultdict(dict)
        for slot in recorded:
            self._add(slot)
            self._free[slot.name].append(slot)
            if variables := self.notes.get(f"variables/{slot.name}/{slot.place}"):
                saved[slot.descriptions()[0]][slot.place] = variables
        self._items = defaultdict(lambda: Items({}), {k: Items(v) for k, v in saved.items()})

    def _recorded(self) -> list[Slot]:
        return sorted(Slot(*v) for key, v in self.notes.items() if key.startswith("call/"))

    def _add(self, slot: Slot) -> None:
        self.slots[slot.kind, slot.number] = slot
        self._next[slot.kind] = max(self._next[slot.kind], slot.number + 1)
        self._next[slot.name] = max(self._next[slot.name], slot.place + 1)
