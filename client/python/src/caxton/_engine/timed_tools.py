"""Keeps a model from learning of the timeout of an unrecorded tool that may have paid."""

import hashlib
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING

from caxton._engine.markers import record_unordered
from caxton._engine.thread_hooks import handler_context
from caxton.errors import FinalFailure, HandlerExit

if TYPE_CHECKING:
    from caxton._engine.invocation import Invocation

_running: ContextVar[tuple[TimedTool, ...]] = ContextVar("caxton_timed_tools", default=())


class TimedTool:
    def __init__(self, live: Invocation, key: str) -> None:
        self._live, self._key = live, live.key_space().prefix + key
        # A replay skips the code that has read a key, so the fact is recorded.
        self._marker = f"caxton-acts-{hashlib.sha256(self._key.encode()).hexdigest()[:16]}"
        self._has_acted = self._marker in live.history.entries
        self._is_reported = False

    @contextmanager
    def running(self) -> Iterator[None]:
        token = _running.set((*_running.get(), self))
        try:
            yield
        finally:
            _running.reset(token)

    def note_action(self) -> None:
        with self._live.lock:
            if self._is_reported:
                raise HandlerExit("the model has been told that this tool has timed out")
            if not self._has_acted:
                self._has_acted = True
                record_unordered(self._live.scheduler.exchange, self._marker, b"true")

    def check_timeout(self) -> None:
        with self._live.lock:
            self._is_reported = not self._has_acted
        if self._has_acted:
            raise self._live.fail(
                FinalFailure(
                    f"tool '{self._key}' has exceeded its timeout after it began an effect or a "
                    "child, so the model could pay again. Resume the run, which continues that "
                    "call, or raise the timeout first"
                )
            )


def timed_tools() -> tuple[TimedTool, ...]:
    return context.get(_running, ()) if (context := handler_context()) else _running.get()
