"""Records what calls change in the user's context, because a replay skips those calls.

Parallel calls share the real object. Comparing it whenever a call resumes or pauses shows which
call made a change, so that a call that is repeated after a crash does not make it twice.

A restarted call sees the context as it was at the time, until it has caught up with its earlier
try. Other running calls see all recorded changes, so that each change keeps its place.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from typing import Any

from caxton._agent_context import changes as _changes
from caxton._agent_context.changes import Change
from caxton._agent_context.log_state import locked, logs_of, owning_calls
from caxton._agent_context.log_watching import WatchingLog
from caxton._agent_context.objects import Objects
from caxton._agent_context.restarts import Earlier
from caxton._agent_context.roots import Captured, captured_by
from caxton._agent_context.snapshot import Snapshot
from caxton._agent_context.unlinked import Unlinked
from caxton._agent_context.values import Roots, freeze_graph
from caxton._engine.unwinding import mark_tool
from caxton.run.run import Run


class ContextLog(WatchingLog):
    @staticmethod
    def of(run: Run, context: object, tool: object) -> tuple[ContextLog, Captured]:
        logs = logs_of(run)
        log = logs.get(id(context)) or logs.setdefault(id(context), ContextLog(context, run))
        return log._log_for(run, context, tool)

    @locked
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

    @contextmanager
    def call(
        self, recorded: list[Any], earlier: Earlier, captured: Captured | None = None
    ) -> Iterator[list[Change]]:
        """Collects a call's own changes, and those meanwhile whose origin cannot be seen."""
        changes = self._begin(recorded, earlier, captured)
        if self._ids:
            mark_tool(self._live, earlier.key)
        try:
            host = self._host and self._host.call([], earlier.of(f"{earlier.key}^"))
            with host or nullcontext(changes) as self._hosted[id(changes)]:
                yield changes
        finally:
            self._compare(own=False)
            self._epoch += not self._callers()
            self._abandoned.add(id(changes))
            self._close_when_over(id(changes))

    @locked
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
            outer = (log for log, call in reversed(owning_calls.get()) if id(call) in log._open)
            self._host = next(filter(self.overlaps, outer), None)
        changes: list[Change] = []
        self._open[id(changes)], self._bound[id(changes)] = changes, slots
        drafts, nested = self._missing(earlier.drafts), self._missing(earlier.nested)
        self._earlier[id(changes)] = Earlier(earlier.key, drafts, nested)
        self._recorded[id(changes)] = [] if self._callers() else recorded
        self._epoch += not self._callers()
        return changes

    @locked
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

    @locked
    def trim(self, changes: list[Change]) -> list[Change]:
        """Returns the changes to record. The handler's matter only for the order of a call's."""
        paths = {tuple(each.path) for each in self._changes if each.own is not None}
        return [each for each in changes if each.own is not None or tuple(each.path) in paths]
