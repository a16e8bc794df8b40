"""Records what calls change in the user's context, because a replay skips those calls.

Parallel calls share the real object. Comparing it whenever a call resumes or pauses shows which
call made a change, so that a call that is repeated after a crash does not make it twice.

A restarted call sees the context as it was at the time, until it has caught up with its earlier
try. Other running calls see all recorded changes, so that each change keeps its place.
"""

from __future__ import annotations

import asyncio
import json
import threading
import time
import types
from collections.abc import Awaitable, Callable, Generator, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from contextvars import Context, ContextVar
from functools import partial
from itertools import count, takewhile
from typing import Any, TypeVar, cast
from weakref import WeakValueDictionary

from caxton._agent_context import changes as _changes
from caxton._agent_context.applied import applied_to, brought_by, remember
from caxton._agent_context.changes import Change, Path
from caxton._agent_context.lifetime import defer, is_own, outlives
from caxton._agent_context.objects import Objects
from caxton._agent_context.origins import surround_callbacks, surround_jobs
from caxton._agent_context.restarts import Earlier
from caxton._agent_context.roots import Captured, captured_by
from caxton._agent_context.snapshot import Snapshot
from caxton._agent_context.thread_changes import Job, reaches
from caxton._agent_context.unlinked import SLOT, Unlinked
from caxton._agent_context.values import Roots, freeze, freeze_graph, thaw
from caxton._engine.invocation import current_invocation
from caxton._engine.thread_hooks import starter
from caxton.run.run import Run

_logs: WeakValueDictionary[int, ContextLog] = WeakValueDictionary()
# A tool that runs an agent also owns the changes of that agent's tools.
_owners: ContextVar[tuple[tuple[ContextLog, list[Change]], ...]] = ContextVar("owners", default=())
F = TypeVar("F", bound=Callable[..., Any])


def _locked(method: F) -> F:
    def call(log: ContextLog, *args: Any, **options: Any) -> Any:
        with log._lock:
            return method(log, *args, **options)

    return cast(F, call)


