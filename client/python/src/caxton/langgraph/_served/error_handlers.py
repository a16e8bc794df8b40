"""Gives a node's error handler the same exception each time that it runs.

LangGraph stores only the text of the exception, and runs even a finished handler again. A served
graph therefore does not store that a node was handled, and lets the node raise its exception again.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from langgraph.errors import GraphBubbleUp

from caxton import _failures
from caxton._engine.invocation import Invocation
from caxton._engine.results import failed
from caxton._log import describe
from caxton._protocol import pb
from caxton.errors import OperationFailed
from caxton.langgraph._served.calls import Calls
from caxton.langgraph._served.decisions import has_acted, is_binding
from caxton.langgraph._served.host import Task
from caxton.langgraph._served.nodes import Node

_NOTE, _FAILURES = "error", "failures"


@asynccontextmanager
async def around(live: Invocation, parent: Node, node: Node, task: Task) -> AsyncIterator[None]:
    place = f"{task.checkpoint_id}/{task.position}"
    if task.is_error_handler and (calls := parent.handled.pop(place, None)):
        async with _releasing_failure(live, node, calls):
            yield
    elif task.has_error_handler:
        parent.handled[place] = node.calls
        async with _keeping_failure(live, node):
            yield
        parent.handled.pop(place, None)
    else:
        yield


@asynccontextmanager
async def _releasing_failure(live: Invocation, handler: Node, calls: Calls) -> AsyncIterator[None]:
    """If the handler fails without having done anything, the node may try again."""
    try:
        yield
    except Exception as error:
        if not (
            isinstance(error, GraphBubbleUp) or live.root.closed or _may_have_acted(live, handler)
        ):
            calls.note(_NOTE, None)
            await calls.flush()
        raise


def _may_have_acted(live: Invocation, handler: Node) -> bool:
    """An earlier execution may have got further than this one."""
    if handler.has_answer or handler.calls.slots or handler.calls.unclaimed:
        return True
    keys = {
        *handler.round().keys,
        *(k for k in [*live.history.entries] if k.startswith(handler.prefix)),
    }
    return any(has_acted(live, key) for key in keys)


@asynccontextmanager
async def _keeping_failure(live: Invocation, node: Node) -> AsyncIterator[None]:
    outer = node.outermost_calls()
    if (kept := node.calls.notes.get(_NOTE)) and (again := _rebuilt(live, kept)) is not None:
        raise again
    if kept := outer.inner[_FAILURES].get(node.key):
        # In a retry of its graph, the handler may have paid. It runs in the node's step.
        if is_binding(live, node, in_its_step=True):
            raise _failures.read(kept[1], kept[0]).cause
        outer.note_inner(_FAILURES, {node.key: None})
    try:
        yield
    except Exception as error:
        if not isinstance(error, GraphBubbleUp) and not node.is_left_over(None):
            kept = [describe(error), _failures.record(error)]
            node.calls.note(_NOTE, kept)
            # A retry finds a failed step or effect in the history.
            if node.turn and not isinstance(error, OperationFailed):
                outer.note_inner(_FAILURES, {node.key: kept})
            if not live.root.closed:
                await node.calls.flush()
        raise


def _rebuilt(live: Invocation, kept: list[Any]) -> BaseException | None:
    """Returns None if a resume has given new tries to the call that caused it."""
    failure = _failures.read(kept[1], kept[0])
    entries = [live.history.entries.get(key) for key in failure.entries]
    for entry in entries:
        is_call = entry and entry.kind in (pb.ENTRY_KIND_STEP, pb.ENTRY_KIND_EFFECT)
        if not (entry and entry.failure) or (is_call and not entry.failures):
            return None
    if isinstance(failure.cause, OperationFailed) and entries:
        return failed(type(failure.cause), entries[0])
    return failure.cause
