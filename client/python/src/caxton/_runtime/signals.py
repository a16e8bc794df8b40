"""Catches the signals that stop a worker, in its own process only."""

import contextlib
import os
import signal
import threading
from collections.abc import Iterator
from typing import Any

_STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)
_replaced: dict[int, Any] = {}
_forking = threading.local()


@contextlib.contextmanager
def stop_signals() -> Iterator[list[int]]:
    """Appends the first SIGTERM or SIGINT to a list. A second one has its usual effect."""
    received: list[int] = []
    if threading.current_thread() is not threading.main_thread():
        yield received
        return

    def on_signal(number: int, frame: object) -> None:
        _restore()
        received.append(number)

    for number in _STOP_SIGNALS:
        # Another thread may fork at any moment, so the old handler is stored first.
        _replaced[number] = signal.getsignal(number)
        signal.signal(number, on_signal)
    try:
        yield received
    finally:
        _restore()
        _replaced.clear()


def _restore() -> None:
    for number, handler in _replaced.items():
        signal.signal(number, handler)


def _block() -> None:
    _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS if _replaced else ())


def _unblock() -> None:
    signal.pthread_sigmask(signal.SIG_SETMASK, _forking.mask)


def _restore_in_child() -> None:
    try:
        _restore()
        _replaced.clear()
    finally:
        _unblock()


# A handler written in Python misses signals that arrive during a fork or just before a blocking
# call. A child that kept it could survive terminate(), and its parent would wait forever.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_block, after_in_parent=_unblock, after_in_child=_restore_in_child)
