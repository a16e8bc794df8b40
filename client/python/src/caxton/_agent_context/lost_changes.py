"""Fails a replay that skips a call, and so lacks its change to data that the handler creates."""

import hashlib
import json
import re
from collections import defaultdict
from typing import Any

from caxton._agent_context.captured import ELSEWHERE, Part, is_client, is_item, reachable
from caxton._agent_context.changes import Change
from caxton._agent_context.context import ContextLog
from caxton._agent_context.lifetime import exempted, outlives
from caxton._agent_context.logins import Login
from caxton._agent_context.rejection import report_loss
from caxton._agent_context.snapshot import storage_of
from caxton._agent_context.values import freeze_graph, thaw
from caxton.run.run import Run

# For each variable. One lost part is enough to fail a replay.
_NOTED_MAX = 8


class LostChanges:
    def __init__(self, run: Run, key: str, tool: object, log: ContextLog | None) -> None:
        self._live, self._key, self._tool, self._log = run._live, key, tool, log
        self._has_run = False
        self._before: dict[str, Part] = {}
        self._logins: dict[int, tuple[Login, Login]] = {}

    def begin(self) -> None:
        self._before = self._parts()
        if not (log := self._log):
            return
        hidden = defaultdict(set)
        for each in frozenset().union(*log._context.skips.values()):
            if isinstance(each, tuple):
                hidden[each[0]].add(each[1])
        first = vars(self._live).setdefault("logins", {})
        for owner in log._objects.values() if hidden else ():
            if id(owner) in hidden:
                login = Login(owner, hidden[id(owner)])
                self._logins[id(owner)] = login, first.setdefault(id(owner), login)

    def evidence(self, changes: list[Change]) -> dict[str, Any]:
        """Returns what the call adds to its record, given its `changes` to the context."""
        self._has_run = True
        try:
            return self._evidence([each for each in changes if each.own is not None])
        except Exception as error:  # The call is paid for, so its result must be recorded.
            return {"unchecked": type(error).__name__}

    def _evidence(self, changes: list[Change]) -> dict[str, Any]:
        changed = defaultdict(list)
        for name, part in self._parts().items():
            old = self._before.get(name)
            if old and _differs(old, part):
                if (replaced := old.value is not part.value) and is_client(self._live, part.value):
                    continue
                grown = part.size if old.size < part.size < 2**63 else None
                changed[re.split(r"[.\[]", name)[0]].append([name, _digest(part), grown, replaced])
        lost = (self._as_assignment(each) for each in changes if not each.is_data())
        omitted = [each for each in lost if self._brings_data(each)]
        halves: list[list[str]] = []
        for path, owner in self._log._objects.items() if self._log and self._logins else ():
            if id(owner) in self._logins:
                login, first = self._logins[id(owner)]
                halves += [*login.halves(path, changes, first)][:1]
        record = {
            "halves": halves,
            "captured": [each for parts in changed.values() for each in parts[:_NOTED_MAX]],
            "omitted": [list(each._replace(value=None, names=[])) for each in omitted],
        }
        return {name: each for name, each in record.items() if each}

    def check(self, record: dict[str, Any], meanwhile: list[Change]) -> None:
        if self._has_run:
            return
        if "unchecked" in record:
            tool = getattr(self._tool, "__wrapped__", self._tool)
            self._reject(f"an object that raises {record['unchecked']} when it is read", tool)
        parts = self._parts() if "captured" in record else {}
        for name, digest, grown, replaced in record.get("captured", ()):
            part, old = parts.get(name), self._before.get(name)
            if not part or not old or (part.content is not ELSEWHERE and _digest(part) == digest):
                continue
            # Other code may have made the change beside the call, and has then made it again.
            if not _differs(old, part) or (grown is not None and part.size < grown):
                self._reject(f"'{name}'", part.holder if replaced else part.value)
        for change in (Change(*each) for each in record.get("omitted", ())):
            if self._log and (change.own or all(each.path != change.path for each in meanwhile)):
                target = self._log._target(change)
                if type(target) is not object:
                    self._reject(f"'{change.place()}'", target)
        for change in (Change([], True, path, "set", None) for path in record.get("halves", ())):
            owner = self._log._target(change) if self._log else object()
            if type(owner) is not object and not self._may_lose(owner):
                report_loss(
                    f"'{self._key}' changed '{change.place()}' in an object whose login stays out "
                    "of the history, so this replay would restore only a part of that object. "
                    "Wrap the object in caxton.unrecorded(), and keep the run's data outside it"
                )

    def _may_lose(self, target: object) -> bool:
        return id(target) in exempted(self._live) or outlives(self._live, target)

    def _reject(self, name: str, target: object) -> None:
        if self._may_lose(target):
            return
        report_loss(
            f"'{self._key}' changed {name}, which the handler creates, and this replay cannot "
            "restore the change. Keep such data in plain values, in chains of at most 150 objects "
            "and apart from clients. "
            "To resume this run, take the data from the tool's recorded result instead. "
            "If the change may be lost, as in a cache, wrap the object in caxton.unrecorded()"
        )

    def _parts(self) -> dict[str, Part]:
        log = self._log
        # Recorded data may hold parts that are not, such as a queue.
        opaque = log._snapshot.opaque if log else ()
        roots = [(f"<{type(each).__name__}>", each) for each in opaque]
        recorded = log._ids if log else frozenset()
        return reachable(self._live, [("tool", self._tool), *roots], recorded)

    def _as_assignment(self, change: Change) -> Change:
        """A tuple cannot grow in place, so the change is one to its holder."""
        assert self._log
        return change._replace(kind="set") if type(self._log._target(change)) is object else change

    def _brings_data(self, change: Change) -> bool:
        assert self._log
        value: Any = self._log._target(change)
        if id(value) in exempted(self._live) or type(value) is object:
            return False
        if change.kind == "append":
            value = [*value][-len(change.value[2]) :] if hasattr(value, "__iter__") else None
        elif change.path and isinstance(value, dict):
            value = storage_of(value).get(value, thaw(json.loads(change.path[-1])))
        elif change.path and not change.path[-1].isdigit():
            value = getattr(value, change.path[-1], None)
        if isinstance(value, dict | list | tuple | set) and id(value) not in exempted(self._live):
            if not value:
                return not change._replace(kind="set", value=freeze_graph(value)).is_data()
            if isinstance(value, dict):
                return not all(
                    is_client(self._live, each) for each in [*storage_of(value).values(value)]
                )
            return any(is_item(self._live, each) for each in [*value])
        return value is not None and not is_client(self._live, value)


def _differs(old: Part, new: Part) -> bool:
    if old.content is ELSEWHERE or new.content is ELSEWHERE:
        return old.value is not new.value
    return old.content is not new.content and old.content != new.content


def _digest(part: Part) -> str:
    return hashlib.sha256(ascii(part.content).encode()).hexdigest()[:12]
