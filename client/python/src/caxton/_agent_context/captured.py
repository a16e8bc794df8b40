"""Warns about a tool that changes its closure or its object, which a replay does not restore."""

import inspect
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any

from caxton._agent_context.changes import containers
from caxton._agent_context.values import freeze
from caxton._log import log
from caxton.run.run import Run


@contextmanager
def warning_of_lost_changes(run: Run, function: Any, context: object, home: str) -> Iterator[None]:
    """Nothing shows whether such data outlives the pass, so restoring it could repeat a change."""
    before = _states(function, context)
    try:
        yield
    finally:
        warned = vars(run._live).setdefault("lost_changes", set())
        for name, state in _states(function, context).items():
            if state != before.get(name, state) and name not in warned:
                warned.add(name)
                log.warning(
                    "'%s' changed while tool '%s' ran, and a replay skips the tool. If the handler "
                    "creates this data, the tool's changes will be lost. Keep it in %s",
                    name,
                    getattr(function, "__name__", "partial"),
                    home,
                )


def _states(function: Any, context: object) -> dict[str, Any]:
    with suppress(RuntimeError):  # The data is too deep, or a thread has resized it.
        if captured := dict(_captured(function)):
            recorded = {id(each) for _, each in containers(context, freeze(context))}
            # The parent makes an object that holds a client opaque, unless it is the tool's own.
            return {
                name: freeze(value, () if name == "self" else (id(captured),))
                for name, value in captured.items()
                if id(value) not in recorded
            }
    return {}


def _captured(function: Any) -> Iterator[tuple[str, object]]:
    if isinstance(function, partial):
        yield from function.keywords.items()
        yield from ((f"argument {n}", each) for n, each in enumerate(function.args, 1))
        function = function.func
    if inspect.ismethod(function):
        yield "self", function.__self__
    if cells := getattr(function := inspect.unwrap(function), "__closure__", None):
        for name, cell in zip(function.__code__.co_freevars, cells, strict=True):
            with suppress(ValueError):  # The variable has no value yet.
                yield name, cell.cell_contents
