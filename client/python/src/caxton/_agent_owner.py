"""Finds the task that an agent run belongs to, if tasks share a thread pool or a queue."""

import asyncio
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import Context, ContextVar

from caxton._agent_callers import received_futures
from caxton._engine.invocation import current_invocation
from caxton._engine.loop_hooks import current_activity
from caxton._engine.places import place
from caxton._engine.scope import current_scope
from caxton._engine.thread_hooks import _submitter, starter
from caxton._log import log
from caxton._runtime import Promise, worker_loop
from caxton.errors import FinalFailure

_has_joined = ContextVar("caxton_has_joined", default=False)
_FOREIGN = (
    "an agent would be recorded in the task or attempt that started a shared queue's consumer. "
    "Run the agent in its own handler, and limit concurrency with asyncio.Semaphore"
)


def join_submitter(name: str) -> None:
    """Gives a pool's job its handler's context. The caller's context must end with the job."""
    if current_invocation.get() or not (context := _handler(_submitter.get())):
        return
    if any(not reply.done() for reply in received_futures(Future)):
        return  # The job consumes a queue, which other tasks may fill.
    live = context[current_invocation]
    entries = live.history.entries if live else {}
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


def warn_if_unrecorded(name: str) -> None:
    """A thread may work for tasks other than the one that started it."""
    if _handler(starter()):
        log.warning("a replay repeats agent '%s'. Submit each run to a ThreadPoolExecutor", name)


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
