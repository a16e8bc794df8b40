"""The SDK's logger, and the text that it records for a failure."""

import atexit
import logging
from collections.abc import Callable
from contextvars import copy_context

from caxton._runtime import Promise, post, run_sync
from caxton._runtime.threads import existing_loop, is_io_thread, named_loop

log = logging.getLogger("caxton")

_FAILURE_BYTES_MAX = 1024
_FLUSH_SECONDS = 5
_THREAD = "caxton-log"


def defer_records(condition: Callable[[], bool]) -> None:
    """Calls the program's log handlers on another thread whenever the condition is true."""

    def is_immediate(record: logging.LogRecord) -> bool:
        if deferred := condition():
            post(named_loop(_THREAD), copy_context().run, log.handle, record)
        return not deferred

    log.addFilter(is_immediate)


async def flush_log() -> None:
    """Waits for the records that have been deferred so far."""
    if loop := existing_loop(_THREAD):
        handled: Promise[None] = Promise()
        post(loop, handled.set, None)
        await handled.wait(_FLUSH_SECONDS)


# The I/O loop renews leases, so it must not wait for a log handler.
defer_records(is_io_thread)
for _name in ("hpack.hpack", "hpack.table"):
    logging.getLogger(_name).addFilter(lambda _: not is_io_thread())
atexit.register(lambda: run_sync(flush_log()))


def describe(error: BaseException, prefix: str = "") -> str:
    try:
        text = f"{type(error).__name__}: {error}".removesuffix(": ")
    except Exception:
        text = type(error).__name__
    return (prefix + text).encode(errors="replace")[:_FAILURE_BYTES_MAX].decode(errors="ignore")


def unwrap(error: BaseException) -> BaseException:
    """Returns the first member of an exception group, as raised by a TaskGroup."""
    while type(error).__name__.endswith("ExceptionGroup"):
        error = error.exceptions[0]  # type: ignore[attr-defined]
    return error
