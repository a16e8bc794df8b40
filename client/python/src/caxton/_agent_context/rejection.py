"""Fails the task of a program that cannot be recorded."""

from caxton.errors import FinalFailure, HandlerExit
from caxton.run.run import current_run


def rejection(problem: str) -> HandlerExit:
    """Fails the task. The framework would turn an ordinary exception into a tool's result."""
    run = current_run()
    assert run
    return run._fail(FinalFailure(problem))
