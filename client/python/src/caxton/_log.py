"""The SDK's logger, and the text that it records for a failure."""

import logging

log = logging.getLogger("caxton")

_FAILURE_BYTES_MAX = 1024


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
