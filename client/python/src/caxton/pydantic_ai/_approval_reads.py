"""Reports and records when a tool's code reads a field of its context that an approval changes."""

import hashlib
import json
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from copy import deepcopy
from traceback import walk_stack
from typing import Any

from pydantic_ai import RunContext

from caxton._engine.invocation import Invocation
from caxton._engine.keys import paths
from caxton._engine.markers import record_unordered
from caxton._engine.scope import Operation
from caxton._protocol import pb
from caxton._runtime import Promise
from caxton.errors import FinalFailure

# These read every field when they copy a context.
_COPIERS = ("pydantic_ai", "dataclasses")

on_read: ContextVar[Callable[[], None] | None] = ContextVar("caxton_approval_read", default=None)


def package(module: str | None) -> str:
    return (module or "").partition(".")[0]


class NestedReads:
    """Notes for another worker, which skips finished steps and effects, and repeats the others."""

    def __init__(self, live: Invocation, tool: str) -> None:
        self._live, self._tool = live, tool
        self._written: Promise[None] | None = None
        self._count = 0
        # The tool's candidates at its first read, and the names of the operations that have read.
        self.first: list[Any] | None = None
        self.read_by: set[str] = set()
        # Whether this is a fork from a step that was then running, and the names before the read.
        self._forked = False
        self._early: set[str] = set()
        # The calls and the choices that preceded the original run's read.
        self._original: list[Any] = [(), ()]
        while entry := live.history.entries.get(self._next_key()):
            self._count += 1
            if isinstance(note := json.loads(entry.result), list):
                self.read_by.update(note)
                continue
            self._forked = any(key not in live.history.entries for key in note["witnesses"])
            self.first = None if self._forked else note["candidates"]
            self._early = set().union(*note["candidates"])
            self._original = note["candidates"] if self._forked else self._original
            self.read_by = set(note["readers"])
        if self._forked:
            self.read_by = {name for name in self.read_by if self._is_reused(tool + name)}

    @classmethod
    def of(cls, live: Invocation, tool: str) -> NestedReads:
        """The history lacks the contents of the notes that this invocation has written."""
        known: NestedReads | None = vars(live).setdefault("approval_reads", {}).get(tool)
        return known or cls(live, tool)

    def is_late(self, key: str) -> bool:
        """Whether an operation of a fork follows a read that the original run made."""
        if not self._forked:
            return False
        name = key.removeprefix(self._tool)
        if name in self._early:
            return name in self.read_by
        return self._is_reused(key) or bool(self.read_by)

    def check_fork(self, begun: set[str], shared: set[str]) -> None:
        """A call with a new key may stand for one that preceded the read, or may depend on it."""
        if not any(self._is_reused(self._tool + name) for name in self.read_by):
            return
        entries = self._live.history.entries
        calls, choices = ({self._tool + name for name in names} for names in self._original)
        omitted = [key for key in calls if key not in entries or begun.isdisjoint(paths(key))]
        self._reject(omitted, begun - shared - calls)
        # A race may choose between calls whose keys have not changed.
        races = {key for key, entry in entries.items() if entry.kind == pb.ENTRY_KIND_ANY}
        own = {key for key in races - choices if key.startswith(self._tool + "/")}
        self._reject([key for key in choices if key not in entries], own)

    def _reject(self, omitted: list[str], unknown: set[str]) -> None:
        if omitted and (new := [key for key in unknown if not self._is_reused(key)]):
            raise FinalFailure(
                f"this fork has begun '{min(new)}' and not '{min(omitted)}', so it cannot tell "
                f"what the approved call should repeat. Fork from '{self._tool}' instead. "
                "For later runs, wait for a started step before reading tool_call_approved"
            )

    def _is_reused(self, key: str) -> bool:
        entry = self._live.history.entries.get(key)
        return bool(entry and entry.reused)

    def _next_key(self) -> str:
        digest = hashlib.sha256(self._tool.encode()).hexdigest()[:16]
        return f"caxton-read-{digest}-{self._count}"

    def readers(self) -> list[Operation]:
        """Returns the tool's steps and effects that enclose the calling code."""
        readers, scope = [], self._live.scope()
        while scope.owner and scope.owner.key.startswith(self._tool + "/"):
            readers.append(scope.owner)
            scope = scope.owner.scope
        return readers

    def add(self, steps: Iterable[str], candidates: list[Any], readers: list[str]) -> None:
        self.read_by.update(readers)
        if self.first:
            notes: dict[str, object] = {self._next_key(): readers}
        else:
            # A fork from a step drops only the entries inside it, so each step needs a witness.
            notes = {f"{step}/caxton-read-{self._count}": True for step in steps}
            notes[self._next_key()] = {
                "witnesses": list(notes),
                "readers": sorted(self.read_by),
                "candidates": candidates,
            }
            self.first = deepcopy(candidates)
        vars(self._live)["approval_reads"][self._tool] = self
        scheduler = self._live.scheduler
        if not (self._live.journal.older_cluster or scheduler.closed.done):
            for key, note in notes.items():
                record_unordered(scheduler.exchange, key, json.dumps(note).encode())
            self._count += 1
            self._written = scheduler.exchange.urgent = scheduler.exchange.written
            scheduler.advance()

    def delay_outcomes(self, readers: list[Operation]) -> None:
        for reader in readers:
            reader.note = self._written


class _ApprovalField:
    def __init__(self, name: str) -> None:
        self._name, self._default = name, getattr(RunContext, name)

    def __get__(self, context: object, _: object = None) -> object:
        if context is None:
            return self._default
        if report := on_read.get():
            # The SDK's own frames only pass a read on, as when it watches a thread's use of deps.
            callers = (package(each.f_globals.get("__name__")) for each, _ in walk_stack(None))
            if next((each for each in callers if each != "caxton"), "") not in _COPIERS:
                report()
        return vars(context).get(self._name, self._default)

    def __set__(self, context: object, value: object) -> None:
        vars(context)[self._name] = value


for _name in ("tool_call_approved", "tool_call_metadata"):
    setattr(RunContext, _name, _ApprovalField(_name))
