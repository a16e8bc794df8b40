"""Failed code waits for its steps, so that they are not repeated. One may be waiting for it too."""

from typing import Any

from caxton._engine.scheduler import Scheduler
from caxton._engine.scope import Operation
from caxton._log import log
from caxton._protocol import pb
from caxton._runtime import Promise, start_io

# The clients of model providers wait as long.
PATIENCE_SECONDS = 600.0
_LOOKS = 20


def ended_or_stuck(scheduler: Scheduler, operation: Operation, task_id: str) -> Promise[Any]:
    """Returns a promise that is set when the operation has ended, or is not worth waiting for."""
    if operation.kind != pb.ENTRY_KIND_STEP or operation.is_timed:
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
            is_working = history.seen != seen or any(
                each.key.startswith(prefix) and (each.kind != pb.ENTRY_KIND_STEP or each.is_timed)
                for each in scheduler.operations.values()
            )
        seen, quiet_looks = history.seen, 0 if is_working else quiet_looks + 1
    log.warning(
        "run %s stops waiting for step '%s', because the code that started it has failed. "
        "A retry repeats it. Give a slow step a timeout, and end a step's wait in a finally block",
        task_id,
        step.key,
    )
    over.set(None)
