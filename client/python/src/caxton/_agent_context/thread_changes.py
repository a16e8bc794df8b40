"""Rejects a run in which a thread may have made one change to the context twice.

Nothing shows which thread made a change, so each running call records it. If one call finishes
and a crash interrupts the other, the change is restored and may also be made again.
"""

import threading
from functools import cache
from typing import Any

from caxton._agent_context.changes import Change
from caxton._agent_context.rejection import rejection


class ThreadChanges:
    def __init__(self) -> None:
        # The unfinished calls that have used the context in a thread.
        self._users: set[str] = set()
        # For each of them, the changes in other calls' records that it may have made.
        self._suspected: dict[str, list[Change]] = {}

    def watch(self, key: str, wrapper: Any) -> None:
        loop_thread = threading.get_ident()

        def on_use() -> None:
            if threading.get_ident() != loop_thread:
                self._users.add(key)

        wrapper.caxton_on_use, wrapper.__class__ = on_use, _observed(wrapper.__class__)

    def watch_captured(self, key: str) -> None:
        """Nothing shows when a thread uses captured data, so it counts from the start."""
        self._users.add(f"+{key}")

    def beside(self, key: str) -> list[str]:
        return sorted(self._users - {key, f"+{key}"})

    def finish(self, key: str, outcome: dict[str, Any]) -> None:
        self._users -= {key, f"+{key}"}
        changes = [Change(*each) for each in outcome.get("context", ()) if each[1] is not None]
        for other in outcome.get("threads", ()):
            self._suspected.setdefault(other, []).extend(c for c in changes if c.own is False)
        captured = filter(Change.is_captured, self._suspected.pop(f"+{key}", ()))
        for earlier in (*self._suspected.pop(key, ()), *captured):
            if any(_repeats(each, earlier) for each in changes):
                raise rejection(
                    f"'{key}' was interrupted in a thread beside another call, and may have "
                    f"changed '{earlier.place()}' twice. "
                    "Define tools that change shared data with 'async def'"
                )


def _repeats(change: Change, earlier: Change) -> bool:
    same_pass = change.order[1] == earlier.order[1]
    if same_pass or change.path != earlier.path or change.kind not in ("add", "append", "write"):
        return False
    if change.kind == "write":
        return earlier.kind == "write" and change.value[2][0] in earlier.value[2][0]
    # The earlier change is a "set" if it created the list.
    items = (
        earlier.value[2] if isinstance(earlier.value, list) and earlier.value[0] == "items" else ()
    )
    return change.kind == "add" or any(each in items for each in change.value[2])


@cache
def _observed(cls: Any) -> type:
    def get(self: Any, name: str) -> Any:
        if name == "context" and (on_use := vars(self).get("caxton_on_use")):
            on_use()
        return cls.__getattribute__(self, name)

    return type(cls.__name__, (cls,), {"__getattribute__": get})
