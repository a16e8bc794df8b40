"""Records what calls change in the user's context, because a replay skips those calls.

Parallel calls share the real object. Comparing it whenever a call resumes or pauses shows which
call made a change, so that a call that is repeated after a crash does not make it twice.
"""

from __future__ import annotations

import types
from collections.abc import Awaitable, Generator
from contextvars import ContextVar
from itertools import count
from typing import Any
from weakref import WeakKeyDictionary

from caxton.openai_agents import _changes
from caxton.openai_agents._changes import Change, at, digest
from caxton.openai_agents._values import freeze
from caxton.run.run import Run

_logs: WeakKeyDictionary[object, dict[int, ContextLog]] = WeakKeyDictionary()
# A tool that runs an agent also owns the changes of that agent's tools.
_owners: ContextVar[tuple[tuple[ContextLog, list[Change]], ...]] = ContextVar("owners", default=())


class ContextLog:
    def __init__(self, context: object, fence: int) -> None:
        self._context, self._fence, self._numbers = context, fence, count()
        self._base = self._seen = freeze(context)
        # What has happened since the base, which may arrive out of order in a replay.
        self._changes: list[Change] = []
        self._known: set[tuple[int, ...]] = set()
        self._running: dict[int, list[Change]] = {}
        self._changed_by_handler: set[tuple[str, ...]] = set()

    @staticmethod
    def of(run: Run, context: object) -> ContextLog:
        logs = _logs.setdefault(run._live, {})
        return logs.get(id(context)) or logs.setdefault(id(context), ContextLog(context, run.fence))

    async def watch(self, call: Awaitable[Any], changes: list[Change]) -> Any:
        self._compare(own=False)
        self._running[id(changes)] = changes
        token = _owners.set((*_owners.get(), (self, changes)))
        try:
            return await self._stepped(call.__await__())
        finally:
            del self._running[id(changes)]
            _owners.reset(token)

    def restore(self, recorded: list[Any]) -> None:
        changes = [Change(*each) for each in recorded if tuple(each[0]) not in self._known]
        if not changes:
            return
        self._compare(own=False)
        for change in changes:
            self._add(change, self._callers())
        tree = self._base
        for change in sorted(self._changes):
            redone = not change.own and tuple(change.path) in self._changed_by_handler
            if not redone or digest(at(tree, change.path)) == change.before:
                tree = _changes.applied(change, tree)
        _changes.patch(self._context, self._seen, tree)
        self._seen = freeze(self._context)

    @types.coroutine
    def _stepped(self, steps: Generator[Any, Any, Any]) -> Generator[Any, Any, Any]:
        error: BaseException | None = None
        while True:
            try:
                future = steps.send(None) if error is None else steps.throw(error)
            except StopIteration as stop:
                return stop.value
            finally:
                self._compare(own=True)
            try:
                error = yield future
            except BaseException as thrown:
                error = thrown
            self._compare(own=False)

    def _compare(self, own: bool) -> None:
        before, self._seen = self._seen, freeze(self._context)
        for path, old, new in _changes.differences(before, self._seen, []):
            if self._running:
                order = [self._fence, next(self._numbers)]
                change = Change(order, own, path, digest(old), *_changes.describe(old, new))
                self._add(change, self._callers() if own else list(self._running.values()))
            else:
                head = path[:1]
                self._changed_by_handler.add(tuple(path))
                self._base = _changes.replaced(self._base, head, at(self._seen, head))
                self._changes = [each for each in self._changes if each.path[: len(head)] != head]

    def _callers(self) -> list[list[Change]]:
        return [changes for log, changes in _owners.get() if log is self]

    def _add(self, change: Change, owners: list[list[Change]]) -> None:
        self._known.add(tuple(change.order))
        for changes in (self._changes, *owners):
            changes.append(change)
