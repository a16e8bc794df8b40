"""Marks the processes that a handler starts without forking, because they cannot reach its run."""

import multiprocessing
from collections.abc import Callable
from functools import cache, wraps
from multiprocessing.process import BaseProcess
from typing import Any

from caxton._log import log
from caxton.errors import FinalFailure

_MARK = "_caxton_spawned"
_ADVICE = (
    "a handler has started this process without forking, so it has no run. Give the pool "
    'mp_context=multiprocessing.get_context("fork"), or create it inside a step or effect'
)


@cache
def watch_spawns(is_in_handler: Callable[[], bool]) -> None:
    plain_start = BaseProcess.start

    @wraps(plain_start)
    def start(process: Any) -> None:
        if is_in_handler():
            method = getattr(process, "_start_method", None) or multiprocessing.get_start_method()
            # The child receives a pickled copy of this object.
            setattr(process, _MARK, method != "fork")
        plain_start(process)

    BaseProcess.start = start  # type: ignore[method-assign, assignment]


def reject_if_spawned(agent: object) -> None:
    if _is_spawned():
        raise FinalFailure(f"a replay would repeat agent '{agent}', because {_ADVICE}")


def warn_if_spawned() -> None:
    if _is_spawned():
        _warn_once()


@cache
def _warn_once() -> None:
    log.warning("current_run() is None, because %s", _ADVICE)


def _is_spawned() -> bool:
    return getattr(multiprocessing.current_process(), _MARK, False)
