"""A step may be waiting for the code that started it, so every wait for a step has a limit."""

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
    history, prefix = step.scope.history, step.key + "/"
    seen, quiet_looks = history.seen, 0
    while quiet_looks < _LOOKS:
        if await over.wait(PATIENCE_SECONDS / _LOOKS) or step.scope.closed:
            return
        with scheduler.lock:
            nested = [each for key, each in scheduler.operations.items() if key.startswith(prefix)]
        is_working = history.seen != seen or any(
            each.kind != pb.ENTRY_KIND_STEP or each.is_timed for each in (step, *nested)
        )
        seen, quiet_looks = history.seen, 0 if is_working else quiet_looks + 1
    log.warning(
        "run %s stops waiting for step '%s', because the code that started it has failed. "
        "A retry repeats it. Give a slow step a timeout, and end a step's wait in a finally block",
        task_id,
        step.key,
    )
    over.set(None)