class ContextLog:
    def __init__(self, context: object, run: Run) -> None:
        # The call of each thread that can change data now, or could since the last comparison.
        self._busy: dict[int, tuple[ContextLog, str]] = vars(run._live).setdefault("busy", {})
        self._were_busy: set[tuple[int, ContextLog, str]] = set()
        # For each unfinished call, a place that it may have changed without a record of its own.
        self._suspects: dict[str, str] = {}
        self._steps: list[int] = vars(run._live).setdefault("context_steps", [])
        self._live, self._run_id = run._live, run._live.history.run_id
        self._context, self._fence = Roots(context), run.fence
        # A captured object's slot is named after the first call of the pass that has it.
        self._slots: dict[int, tuple[str, object]] = vars(run._live).setdefault("slots", {})
        self._bound: dict[int, dict[str, str]] = {}
        # Agents in several threads may share the data.
        self._lock = vars(run._live).setdefault("context_lock", threading.RLock())
        # The other contexts of this pass may contain the same objects.
        self._peers = _logs_of(run)
        self._numbers: Iterator[int] = next(
            (each._numbers for each in [*self._peers.values()]), count()
        )
        self._look()
        self._base = Objects(self._seen, self._objects)
        # What has happened since the base, which may arrive out of order in a replay.
        self._changes: list[Change] = []
        self._unlinked = Unlinked()
        self._known: set[tuple[int, ...]] = set()
        self._open: dict[int, list[Change]] = {}
        self._recorded: dict[int, list[Any]] = {}
        self._earlier: dict[int, Earlier] = {}
        # The log of an enclosing call orders the changes to the objects that both contexts have.
        self._host: ContextLog | None = None
        self._hosted: dict[int, list[Change]] = {}
        self._running: set[int] = set()
        # The keys of the unfinished calls that have had the data in a thread.
        self._threaded: set[str] = set()
        # These calls continue although their callers were cancelled, as when a sibling fails.
        self._abandoned: set[int] = set()
        # The changes of unfinished calls that no record has yet, each with its call's key.
        self._drafts: list[tuple[str, Change]] = []
        # The changes that the context shows early, and those that it hides.
        self._view: tuple[list[Change], list[Change]] = [], []
        # Counts the starts and ends of overlapping calls, which have one order in every pass.
        self._epoch = 0
        # A resume takes back the ends of failed calls, so a record may have a later epoch.
        self._latest = 0
        _logs[id(self)] = self

    @staticmethod
    def of(run: Run, context: object, tool: object) -> tuple[ContextLog, Captured]:
        logs = _logs_of(run)
        log = logs.get(id(context)) or logs.setdefault(id(context), ContextLog(context, run))
        return log._log_for(run, context, tool)

    @_locked
    def _log_for(self, run: Run, context: object, tool: object) -> tuple[ContextLog, Captured]:
        self._compare(own=False)
        ids, opaque = self._ids, self._snapshot.opaque
        if len(vars(self._context)) > 1:
            tree = freeze_graph(context, seen := Snapshot())
            ids, opaque = (
                frozenset(id(v) for _, v in _changes.containers(context, tree)),
                seen.opaque,
            )
        starts = [("tool", tool), *((f"<{type(each).__name__}>", each) for each in opaque)]
        roots, skip = captured_by(run._live, starts, ids)
        # One log orders the calls of parallel agents that capture the same object.
        homes: dict[int, ContextLog] = vars(run._live).setdefault("captured_logs", {})
        log = homes.get(id(context), self)
        if not (ids and log._open):
            known = (homes[id(each)] for each in roots.values() if id(each) in homes)
            log = next(known, self)
            if roots and log is self:
                log = ContextLog(None, run)
                self._peers[id(log)] = log
        if ids and log._context.context is not context:
            roots = {"": context, **roots}
        homes.update(dict.fromkeys(map(id, (context, *roots.values())), log))
        return log, Captured(roots, skip)

    def _bind(self, key: str, captured: Captured) -> dict[str, str]:
        """Adds the roots that are new, and returns the slot for each name."""
        slots, added = {}, []
        # Open calls may have changed the known objects, which so cannot enter the base again.
        skip = captured.skip | self._ids if self._open else captured.skip
        for name, value in captured.roots.items():
            slot = slots[name] = self._slots.setdefault(id(value), (f"{name} @{key}", value))[0]
            if id(value) not in self._ids:
                self._context.skips[slot], vars(self._context)[slot] = skip, value
                added.append(slot)
        if added:
            self._look()
        for slot in added:
            self._base.extend(slot, self._seen, self._objects)
        return slots

    def overlaps(self, other: ContextLog) -> bool:
        return not self._ids.isdisjoint(other._ids)

    @contextmanager
    def call(
        self, recorded: list[Any], earlier: Earlier, captured: Captured | None = None
    ) -> Iterator[list[Change]]:
        """Collects a call's own changes, and those meanwhile whose origin cannot be seen."""
        changes = self._begin(recorded, earlier, captured)
        try:
            host = self._host and self._host.call([], earlier.of(f"{earlier.key}^"))
            with host or nullcontext(changes) as self._hosted[id(changes)]:
                yield changes
        finally:
            self._compare(own=False)
            self._epoch += not self._callers()
            if id(changes) in self._running:
                self._abandoned.add(id(changes))
            else:
                self._close(id(changes))

    @_locked
    def _begin(
        self, recorded: list[Any], earlier: Earlier, captured: Captured | None
    ) -> list[Change]:
        self._compare(own=False)
        if not self._open and len(vars(self._context)) > 1:
            self._context = Roots(self._context.context)
            self._look()
        slots = self._bind(earlier.key, captured) if captured else {}
        if self._abandoned.issuperset(self._open) and not self._callers():
            self._base, self._changes, self._epoch = Objects(self._seen, self._objects), [], 0
            self._latest, self._unlinked = 0, Unlinked()
            outer = (log for log, call in reversed(_owners.get()) if id(call) in log._open)
            self._host = next(filter(self.overlaps, outer), None)
        changes: list[Change] = []
        self._open[id(changes)], self._bound[id(changes)] = changes, slots
        drafts, nested = self._missing(earlier.drafts), self._missing(earlier.nested)
        self._earlier[id(changes)] = Earlier(earlier.key, drafts, nested)
        self._recorded[id(changes)] = [] if self._callers() else recorded
        self._epoch += not self._callers()
        return changes

    @_locked
    def _close(self, call: int) -> None:
        if earlier := self._earlier.pop(call, None):
            self._compare(own=False)
            del self._open[call], self._recorded[call], self._bound[call]
            self._hosted.pop(call, None)
            self._abandoned.discard(call)
            self._threaded.discard(earlier.key)
            for log in [*self._peers.values()]:
                log._suspects.pop(earlier.key, None)
            self._drafts = [each for each in self._drafts if each[0] != earlier.key]
            self._show()

    @_locked
    def surroundings(self, changes: list[Change]) -> dict[str, Any]:
        """Returns what a call records for the unfinished calls, in case they restart."""
        if id(changes) not in self._open:  # An effect outlives a cancelled caller.
            return {}
        key = self._earlier[id(changes)].key
        outer = (self._earlier.get(id(each)) for each in self._callers())
        callers = [each.key for each in outer if each]
        drafts = [[k, list(each)] for k, each in self._drafts if k != key and each.is_data()]
        record: dict[str, Any] = {"callers": callers, "drafts": drafts} if changes else {}
        record["suspects"] = [
            [other, place, self._fence]
            for other, place in self._suspects.items()
            if changes and other not in (key, *callers)
        ]
        record["roots"] = self.trim(changes) and self._bound[id(changes)]
        if self._host:
            hosted = self._hosted[id(changes)]
            if (around := self._host.surroundings(hosted)) or hosted:
                record["host"] = {
                    "context": [list(c) for c in self._host.trim(hosted) if c.is_data()],
                    **around,
                }
        return {name: each for name, each in record.items() if each}

    @_locked
    def trim(self, changes: list[Change]) -> list[Change]:
        """Returns the changes to record. The handler's matter only for the order of a call's."""
        paths = {tuple(each.path) for each in self._changes if each.own is not None}
        return [each for each in changes if each.own is not None or tuple(each.path) in paths]

    async def watch(self, work: Awaitable[Any], changes: list[Change]) -> Any:
        self._compare(own=False)
        if self._host and id(changes) in self._hosted:
            work = self._host.watch(work, self._hosted[id(changes)])
        if len(vars(self._context)) > 1:
            surround_callbacks(_guards)
        surround_jobs(_watched_job)
        outer = _owners.get()
        _owners.set((*outer, (self, changes)))
        self._running.add(id(changes))
        try:
            return await self._stepped(work.__await__(), id(changes))
        finally:
            self._running.discard(id(changes))
            if id(changes) in self._abandoned:  # Its record is built first.
                asyncio.get_running_loop().call_soon(self._close, id(changes))
            _owners.set(outer)

    def _leads_to_data(self, value: Any) -> bool:
        # The application's code may find captured data through a global or a context variable.
        code = value if type(value) is types.FunctionType else type(value)
        finds = callable(value) and len(vars(self._context)) > 1
        return id(value) in self._ids or (finds and is_own(self._live, str(code.__module__)))

    def _report_thread(self, key: str, busy: bool) -> None:
        """Compares before a thread's state changes. Skipping that only adds a suspect."""
        thread, lock = threading.get_ident(), self._lock
        logs = [each for each in [*self._peers.values()] if each._open and self.overlaps(each)]
        needed = sum(len(each._open) for each in logs) > 1 and not asyncio._get_running_loop()
        # A step keeps its own changes, but it may be waiting for this thread.
        for _ in range(20 if needed and not lock._is_owned() else 0):
            if lock.acquire(timeout=0.01):
                try:
                    if not self._steps:
                        for log in logs:
                            with suppress(Exception):
                                Context().run(log._compare, own=False)
                        break
                finally:
                    lock.release()
            time.sleep(0.001)
        else:
            for log in () if busy else logs:
                log._were_busy.add((thread, self, key))
        if busy:
            self._busy[thread] = self, key
            self._threaded.add(key)
        else:
            self._busy.pop(thread, None)

    def _thread_owners(self, own: bool, earlier: set[tuple[int, ContextLog, str]]) -> set[str]:
        threads = {(thread, *call) for thread, call in self._busy.copy().items()}
        return {
            key
            for thread, log, key in threads | earlier | self._were_busy
            if self.overlaps(log) and not (own and thread == threading.get_ident())
        }

    @contextmanager
    def _step(self) -> Iterator[None]:
        """Separates a callback's changes from earlier ones. An error must not drop the callback."""
        self._steps.append(0)
        with suppress(Exception):
            Context().run(self._compare, own=False)
        try:
            yield
        finally:
            with suppress(Exception):
                self._compare(own=False)
            self._steps.remove(0)

    @_locked
    def restore(self, outcome: dict[str, Any], meanwhile: list[Change]) -> None:
        if self._host:
            self._host.restore(outcome.get("host", {}), self._hosted[id(meanwhile)])
        # Threads may have started their calls in another order in an earlier pass.
        slots = {"": "context", **self._bound[id(meanwhile)]}
        recorded = {"": "context", **outcome.get("roots", {})}
        renamed = {"context": ""} | {v: slots[k] for k, v in recorded.items() if k in slots}
        moved = [
            [order, own, [renamed.get(path[0], path[0]), *path[1:]], *rest]
            for order, own, path, *rest in outcome.get("context", ())
        ]
        saved = {tuple(change[0]) for _, change in outcome.get("drafts", ())}
        self._drafts = [each for each in self._drafts if tuple(each[1].order) not in saved]
        self._restore(moved, meanwhile)
        # The code that runs next also saw what the unfinished calls had changed so far.
        for call, others in () if self._callers() else self._recorded.items():
            self._restore([each for each in others if each[0][0] <= self._epoch], self._open[call])

    def _missing(self, recorded: list[Any]) -> list[Change]:
        changes = [Change(*each) for each in recorded if tuple(each[0]) not in self._known]
        return [
            self._detached(each)
            for each in changes
            # The variables of a skipped call do not exist.
            if (each.path[0] in vars(self._context) or each.path[0].startswith(SLOT))
            and each.own is not None
            and self._id(each) not in applied_to(self._target(each))
        ]

    def _restore(self, recorded: list[Any], meanwhile: list[Change]) -> None:
        handlers = [Change(*each) for each in recorded if each[1] is None]
        if not (changes := self._missing(recorded)) and not handlers:
            return
        self._compare(own=False)
        if not self._reorder(handlers, meanwhile) and not changes:
            return
        # What a hook has done again in this pass is in the record already.
        apart = [each.path for each in handlers]
        beside = [each for each in changes if not each.own and each.path not in apart]
        redone = [each for each in meanwhile if each.is_among(beside)]
        for log in (self._changes, *self._open.values()):
            log[:] = [each for each in log if each not in redone]
        if (callers := self._callers()) and changes:
            self._put_first(callers[-1], changes)
        for change in changes:
            self._add(change, callers)
        self._show(changed=True)
        for change in changes:
            self._remember(change)

    def _reorder(self, recorded: list[Change], meanwhile: list[Change]) -> bool:
        """Gives the changes that the handler has made again their original places."""
        known = len(self._known)
        for old in (each for each in recorded if tuple(each.order) not in self._known):
            for new in meanwhile:
                if new.order[1] == self._fence and new[1:5] == old[1:5]:
                    new.order[:] = old.order
                    self._known.add(tuple(old.order))
                    break
        return len(self._known) > known

    def _put_first(self, caller: list[Change], nested: list[Change]) -> None:
        """What a caller has prepared for its sub-agent precedes that agent's recorded changes."""
        if not (earlier := self._earlier.get(id(caller))):
            return
        first = min(nested).order
        # Drafts cover neither threads nor the records in an object store.
        in_thread = earlier.key in self._threaded
        for each in caller if in_thread or not earlier.nested else ():
            is_late = each.order[1] == self._fence and each.order > first
            if is_late and (each.own or in_thread):
                each.order[:] = self._just_before(first)
                self._known.add(tuple(each.order))

    def _pending(self, call: int) -> list[Change]:
        """Returns the changes that a restarted call has yet to reach."""
        earlier = self._earlier.get(call)
        if not earlier or not (earlier.drafts or earlier.nested):
            return []
        reached = max((each.order for each in self._open[call] if each.own), default=[])
        changes = (each for each in earlier.drafts + earlier.nested if each.order > reached)
        return sorted(each for each in changes if tuple(each.order) not in self._known)

    @_locked
    def _show(self, call: int = 0, changed: bool = False) -> None:
        """Puts the context into the state that the call, or else any other code, must see."""
        ahead: list[Change] = []
        hidden: list[Change] = []
        restarted = [k for k, each in self._earlier.items() if each.drafts or each.nested]
        if restarted and (call or not all(map(self._pending, self._running))):
            for other, earlier in self._earlier.items():
                ahead += (
                    self._pending(other) + earlier.nested + self._missing(self._recorded[other])
                )
            unique = {tuple(each.order): each for each in ahead}
            ahead = [each for order, each in unique.items() if order not in self._known]
            self._latest = max([self._latest, *(each.order[0] for each in ahead)])
        if pending := self._pending(call):
            ahead = [each for each in ahead if each < pending[0]]
            later = (each for each in self._changes if each > pending[0] and each.is_data())
            hidden = [each for each in later if each.own or each.order[1] != self._fence]
        if changed or self._view != (ahead, hidden):
            self._view = ahead, hidden
            shown = [each for each in self._changes if each not in hidden]
            self._base.restore(self._context, sorted(shown + ahead))
            self._look()
            self._tell_peers()

    def _placed(self, change: Change, call: int, pending: list[Change]) -> Change:
        """Gives a change that a restarted call makes again the place of the original."""
        earlier = self._earlier[call]
        pending = [each for each in pending if tuple(each.order) not in self._known]
        for draft in takewhile(earlier.drafts.__contains__, pending):
            if draft.path == change.path:
                names = {tuple(below): name for below, name in draft.names}
                for each in change.names:
                    if each[1].startswith(f"#{self._fence}."):
                        each[1] = self._base.rename(each[1], names.get(tuple(each[0]), each[1]))
                return change._replace(order=draft.order)
        if nested := next((each for each in pending if each in earlier.nested), None):
            return change._replace(order=self._just_before(nested.order))
        return change

    def _just_before(self, order: list[int]) -> list[int]:
        return [*order[:-1], order[-1] - 1, self._fence, next(self._numbers)]

    def _tell_peers(self) -> None:
        """Keeps their calls from recording the same changes, unless they enclose this call."""
        for peer in [*self._peers.values()]:
            if peer is not self and peer._open and self.overlaps(peer):
                peer._compare(bool(peer._callers()), self._ids)

    @types.coroutine
    def _stepped(self, steps: Generator[Any, Any, Any], call: int) -> Generator[Any, Any, Any]:
        error: BaseException | None = None
        while True:
            self._show(call)
            with self._lock:
                self._steps.append(call)
            drafts = len(self._drafts)
            try:
                future = steps.send(None) if error is None else steps.throw(error)
            except StopIteration as stop:
                return stop.value
            except BaseException:
                self._compare(own=True, call=call)
                # The next try need not repeat what this one did about its failure.
                del self._drafts[drafts:]
                raise
            finally:
                with self._lock:
                    self._steps.remove(call)
                    self._compare(own=True, call=call)
                self._show()
            try:
                error = yield future
            except BaseException as thrown:
                error = thrown
            self._compare(own=False)

    def _look(self) -> None:
        self._snapshot = Snapshot()
        self._seen: Any = freeze(self._context, seen=self._snapshot)
        self._objects: dict[Path, Any] = {
            p: v for p, v in _changes.containers(self._context, self._seen) if p
        }
        self._ids: frozenset[int] = frozenset(map(id, self._objects.values()))

    @_locked
    def _compare(self, own: bool, foreign: frozenset[int] = frozenset(), call: int = 0) -> None:
        if host := self._host if self._open else None:
            host._compare(own=False)
        were_busy = self._were_busy.copy()
        self._were_busy -= were_busy
        if self._snapshot.is_current() and self._unlinked.is_current():
            return
        before, objects = self._seen, self._objects
        self._look()
        suspects = self._thread_owners(own, were_busy)
        if own and suspects:
            callers = (self._earlier.get(id(each)) for each in self._callers())
            keys = [each.key.rstrip("^") for each in callers if each]
            # Another call's thread may have made the change during this step.
            if not suspects.issubset(keys):
                own, call, suspects = False, 0, suspects.union(keys[-1:])
        by_handler = not (own or suspects or self._callers())
        self._follow_unlinked(before, objects, by_handler)

        def stays(path: Path) -> bool:
            value = self._objects.get(path)
            return value is objects.get(path) and self._base.was_at(path, value)

        differences = _changes.differences(before, self._seen, [], stays)
        found = {
            tuple(path): Change(self._now(), own, path, *_changes.describe(old, new), [])
            for path, old, new in differences
        }
        replaced = []
        for place, value in self._objects.items():
            name = self._base.name(value, f"#{self._fence}.{next(self._numbers)}", own)
            outer = next(
                (found[place[:n]] for n in range(len(place), -1, -1) if place[:n] in found), None
            )
            if outer and (below := _changes.place_in(outer, place, before)) is not None:
                outer.names.append([below, name])
            elif objects.get(place) is not value:
                replaced.append(Change(self._now(), own, [*place], "replace", None, [[[], name]]))
        if len(vars(self._context)) > 1:
            defer(self._live, [*self._objects.values()])
        pending = self._pending(call)
        for change in (*found.values(), *replaced):
            changed = self._target(change), self._objects.get(tuple(change.path))
            in_place = changed[1] is objects.get(tuple(change.path))
            if host and not host._ids.isdisjoint(map(id, changed if in_place else changed[:1])):
                self._add(change._replace(own=False), [])
                continue
            if change.is_captured():
                target = changed[1] if in_place and changed[1] is not None else changed[0]
                if not self._open or (not by_handler and outlives(self._live, target)):
                    self._add(change._replace(own=None), [])
                    continue
                change = change._replace(own=None) if by_handler else change
            if call in self._earlier:
                change = self._placed(change, call, pending)
                # Showing a draft early must not discard a client.
                if change.kind != "set" or "'opaque'" not in repr(_changes.at(before, change.path)):
                    self._drafts.append((self._earlier[call].key, change))
            beside = [*self._open.values()] if foreign.isdisjoint(map(id, changed)) else []
            if beside and not own and self._is_shared(tuple(change.path), objects):
                beside = []
            if suspects and (own or beside) and change.is_data():
                self._suspects |= dict.fromkeys(suspects, change.place())
            self._add(change, self._callers() if own else beside)
            self._remember(change)
        if found and self._open and not foreign:
            self._tell_peers()

    def _follow_unlinked(self, before: Any, objects: dict[Path, Any], by_handler: bool) -> None:
        skips = self._context.skips
        gone = {path: value for path, value in objects.items() if id(value) not in self._ids}
        if gone and self._open and not by_handler:
            # A replay goes from the base to the final state, which omits all their changes so far.
            originals = self._base.originals()
            for path, value in gone.items():
                old = originals.get(id(value)) or _changes.at(before, path)
                self._unlinked.add(value, old, skips.get(path[0], frozenset()))
        changed = self._unlinked.take_changed(self._ids)
        defer(self._live, [value for value, _ in changed])
        adopted = Snapshot()
        for value, skip in changed if self._open and not by_handler else ():
            if id(value) not in adopted.ids and not outlives(self._live, value):
                slot = f"{SLOT}{self._fence}.{next(self._numbers)}"
                skips[slot], vars(self._context)[slot] = skip, value
                freeze_graph(value, adopted, skip)
        if adopted.ids:
            self._look()

    def _is_shared(self, path: Path, before: dict[Path, Any]) -> bool:
        """Whether the path leads into an object that another task has, and may have changed."""
        places = (path[:n] for n in range(len(path) + 1))
        ids = {id(before[p]) for p in places if p in before and before[p] is self._objects.get(p)}
        return any(
            (other := each())
            and other._peers is not self._peers
            and (other._open or other._run_id != self._run_id)
            and not other._ids.isdisjoint(ids)
            for each in _logs.valuerefs()
        )

    def _remember(self, change: Change) -> None:
        named = {name: self._base.named.get(name) for _, name in change.names}
        remember(self._id(change), self._target(change), named)

    def _detached(self, change: Change) -> Change:
        """Copies the objects that outlive a handler, which must not return to an older state."""
        earlier, named = brought_by(self._id(change)), self._base.named
        shared = {name for name, each in earlier.items() if named.get(name, self) is each()}
        names = [[path, f"+{name}" if name in shared else name] for path, name in change.names]
        return change._replace(names=names)

    def _id(self, change: Change) -> tuple[object, ...]:
        return self._run_id, *change.order, *change.path

    def _target(self, change: Change) -> object:
        value: Any = self._context
        for key in change.path if change.kind in ("append", "write") else change.path[:-1]:
            try:
                value = (
                    value.get(thaw(json.loads(key)))
                    if isinstance(value, dict)
                    else value[int(key)]
                    if key.isdigit()
                    else getattr(value, key)
                )
            except (AttributeError, LookupError, TypeError, ValueError):
                return object()
        return object() if value is None or isinstance(value, tuple | frozenset) else value

    def _now(self) -> list[int]:
        return [max(self._epoch, self._latest), self._fence, next(self._numbers)]

    def _callers(self) -> list[list[Change]]:
        return [changes for log, changes in _owners.get() if log is self]

    def _add(self, change: Change, owners: list[list[Change]]) -> None:
        self._known.add(tuple(change.order))
        self._latest = max(self._latest, change.order[0])
        for changes in (self._changes, *owners):
            changes.append(change)


def _watched_job(work: Callable[[], Any]) -> Callable[[], Any] | None:
    for log, changes in reversed(_owners.get() or (starter() or Context()).get(_owners, ())):
        if log._ids and (call := log._earlier.get(id(changes))):
            job = Job(partial(log._report_thread, call.key.rstrip("^")))
            return partial(job.run, work, reaches(work, log._leads_to_data))
    return None


def _guards(context: Context) -> list[AbstractContextManager[None]]:
    live = context.get(current_invocation)
    logs = [*getattr(live, "context_logs", {}).values()]
    owners = [log for log, _ in context.get(_owners, ())]
    return [
        log._step() for log in logs if log._open and len(vars(log._context)) > 1 and log in owners
    ]


def _logs_of(run: Run) -> dict[int, ContextLog]:
    """The pass owns its logs, because a context may refer to its run."""
    logs: dict[int, ContextLog] = vars(run._live).setdefault("context_logs", {})
    return logs
