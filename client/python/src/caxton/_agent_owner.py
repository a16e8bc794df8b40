"""Finds the task that an agent run belongs to, if tasks share a thread pool or a queue."""

import asyncio
import gc
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import Context, ContextVar, copy_context
from functools import partial
from queue import Queue, SimpleQueue
from traceback import walk_stack
from typing import Any

from caxton._agent_callers import _GETS, _PUTS, _uses, received_futures
from caxton._agent_context.lifetime import is_own, outlives
from caxton._engine.invocation import Invocation, current_invocation
from caxton._engine.loop_hooks import current_activity
from caxton._engine.places import place
from caxton._engine.scope import current_scope
from caxton._engine.spawns import reject_if_spawned
from caxton._engine.thread_hooks import starter
from caxton._log import log
from caxton._runtime import Promise, worker_loop
from caxton.errors import FinalFailure

_has_joined = ContextVar("caxton_has_joined", default=False)
_FOREIGN = (
    "an agent would be recorded in the task or attempt that started a shared queue's consumer. "
    "Run the agent in its own handler, and limit concurrency with asyncio.Semaphore"
)


def join_submitter(name: str) -> None:
    """Gives a thread's job its handler's context. The caller's context must end with the job."""
    if current_invocation.get() or not (context := _handler(starter())):
        return
    if not (live := context[current_invocation]) or _serves_others(live):
        return
    entries = live.history.entries
    # Release 0.2.0 did not count such runs, so they would take the numbers of others.
    if f"{name}.1/model.1" in entries and f"{name}.1/run" not in entries:
        return
    for variable, value in context.items():
        if variable in (current_invocation, current_scope, current_activity, place, worker_loop):
            variable.set(value)
    _has_joined.set(True)


@contextmanager
def delaying_submitter() -> Iterator[None]:
    """A handler need not await its pool's job, whose agent its return would otherwise cut off."""
    ended: Promise[None] = Promise()
    if _has_joined.get() and (live := current_invocation.get()):
        live.pooled_agents.append(ended)
    try:
        yield
    finally:
        ended.set(None)


def reject_if_unrecorded(name: str) -> None:
    """Fails the task that takes a shared consumer's reply, unless a step or effect records it."""
    reject_if_spawned(name)
    if not (context := _handler(starter())) or not (live := context[current_invocation]):
        return
    if not _serves_others(live):
        log.warning("a replay repeats agent '%s', because release 0.2.0 began this run", name)
        return
    problem = (
        f"a replay would repeat agent '{name}', because it runs in a shared queue's consumer. "
        "Submit each run to a ThreadPoolExecutor, or await the reply in run.effect"
    )
    if not (replies := [each for each in received_futures(Future) if not each.done()]):
        log.warning(problem)
    for reply in replies:
        # The receiver may be waiting in result() already, which then calls this method.
        reply._Future__get_result = partial(_receive, reply, reply._Future__get_result, problem)


def _receive(reply: Any, result: Callable[[], object], problem: str) -> object:
    # The callback of asyncio.wrap_future leads to the tasks that await the reply.
    cells = [c for each in reply._done_callbacks for c in getattr(each, "__closure__", None) or ()]
    wrappers = [each for each in gc.get_referents(*cells) if type(each) is asyncio.Future]
    waiting: list[Context | None]
    waiting = [context for each in wrappers for _, context in each._callbacks or ()]
    for context in waiting or [copy_context() if current_invocation.get() else starter()]:
        if context and _handler(context) and (live := context[current_invocation]):
            live.fail(FinalFailure(problem))
    return result()


def _serves_others(live: Invocation) -> bool:
    """Whether the calling thread takes jobs from a queue that other tasks can fill."""
    is_shared = []
    for frame, _ in walk_stack(sys._getframe()):
        code = frame.f_code
        if is_own(live, frame.f_globals.get("__name__")) and _GETS.intersection(code.co_names):
            variables = {**frame.f_globals, **frame.f_locals}
            variables |= getattr(variables.get("self"), "__dict__", {})
            for name, each in variables.items():
                uses = _uses(code, name) if issubclass(type(each), Queue | SimpleQueue) else set()
                # Code that also puts items back borrows a resource.
                if uses & _GETS and not uses & _PUTS:
                    is_shared.append(outlives(live, each))
    return any(is_shared or (not reply.done() for reply in received_futures(Future)))


def missing_call(otherwise: str) -> RuntimeError:
    """The key of the enclosing call would make a provider take several payments for one."""
    if current_invocation.get() or not starter():
        return RuntimeError(otherwise)
    return RuntimeError(
        "current_call() has no call in a thread that a tool, step or handler has started, and "
        "the calls of an agent in this thread are not recorded separately. Run sub-agents with "
        "asyncio.gather in an 'async def' tool, or pass the thread a key of its own"
    )


def check_owner() -> None:
    """A consumer keeps the context of the handler that started it, whoever awaits its reply."""
    for reply in received_futures(asyncio.Future):
        waiting = {context.get(current_invocation) for _, context in reply._callbacks or ()}
        if current_invocation.get() not in waiting and any(waiting):
            for other in filter(None, waiting):
                other.fail(FinalFailure(_FOREIGN))
            # The error may end the consumer before it has replied.
            if consumer := asyncio.current_task():
                consumer.add_done_callback(reply.cancel)
            raise FinalFailure(_FOREIGN)


def _handler(context: Context | None) -> Context | None:
    """A step or effect records the results of its threads already."""
    scope = context.get(current_scope) if context else None
    return context if scope and not scope.owner and not scope.returned else None
