"""Makes recorded changes again, in their original order."""

from __future__ import annotations

from typing import Any

from caxton._agent_context.applied import applied_to, brought_by
from caxton._agent_context.changes import Change
from caxton._agent_context.log_comparing import ComparingLog
from caxton._agent_context.log_state import locked
from caxton._agent_context.unlinked import SLOT


class RestoringLog(ComparingLog):
    @locked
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

    def _detached(self, change: Change) -> Change:
        """Copies the objects that outlive a handler, which must not return to an older state."""
        earlier, named = brought_by(self._id(change)), self._base.named
        shared = {name for name, each in earlier.items() if named.get(name, self) is each()}
        names = [[path, f"+{name}" if name in shared else name] for path, name in change.names]
        return change._replace(names=names)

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

    @locked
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
