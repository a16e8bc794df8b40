"""Replays an exported run against new code."""

import asyncio
import os
from typing import Any

from caxton import Function, Run, _codec
from caxton._runtime import blocking, handler_loop, is_blocking, spawn, spawn_thread
from caxton._time import Duration, seconds
from caxton.errors import LeaseLost, RetryAfter
from caxton.function import Handler
from caxton.testing._differences import differences
from caxton.testing._export import read_export
from caxton.testing._offline import OfflineRun

# The engine starts again after a new version marker, or if a branch fell behind.
_PASSES_MAX = 5


async def check_replay_async(
    function: Function[Any, Any],
    export: str | os.PathLike[str],
    *,
    input: Any = ...,
    timeout: Duration = 90,
) -> None:
    """Raises `AssertionError` if the function differs from the file of `caxton run export`.

    This needs no cluster, and never calls the code of a step or effect. `input` is for a
    finished run whose queue did not keep it.
    """
    served = function._app._queues.get(function.name) if isinstance(function, Function) else None
    if not served or not isinstance(handler := served.handler, Handler):
        raise TypeError(f"{function!r} cannot be replayed; pass a function that has @app.task")
    if hasattr(function, "_is_graph"):
        raise TypeError(
            f"the graph '{function.name}' cannot be replayed, because an export lacks its "
            "checkpoints. Let its runs finish on their version"
        )
    run, entries = read_export(export)
    if run.task.queue != function.name:
        raise ValueError(f"{export} is a run of '{run.task.queue}', not of '{function.name}'")
    if input is not ...:
        run.task.payload = _codec.encode(input, handler.input_type, "the input", sent=True)

    stored = {entry.key: entry for entry in entries}
    for _ in range(_PASSES_MAX):
        live = OfflineRun(run, entries, stored)
        outcome = await _call(handler, live, seconds(timeout))
        if not isinstance(outcome, RetryAfter) or outcome.charged:
            break
    if found := differences(live, outcome):
        if handler.input_type and not run.task.payload:
            found.append("The export has no input. If the run had one, pass it as input=.")
        cause = None if isinstance(outcome, bytes | LeaseLost) else outcome
        report = "\n  ".join([f"The code differs from run {run.task.id}.", *found])
        raise AssertionError(report) from cause


check_replay = blocking(check_replay_async)


async def _call(handler: Handler, live: OfflineRun, limit: float) -> bytes | BaseException:
    live.loop = handler_loop() if is_blocking() else asyncio.get_running_loop()
    work = live.around(lambda: live.complete(lambda: handler(Run(live, live.grant))))
    job = spawn_thread(work) if handler.blocking else spawn(work, live.loop)
    try:
        if not await live.scheduler.closed.wait(limit):
            raise TimeoutError(
                f"the replayed handler did not end within {limit} s. "
                "Check for code that blocks outside steps and effects"
            )
        await job.wait(1 if live.ended.done else None)
        return live.ended.error or job.error or job.result()
    finally:
        live.stop("the replay has ended")
        job.cancel()
