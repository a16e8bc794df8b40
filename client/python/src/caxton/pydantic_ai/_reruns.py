"""Keeps a tool from paying twice when Pydantic AI runs it again after an `ApprovalRequired`.

The second call is another effect, so its operations have other keys. Until it reads whether it is
approved, it follows the first call's path, and its effects and children are those of that call.
"""

from __future__ import annotations

import sys
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from traceback import walk_stack
from types import FunctionType, MethodType
from typing import Any

from pydantic_ai import RunContext

from caxton._agent_keys import _plain
from caxton._engine.arguments import _captured
from caxton._engine.invocation import Invocation
from caxton._envelopes import identity
from caxton._log import log
from caxton._protocol import Message, pb
from caxton.errors import FinalFailure

_running: ContextVar[ToolRerun | None] = ContextVar("caxton_tool_rerun", default=None)


class ToolRerun:
    """Links a call of a tool to the earlier ones that asked for its approval."""

    has_read_approval = False

    def __init__(self, live: Invocation, key: str, tool: RunContext[Any], args: object) -> None:
        self._live, self._key, self._args = live, key, ascii(_plain(args))
        self._asked = _asking_tools(live)
        # A replay skips a finished step, so a call inside it cannot be found from outside.
        self._id = live.scope().prefix, tool.conversation_id, tool.tool_name, tool.tool_call_id
        self._earlier = self._asked.get(self._id, []) if tool.tool_call_approved else []

    @contextmanager
    def trying(self) -> Iterator[None]:
        self.has_read_approval = False
        self._live.scope().identify = self._identify
        with _running.set(self):
            yield

    def ended(self, payload: object) -> None:
        self._asked.pop(self._id, None)
        if isinstance(payload, dict) and payload.get("kind") == "approval_required":
            self._asked[self._id] = [self, *self._earlier]

    def _identify(self, key: str, kind: int, call: tuple[Any, ...]) -> tuple[str, int]:
        """Returns the key of the tool's effect or child, and a checksum of its arguments."""
        # The calls of a sub-agent do not show their prompts.
        is_own = kind == pb.ENTRY_KIND_CHILD or _package(call[0]) != "caxton"
        checksum = zlib.crc32(ascii(_describe(kind, call)).encode()) if is_own else 0
        for earlier in [] if key in self._live.history.entries else self._earlier:
            if made := earlier._made(key.removeprefix(self._key), kind):
                if is_own and earlier._args != self._args:
                    raise _rejection(made, "has changed the tool's arguments")
                if is_own and not self.has_read_approval:
                    return made.key, checksum
                if is_own and made.origin.arguments_digest == checksum:
                    raise _rejection(made, "has read tool_call_approved before reaching it")
                log.warning(
                    "'%s' ran before its tool raised ApprovalRequired, and the approved call uses "
                    "its key again. If that repeats it, raise first or use current_run().approve",
                    made.key,
                )
        return key, checksum

    def _made(self, name: str, kind: int) -> Message | None:
        entries = self._live.history.entries
        if not (entry := entries.get(self._key + name)) or entry.kind != kind:
            return None
        # A child that fails later must not change the answer in a replay.
        had_failed = entry.state == pb.EFFECT_STATE_FAILED and (
            entry.outcome < entries[self._key].outcome
        )
        return None if had_failed else entry


def _asking_tools(live: Invocation) -> dict[object, list[ToolRerun]]:
    calls: dict[object, list[ToolRerun]] = vars(live).setdefault("asking_tools", {})
    return calls


def warn_of_open_requests(live: Invocation) -> None:
    """The user's code may continue the agent where its first calls cannot be found."""
    for latest, *_ in list(_asking_tools(live).values()):
        if live.history.has_acted_in(latest._key):
            log.warning(
                "'%s' made an effect or a child before it raised ApprovalRequired. "
                "That call is repeated if another step or task continues the agent",
                latest._key,
            )


def _rejection(made: Message, reason: str) -> FinalFailure:
    return FinalFailure(
        f"'{made.key}' was made before its tool raised ApprovalRequired, and the approved call, "
        f"which {reason}, might repeat it. Skip it if tool_call_approved is true, or give it "
        "another key there if it is another call, and resume the run"
    )


def _package(value: object) -> str:
    return (getattr(value, "__module__", None) or "").partition(".")[0]


def _describe(kind: int, call: tuple[Any, ...]) -> object:
    """Returns what can be seen of a call. Different calls may look equal."""
    if kind == pb.ENTRY_KIND_CHILD:
        task = call[0].child.task
        return task.queue, task.ordering_key, identity(task.payload)
    function, *values = call
    while isinstance(function, partial):
        values += function.args, function.keywords
        function = function.func
    if isinstance(function, MethodType):
        values.append(function.__self__)
        function = function.__func__
    if isinstance(function, FunctionType):
        code = function.__code__
        values += function.__defaults__, function.__kwdefaults__, *_captured(function)
        if function.__name__ == "<lambda>":
            values += code.co_code, code.co_names, code.co_consts
        own = {name for frame, _ in walk_stack(None) for name in frame.f_code.co_cellvars}
        for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
            with suppress(ValueError):  # The variable has no value yet.
                values += [cell.cell_contents] if name in own else []
    name = getattr(function, "__qualname__", type(function).__qualname__)
    return name, _plain([each for each in values if not isinstance(each, RunContext)])


class _ApprovalField:
    """Notes that a tool has read a field of its context which an approval changes."""

    def __init__(self, name: str) -> None:
        self._name, self._default = name, getattr(RunContext, name)

    def __get__(self, context: object, _: object = None) -> object:
        if context is None:
            return self._default
        if rerun := _running.get():
            reader = sys._getframe(1).f_globals.get("__name__", "").partition(".")[0]
            rerun.has_read_approval |= reader not in ("pydantic_ai", "dataclasses", "caxton")
        return vars(context).get(self._name, self._default)

    def __set__(self, context: object, value: object) -> None:
        vars(context)[self._name] = value


for _name in ("tool_call_approved", "tool_call_metadata"):
    setattr(RunContext, _name, _ApprovalField(_name))
