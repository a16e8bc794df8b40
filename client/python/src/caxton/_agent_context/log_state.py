"""The state of a context's log: its open calls, their changes and the data as last seen."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from itertools import count
from typing import TYPE_CHECKING, Any, TypeVar, cast
from weakref import WeakValueDictionary

from caxton._agent_context import changes as _changes
from caxton._agent_context.applied import remember
from caxton._agent_context.changes import Change, Path
from caxton._agent_context.objects import Objects
from caxton._agent_context.restarts import Earlier
from caxton._agent_context.snapshot import Snapshot, storage_of
from caxton._agent_context.unlinked import Unlinked
from caxton._agent_context.values import Roots, freeze, thaw
from caxton.run.run import Run

if TYPE_CHECKING:
    from caxton._agent_context.context import ContextLog

all_logs: WeakValueDictionary[int, LogState] = WeakValueDictionary()
# A tool that runs an agent also owns the changes of that agent's tools.
owning_calls: ContextVar[tuple[tuple[ContextLog, list[Change]], ...]] = ContextVar(
    "owners", default=()
)
F = TypeVar("F", bound=Callable[..., Any])


def locked(method: F) -> F:
    def call(log: LogState, *args: Any, **options: Any) -> Any:
        with log._lock:
            return method(log, *args, **options)

    return cast(F, call)


class LogState:
    def __init__(self, context: object, run: Run) -> None:
        # The call of each thread that can change data now, or could since the last comparison.
        self._busy: dict[int, tuple[LogState, str]] = vars(run._live).setdefault("busy", {})
        self._were_busy: set[tuple[int, LogState, str]] = set()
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
        self._peers = logs_of(run)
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
        all_logs[id(self)] = self

    def overlaps(self, other: LogState) -> bool:
        return not self._ids.isdisjoint(other._ids)

    def _look(self) -> None:
        self._snapshot = Snapshot()
        self._seen: Any = freeze(self._context, seen=self._snapshot)
        self._objects: dict[Path, Any] = {
            p: v for p, v in _changes.containers(self._context, self._seen) if p
        }
        self._ids: frozenset[int] = frozenset(map(id, self._objects.values()))

    def _callers(self) -> list[list[Change]]:
        return [changes for log, changes in owning_calls.get() if log is self]

    def _pending(self, call: int) -> list[Change]:
        """Returns the changes that a restarted call has yet to reach."""
        earlier = self._earlier.get(call)
        if not earlier or not (earlier.drafts or earlier.nested):
            return []
        reached = max((each.order for each in self._open[call] if each.own), default=[])
        changes = (each for each in earlier.drafts + earlier.nested if each.order > reached)
        return sorted(each for each in changes if tuple(each.order) not in self._known)

    def _now(self) -> list[int]:
        return [max(self._epoch, self._latest), self._fence, next(self._numbers)]

    def _just_before(self, order: list[int]) -> list[int]:
        return [*order[:-1], order[-1] - 1, self._fence, next(self._numbers)]

    def _add(self, change: Change, owners: list[list[Change]]) -> None:
        self._known.add(tuple(change.order))
        self._latest = max(self._latest, change.order[0])
        for changes in (self._changes, *owners):
            changes.append(change)

    def _remember(self, change: Change) -> None:
        named = {name: self._base.named.get(name) for _, name in change.names}
        remember(self._id(change), self._target(change), named)

    def _id(self, change: Change) -> tuple[object, ...]:
        return self._run_id, *change.order, *change.path

    def _target(self, change: Change) -> object:
        value: Any = self._context
        for key in change.path if change.kind in ("append", "write") else change.path[:-1]:
            try:
                value = (
                    storage_of(value).get(value, thaw(json.loads(key)))
                    if isinstance(value, dict)
                    else value[int(key)]
                    if key.isdigit()
                    else getattr(value, key)
                )
            except AttributeError, LookupError, TypeError, ValueError:
                return object()
        return object() if value is None or isinstance(value, tuple | frozenset) else value


def logs_of(run: Run) -> dict[int, ContextLog]:
    """The pass owns its logs, because a context may refer to its run."""
    logs: dict[int, ContextLog] = vars(run._live).setdefault("context_logs", {})
    return logs
