"""Records what a tool or an event handler changes in `deps`, because a replay skips them."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from caxton._agent_context.captured import captures_nothing
from caxton._agent_context.changes import Change
from caxton._agent_context.context import ContextLog
from caxton._agent_context.lost_changes import LostChanges
from caxton._agent_context.rejection import OR_WARN, rejection
from caxton._agent_context.restarts import DEPS_FIELD, check_repeat, earlier_tries
from caxton.errors import PayloadError
from caxton.run.run import Run


class ToolDeps:
    def __init__(self, run: Run, key: str, deps: object, function: object, is_tool: bool) -> None:
        self._run, self._key = run, run._live.key_space().prefix + key
        self._log: ContextLog | None = None
        function = None if captures_nothing(function) else function
        if deps is not None or function:
            log, self._captured = ContextLog.of(run, deps, function)
            self._log = log if deps is not None or self._captured.roots else None
        self._is_tool = is_tool
        self._changes: list[Change] = []
        # An event handler may feed a queue or a socket in deps, which a replay need not do.
        self._lost = LostChanges(run, self._key, function, self._log if is_tool else None)

    @contextmanager
    def call(self) -> Iterator[None]:
        if not self._log:
            self._lost.begin()
            yield
            return
        recorded = []
        with suppress(LookupError, TypeError, ValueError):
            if not (entry := self._run._live.history.entries[self._key]).failure:
                recorded = json.loads(entry.result)[DEPS_FIELD]["context"]
        earlier = earlier_tries(self._run, self._key)
        with self._log.call(recorded, earlier, self._captured) as self._changes:
            self._lost.begin()
            yield

    async def watch(self, work: Callable[[], Awaitable[object]]) -> object:
        check_repeat(self._run, self._key)
        if not self._log:
            return await work()
        return await self._log.watch(work(), self._changes)

    def added_to(self, record: Any) -> Any:
        kept = self._log.trim(self._changes) if self._log else []
        changes = [list(each) for each in kept if each.is_data()]
        around = self._log.surroundings(self._changes) if self._log else {}
        around |= self._lost.evidence(self._changes) if self._is_tool else {}
        if not (changes or around):
            return record
        outcome: dict[str, Any] = {"context": changes, **around}
        if not isinstance(record, dict):
            record, outcome["bare"] = {"value": record}, True
        return {**record, DEPS_FIELD: outcome}

    def restore(self, record: Any) -> Any:
        """Makes the recorded changes that are missing, and returns the rest of the record."""
        outcome = record.pop(DEPS_FIELD, {}) if isinstance(record, dict) else {}
        if self._log:
            try:
                self._log.restore(outcome, self._changes)
            except PayloadError as error:
                raise rejection(f"'{self._key}' changed deps, but {error}. {OR_WARN}") from None
        self._lost.check(outcome, self._changes)
        return record["value"] if "bare" in outcome else record
