"""Reports when a tool's code reads a field of its context that an approval changes."""

from collections.abc import Callable
from contextvars import ContextVar
from traceback import walk_stack

from pydantic_ai import RunContext

# These read every field when they copy a context.
_COPIERS = ("pydantic_ai", "dataclasses")

on_read: ContextVar[Callable[[], None] | None] = ContextVar("caxton_approval_read", default=None)


def package(module: str | None) -> str:
    return (module or "").partition(".")[0]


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
