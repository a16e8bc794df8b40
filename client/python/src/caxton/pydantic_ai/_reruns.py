"""Keeps a tool from paying twice when Pydantic AI runs it again after an `ApprovalRequired`.

The second call is another effect, so its operations have other keys. What the first call began
before it read whether it was approved cannot depend on the approval, so both calls share that.
"""

from __future__ import annotations

import math
import re
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from itertools import filterfalse
from types import FunctionType
from typing import Any

from pydantic_ai import RunContext, ToolCallPart

from caxton._engine.arguments import _captured, _digest
from caxton._engine.divergence import ACTING_KINDS
from caxton._engine.invocation import Invocation
from caxton._engine.keys import paths
from caxton._envelopes import identity
from caxton._log import log
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure
from caxton.pydantic_ai._approval_reads import NestedReads, on_read, package

_FIELD = "caxton_calls"
_UUID = re.compile(rb'"[0-9a-f-]{36}"')
# The approved call shares only some of these, depending on their outcomes.
_CHOICES = (pb.ENTRY_KIND_VALUE, pb.ENTRY_KIND_SLEEP, pb.ENTRY_KIND_ANY)

# Its arguments are not validated yet, so only an approver can have changed them.
tool_call: ContextVar[ToolCallPart | None] = ContextVar("caxton_tool_call", default=None)


class ToolRerun:
    """Links a call of a tool to the earlier one that asked for its approval."""

    def __init__(self, live: Invocation, key: str, tool: RunContext[Any]) -> None:
        self._live, self._key, self._call = live, key, tool_call.get()
        # A replay skips a finished step, so a call inside it cannot be found from outside.
        self._id = live.scope().prefix, tool.conversation_id, tool.tool_name, tool.tool_call_id
        asking = _asking_tools(live).get(self._id, {}) if tool.tool_call_approved else {}
        self._run_id, self._first = tool.run_id, asking.get(tool.run_id)
        if len(asking) == 1:
            # The user's code may continue the conversation in another run of the agent.
            [self._first] = asking.values()
        # By key inside the tool: the recorded key, and a checksum of the call or 0.
        self._shared: dict[str, list[Any]] = {}
        self._choices: dict[str, str] = {}
        self._begun: set[str] = set()
        self._steps: list[str] = []
        self._is_resumed = key in live.history.entries
        self._has_read, self._can_ask = False, not tool.tool_call_approved
        self._reads = NestedReads.of(live, key)
        if self._reads.first:
            self._shared, self._choices = map(dict, self._reads.first)
            for name in self._reads.read_by:
                self._shared.pop(name, None)

    @contextmanager
    def trying(self) -> Iterator[None]:
        self._has_read = bool(self._reads.first)
        self._live.scope().key_of = self._key_of
        with on_read.set(self._note_read):
            yield

    def _note_read(self) -> None:
        readers, history = self._reads.readers(), self._live.history
        with self._live.lock:
            running = () if self._has_read else tuple(filterfalse(history.settled, self._steps))
            if running and self._is_resumed:
                # A step that starts again may not yet have reached its calls of the last pass.
                inside = tuple(step + "/" for step in running)
                for entry in history.entries.values():
                    if entry.key.startswith(inside) and entry.origin.turn:
                        self._note_recorded(entry)
            names = (each.key.removeprefix(self._key) for each in readers)
            new = [name for name in names if name not in self._reads.read_by]
            unshared = [name for name in new if self._shared.pop(name, None)]
            # A first read without a note is one that every replay makes again.
            is_replayed = self._has_read and not self._reads.first
            if self._can_ask and (unshared or running or (new and not is_replayed)):
                self._reads.add(running, [self._shared, self._choices], new)
            self._has_read = True
            self._reads.delay_outcomes(readers)

    def _is_early(self, key: str) -> bool:
        return not (self._has_read or self._reads.is_late(key))

    def _key_of(self, key: str, kind: int, call: tuple[Any, ...]) -> str:
        """Returns the key under which an operation of the tool is recorded."""
        name, history = key.removeprefix(self._key), self._live.history
        first = None if key in history.entries else self._first
        if (done := history.settled(key)) and not (done.origin.turn or done.origin.repaired):
            # A release or an older cluster has not recorded whether the skipped code read it.
            self._has_read = True
        if kind in _CHOICES:
            key = first._shared.get(name, [key])[0] if first else key
            if self._is_early(key):
                self._choices[name] = key
        elif kind == pb.ENTRY_KIND_STEP and done:
            self._note_skipped(key)
        elif kind == pb.ENTRY_KIND_STEP:
            self._steps.append(key)
        elif kind in ACTING_KINDS:
            # The calls of a sub-agent do not show their prompts.
            module = getattr(call[0], "__module__", None)
            is_own = kind == pb.ENTRY_KIND_CHILD or package(module) != "caxton"
            checksum = _checksum(kind, call) if is_own and (first or not self._has_read) else None
            key = (first and first._recorded(name, checksum, self._call)) or key
            if is_own and self._is_early(key):
                self._shared[name] = [key, checksum]
            self._begun.add(key)
        return key

    def _note_skipped(self, step: str) -> None:
        for entry in self._live.history.begun_in(step + "/"):
            if entry.kind == pb.ENTRY_KIND_STEP:
                self._note_skipped(entry.key)
            else:
                self._note_recorded(entry)

    def _note_recorded(self, entry: Message) -> None:
        name = entry.key.removeprefix(self._key)
        if entry.kind in ACTING_KINDS:
            self._begun.add(entry.key)
            if self._is_early(entry.key):
                self._shared.setdefault(name, [entry.key, 0])
        elif entry.kind in _CHOICES and self._is_early(entry.key):
            self._choices[name] = entry.key

    def _recorded(self, name: str, checksum: int | None, call: ToolCallPart | None) -> str | None:
        key, recorded = self._shared.get(name, (self._key + name, None))
        if not (entry := self._live.history.entries.get(key)):
            return None
        if recorded is None or checksum is None:
            if entry.state != pb.EFFECT_STATE_FAILED:
                log.warning(
                    "'%s' ran before its tool raised ApprovalRequired, and the approved call uses "
                    "its key again. If that repeats it, raise first or use current_run().approve",
                    key,
                )
            return None
        is_changed = call and self._call and call.args_as_dict() != self._call.args_as_dict()
        if is_changed or recorded not in (0, checksum):
            change = "the tool's overridden arguments" if is_changed else "other arguments or code"
            raise FinalFailure(
                f"'{key}' was made before its tool raised ApprovalRequired, and the approved call "
                f"would make it again with {change}. Skip it if tool_call_approved is true, or "
                "give it another key there, and resume the run. For later runs, raise first or "
                "use current_run().approve"
            )
        return str(key)

    def added_to(self, record: Any) -> Any:
        # A tool that has never read it knows of its approval in another way.
        if not _asks(record) or not (self._has_read or self._reads.read_by):
            return record
        begun = self._begun.union(filterfalse(self._live.history.settled, self._steps))
        self._reads.check_fork(begun, {key for key, _ in self._shared.values()})
        retried = self._last_failures()
        shared = {name: call for name, call in self._shared.items() if call[0] not in retried}
        first_retry = min(map(self._turn_of, retried), default=math.inf)
        kept = self._kept_choices({key for key, _ in shared.values()}, first_retry)
        shared |= {name: [key, 0] for name, key in self._choices.items() if key in kept}
        return {**record, _FIELD: shared} if shared else record

    def _kept_choices(self, calls: set[str], first_retry: float) -> set[str]:
        """An id or a winner may have chosen a call, whereas the time must be read again."""
        entries = list(filter(None, map(self._live.history.settled, self._choices.values())))
        kept = {each.key for each in entries if _UUID.fullmatch(each.result)}
        sleeps = {each.key for each in entries if each.kind == pb.ENTRY_KIND_SLEEP}
        races = [each for each in entries if each.kind == pb.ENTRY_KIND_ANY]
        # A call that is made again may win, and an expired sleep would win any race that is rerun.
        winners = calls | sleeps
        while again := {
            each.key: each.members
            for each in races
            if each.winner not in winners or each.outcome >= first_retry
        }:
            races = [each for each in races if each.key not in again]
            winners -= sleeps & set().union(*again.values())
        return kept.union(*((each.key, each.winner) for each in races))

    def _last_failures(self) -> set[str]:
        """Returns the failed calls for which no other call, beside or after them, has stood in."""
        entries = {
            key: self._live.history.entries.get(key, pb.RecordedEffect()) for key in self._begun
        }
        failed = {key for key, entry in entries.items() if entry.state == pb.EFFECT_STATE_FAILED}
        others = (entry for key, entry in entries.items() if failed.isdisjoint(paths(key)))
        latest = max((entry.outcome or math.inf for entry in others), default=0)
        last = {key for key in failed if self._turn_of(key) > latest}
        return {key for key in failed if not last.isdisjoint(paths(key))}

    def _turn_of(self, key: str) -> int:
        """The turns inside a step start at 1 again."""
        entries = filter(None, map(self._live.history.entries.get, paths(key)))
        return max(int(each.origin.turn) for each in entries)

    def restore(self, record: Any) -> Any:
        """Notes a request for approval, and returns the rest of the record."""
        asking = _asking_tools(self._live).pop(self._id, {})
        asking.pop(self._first._run_id if self._first else self._run_id, None)
        if _asks(record):
            self._shared, asking[self._run_id] = record.pop(_FIELD, {}), self
        if asking:
            _asking_tools(self._live)[self._id] = asking
        return record


