"""Fails the task of a program that cannot be recorded."""

from collections import deque
from threading import Lock

from caxton._environment import allows_lost_changes
from caxton._log import log
from caxton.errors import FinalFailure, HandlerExit
from caxton.run.run import current_run

OR_WARN = "If no result depends on the change, start the workers with CAXTON_LOST_CHANGES=warn"

_warned_runs: deque[str] = deque(maxlen=10_000)
_lock = Lock()


def rejection(problem: str) -> HandlerExit:
    """Fails the task. The framework would turn an ordinary exception into a tool's result."""
    run = current_run()
    assert run
    return run._fail(FinalFailure(problem))


def accept_loss(problem: str) -> bool:
    """Returns whether the operator lets the run continue, and then warns once for that run."""
    if not allows_lost_changes():
        return False
    id = run._live.history.run_id if (run := current_run()) else ""
    with _lock:
        if id not in _warned_runs:
            _warned_runs.append(id)
            log.warning("Run %s continues because CAXTON_LOST_CHANGES=warn: %s", id, problem)
    return True


def report_loss(problem: str) -> None:
    if not accept_loss(problem):
        raise rejection(f"{problem}. {OR_WARN}")
