"""A call's threads use the handler's keys, and a replay skips the calls that have ended.

Their entries therefore name the call, so that another one cannot take their results.
"""

import zlib

from caxton._engine.history import History
from caxton._engine.scope import Operation, current_scope
from caxton._engine.thread_hooks import starter


def owning_call(history: History) -> Operation | None:
    """Returns the running step or effect that started the calling thread or job."""
    context = None if current_scope.get() else starter()
    scope = context.get(current_scope) if context else None
    return scope.owner if scope and scope.history is history and not scope.returned else None


def owner_mark(key: str) -> int:
    return zlib.crc32(key.encode()) | 2


def other_owner(history: History, key: str, call: Operation) -> str:
    """A recorded owner that the code no longer reaches may be this call under its old name."""
    if (mark := history.entries[key].origin.owner) in (0, owner_mark(call.key)):
        return ""
    if not (owner := next((each for each in history.entries if owner_mark(each) == mark), "")):
        return next((each for each in history.reached if owner_mark(each) == mark), "")
    outer = owner
    while outer and not (outer in history.reached and (outer == owner or history.settled(outer))):
        outer = outer.rpartition("/")[0]
    return outer and owner
