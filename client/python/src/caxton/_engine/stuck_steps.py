"""A step may be waiting for the code that started it, so these waits for it have a limit."""

from typing import TYPE_CHECKING, Any

from caxton._engine.scope import Operation
from caxton._log import log
from caxton._protocol import pb
from caxton._runtime import Promise, start_io

if TYPE_CHECKING:
    from caxton._engine.scheduler import Scheduler

INSERTION_SECONDS = 60.0
# The clients of model providers wait as long.
PATIENCE_SECONDS = 600.0
_LOOKS = 20


async def limit_insertion(scheduler: Scheduler, step: Operation) -> None:
    """An inserted step holds back the other outcomes, which keeps the order of their branches."""
    await step.ended.wait_or(scheduler.closed, seconds=INSERTION_SECONDS)
    if not (step.ended.done or step.is_timed):
        step.is_overdue = True
        scheduler.advance(step.scope)


def ended_or_stuck(scheduler: Scheduler, operation: Operation, task_id: str) -> Promise[Any]:
    """Failed code waits for the returned promise, so that a retry need not repeat the call."""
    if operation.kind != pb.ENTRY_KIND_STEP:
        return operation.ended
    over: Promise[None] = Promise()
    operation.ended.on_done(lambda: over.set(None))
    start_io(_watch(scheduler, operation, task_id, over))
    return over


async def _watch(scheduler: Scheduler, step: Operation, task_id: str, over: Promise[None]) -> None:
    history = step.scope.history
    seen, quiet_looks = history.seen, 0
    while quiet_looks < _LOOKS:
        if await over.wait(PATIENCE_SECONDS / _LOOKS) or step.scope.closed:
            return
        with scheduler.lock:
            is_working = history.seen != seen or _is_working(step)
        seen, quiet_looks = history.seen, 0 if is_working else quiet_looks + 1
    log.warning(
        "run %s stops waiting for step '%s', because the code that started it has failed. "
        "A retry repeats it. Give a slow step a timeout, and let no step wait for the handler",
        task_id,
        step.key,
    )
    over.set(None)


def _is_working(operation: Operation) -> bool:
    # Between its tries, a step has no inner scope.
    if operation.kind != pb.ENTRY_KIND_STEP or operation.is_timed or not operation.inner:
        return True
    return operation.inner.activity.watched and any(map(_is_working, operation.inner.queue.open))
