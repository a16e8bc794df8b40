"""Keeps a tool from paying twice when Pydantic AI runs it again after an `ApprovalRequired`.

The second call is another effect, so its operations have other keys. An effect or child that it
shares with the first call is given the first one's key, and so its recorded result.
"""

from __future__ import annotations

from traceback import walk_stack
from typing import Any

from pydantic_ai import RunContext

from caxton._agent_keys import _digest
from caxton._engine.arguments import describe_call
from caxton._engine.invocation import Invocation
from caxton._log import log
from caxton._protocol import pb
from caxton.errors import FinalFailure

_FIELD = "caxton_calls"
_CALLERS = ("pydantic_ai", "asyncio", "anyio", "concurrent", "threading")
# By key inside the tool: the recorded key, and digests of the call's place and arguments.
Calls = dict[str, list[str]]


class ToolRerun:
    def __init__(self, live: Invocation, key: str, tool: RunContext[Any]) -> None:
        self._entries, self._prefix = live.history.entries, key + "/"
        self._asked: dict[object, ToolRerun] = vars(live).setdefault("asking_tools", {})
        self._id = tool.conversation_id, tool.tool_name, tool.tool_call_id
        first = self._asked.get(self._id) if tool.tool_call_approved else None
        self._first_prefix: str = first._prefix if first else ""
        self._first_calls: Calls = first._calls if first else {}
        self._calls: Calls = {}

    def key_of(self, key: str, kind: int, call: tuple[Any, ...]) -> str:
        """Returns the key under which the tool's effect or child is recorded."""
        name = key.removeprefix(self._prefix)
        first = None if key in self._entries else self._first_calls.get(name)
        # A sub-agent's calls do not show their prompts.
        if (
            kind == pb.ENTRY_KIND_EFFECT
            and _package(getattr(call[0], "__module__", None)) == "caxton"
        ):
            self._warn_of_repeat(key, name)
            return key
        own = [_place(), _digest(ascii(describe_call(kind, call)))]
        if not first:
            self._warn_of_repeat(key, name)
        elif own == first[1:]:
            key = first[0]
        elif own[0] == first[1] or own[1] == first[2]:
            change = "with other arguments" if own[0] == first[1] else "from another line"
            raise FinalFailure(
                f"'{first[0]}' was made before its tool raised ApprovalRequired, and the approved "
                f"call would make it again {change}. Skip it if tool_call_approved is true, or "
                "give it another key there if it is another call, and resume the run"
            )
        self._calls[name] = [key, *own]
        return key

    def _warn_of_repeat(self, key: str, name: str) -> None:
        first = self._first_prefix and self._entries.get(self._first_prefix + name)
        if first and first.state == pb.EFFECT_STATE_DONE and key not in self._entries:
            log.warning(
                "'%s' ran before its tool raised ApprovalRequired, and now runs again. "
                "Raise it first, or ask with current_run().approve",
                first.key,
            )

    def added_to(self, record: Any) -> Any:
        made = {name: call for name, call in self._calls.items() if self._may_have_acted(call[0])}
        made = self._first_calls | made
        return {**record, _FIELD: made} if made and _asks(record) else record

    def _may_have_acted(self, key: str) -> bool:
        return key in self._entries and self._entries[key].state != pb.EFFECT_STATE_FAILED

    def restore(self, record: Any) -> Any:
        """Notes a request for approval, and returns the rest of the record."""
        if _asks(record):
            self._calls, self._asked[self._id] = record.pop(_FIELD, {}), self
        return record


def _asks(record: object) -> bool:
    return isinstance(record, dict) and record.get("kind") == "approval_required"


def _package(module: str | None) -> str:
    return (module or "").partition(".")[0]


def _place() -> str:
    """The tool's own frames. Lines count from each function's start, which other edits move."""
    lines = []
    for frame, line in walk_stack(None):
        package = _package(frame.f_globals.get("__name__"))
        if package in _CALLERS:
            break
        if package != "caxton":
            lines.append((frame.f_code.co_qualname, line - frame.f_code.co_firstlineno))
    return _digest(ascii(lines))
