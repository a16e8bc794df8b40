"""A result that any thread can set, and any thread or event loop can await."""

import asyncio
import contextlib
import threading
from collections.abc import Callable, Generator
from functools import partial
from typing import Any, Generic, TypeVar

from caxton._runtime.sync import is_blocking
from caxton._runtime.threads import post

T = TypeVar("T")


class Promise(Generic[T]):
    """The first outcome wins. Cancelling a waiter does not affect the promise."""

    def __init__(self) -> None:
        self.done = False
        self.error: BaseException | None = None
        self._value: T
        self._callbacks: list[Callable[[], object]] = []
        self._lock = threading.Lock()

    def set(self, value: T) -> None:
        self._settle(value, None)

    def fail(self, error: BaseException) -> None:
        self._settle(None, error)

    def _settle(self, value: Any, error: BaseException | None) -> None:
        with self._lock:
            if self.done:
                return
            self._value, self.error, self.done = value, error, True
            callbacks, self._callbacks = self._callbacks, []
        for callback in callbacks:
            callback()

    def result(self) -> T:
        if self.error is not None:
            raise self.error
        return self._value

    def on_done(self, callback: Callable[[], object]) -> None:
        with self._lock:
            if not self.done:
                self._callbacks.append(callback)
                return
        callback()

    def _forget(self, callback: Callable[[], object]) -> None:
        if not self.done:
            with self._lock, contextlib.suppress(ValueError):
                self._callbacks.remove(callback)

    async def wait(self, seconds: float | None = None) -> bool:
        """Returns whether there is an outcome after at most this time."""
        if self.done:
            return True
        wake: Callable[[], object]
        if is_blocking():
            gate = threading.Lock()
            gate.acquire()
            self.on_done(wake := gate.release)
            gate.acquire(
                timeout=-1 if seconds is None else min(max(0, seconds), threading.TIMEOUT_MAX)
            )
            self._forget(wake)
            return self.done
        loop = asyncio.get_running_loop()
        future = loop.create_future()
        self.on_done(wake := partial(post, loop, _wake, future))
        timer = None if seconds is None else loop.call_later(seconds, _wake, future)
        try:
            await future
        finally:
            self._forget(wake)
            if timer:
                timer.cancel()
        return self.done

    async def wait_or(self, *others: Promise[Any], seconds: float | None = None) -> bool:
        """Like `wait`, but also returns when one of the others has an outcome."""
        first: Promise[None] = Promise()
        wake = partial(first.set, None)
        for promise in (self, *others):
            promise.on_done(wake)
        try:
            await first.wait(seconds)
        finally:
            for promise in (self, *others):
                promise._forget(wake)
        return self.done

    def __await__(self) -> Generator[Any, None, T]:
        if not self.done:
            yield from self.wait().__await__()
        return self.result()


def _wake(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)


async def sleep(seconds: float) -> None:
    await Promise[None]().wait(seconds)