def _asks(record: object) -> bool:
    return isinstance(record, dict) and record.get("kind") == "approval_required"


def _asking_tools(live: Invocation) -> dict[object, dict[str | None, ToolRerun]]:
    """By call, and then by run of the agent, because runs may share a history and call ids."""
    calls: dict[object, dict[str | None, ToolRerun]] = vars(live).setdefault("asking_tools", {})
    return calls


def warn_of_open_requests(live: Invocation) -> None:
    """The user's code may continue the agent where its first calls cannot be found."""
    for calls in list(_asking_tools(live).values()):
        for call in list(calls.values()):
            if live.history.has_acted_in(call._key):
                log.warning(
                    "'%s' made an effect or a child before it raised ApprovalRequired. "
                    "That call is repeated if another step or task continues the agent",
                    call._key,
                )


def _checksum(kind: int, call: tuple[Any, ...]) -> int:
    """Covers the name, the small and plain arguments, and the scalars that a closure reads."""
    if kind == pb.ENTRY_KIND_CHILD:
        task = call[0].child.task
        return zlib.crc32(f"{task.queue} {task.ordering_key} ".encode() + identity(task.payload))
    function, *values = call
    if isinstance(function, partial):
        values += *function.args, *function.keywords.values()
        function = function.func
    with suppress(Exception):  # A field of the user's object may raise anything.
        values.append(getattr(function, "__name__", ""))
        values += _captured(function) if isinstance(function, FunctionType) else ()
        return zlib.crc32(ascii([_digest((None, each)) for each in values]).encode())
    return 0
