"""Finds what has changed in a context since the last comparison, and which call changed it."""

from __future__ import annotations

import threading
from itertools import takewhile
from typing import Any

from caxton._agent_context import changes as _changes
from caxton._agent_context.changes import Change, Path
from caxton._agent_context.lifetime import defer, outlives
from caxton._agent_context.log_state import LogState, all_logs, locked
from caxton._agent_context.snapshot import Snapshot
from caxton._agent_context.unlinked import SLOT
from caxton._agent_context.values import freeze_graph


class ComparingLog(LogState):
    @locked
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

    def _thread_owners(self, own: bool, earlier: set[tuple[int, LogState, str]]) -> set[str]:
        threads = {(thread, *call) for thread, call in self._busy.copy().items()}
        return {
            key
            for thread, log, key in threads | earlier | self._were_busy
            if self.overlaps(log) and not (own and thread == threading.get_ident())
        }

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
            for each in all_logs.valuerefs()
        )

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

    def _tell_peers(self) -> None:
        """Keeps their calls from recording the same changes, unless they enclose this call."""
        for peer in [*self._peers.values()]:
            if peer is not self and peer._open and self.overlaps(peer):
                peer._compare(bool(peer._callers()), self._ids)
