"""The SDK's logger, and the text that it records for a failure."""

import atexit
import logging
from contextvars import copy_context

from caxton._runtime import Promise, post, run_sync
from caxton._runtime.threads import existing_loop, is_io_thread, named_loop

log = logging.getLogger("caxton")

_FAILURE_BYTES_MAX = 1024
_FLUSH_SECONDS = 5
_THREAD = "caxton-log"


def _leave_io_loop(record: logging.LogRecord) -> bool:
    """The I/O loop renews leases, so it must not wait for the program's log handlers."""
    if not is_io_thread():
        return True
    post(named_loop(_THREAD), copy_context().run, log.handle, record)
    return False


async def flush_log() -> None:
    """Waits for the records that the I/O loop has logged so far."""
    if loop := existing_loop(_THREAD):
        handled: Promise[None] = Promise()
        post(loop, handled.set, None)
        await handled.wait(_FLUSH_SECONDS)


log.addFilter(_leave_io_loop)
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
