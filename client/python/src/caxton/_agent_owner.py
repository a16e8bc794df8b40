"""Finds the task that an agent run belongs to, if tasks share a thread pool or a queue."""

import asyncio
import sys
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import Context, ContextVar
from queue import Queue, SimpleQueue
from traceback import walk_stack

from caxton._agent_callers import _GETS, _PUTS, _uses, received_futures
from caxton._agent_context.lifetime import is_own, outlives
from caxton._engine.invocation import Invocation, current_invocation
from caxton._engine.loop_hooks import current_activity
from caxton._engine.places import place
from caxton._engine.scope import current_scope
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
    """Fails the task that started a shared consumer. Ending the consumer would strand others."""
    if not (context := _handler(starter())) or not (live := context[current_invocation]):
        return
    if not _serves_others(live):
        log.warning("a replay repeats agent '%s', because release 0.2.0 began this run", name)
    elif not live.root.running:  # A step that awaits the reply records it.
        problem = (
            f"a replay would repeat agent '{name}', because it runs in a shared queue's consumer. "
            "Submit each run to a ThreadPoolExecutor, or await the reply in run.effect"
        )
        live.fail(FinalFailure(problem))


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
