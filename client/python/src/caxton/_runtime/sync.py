"""Runs the SDK's coroutines on the calling thread, without an event loop."""

import asyncio
import functools
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from typing import Any, ParamSpec, TypeVar, cast

P = ParamSpec("P")
T = TypeVar("T")


class _Mode(threading.local):
    # The loop that run_sync is blocking, as in a notebook.
    blocked_loop: asyncio.AbstractEventLoop | None = None


_mode = _Mode()


def is_blocking() -> bool:
    loop = asyncio._get_running_loop()
    return loop is None or loop is _mode.blocked_loop


def run_sync(work: Awaitable[T]) -> T:
    before, _mode.blocked_loop = _mode.blocked_loop, asyncio._get_running_loop()
    try:
        work.__await__().send(None)
    except StopIteration as stop:
        return cast(T, stop.value)
    finally:
        _mode.blocked_loop = before
    raise RuntimeError("a blocking call awaited something that needs an event loop")


def blocking(function: Callable[P, Awaitable[T]]) -> Callable[P, T]:
    @functools.wraps(function)
    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        return run_sync(function(*args, **kwargs))

    return call


def blocking_iter(function: Callable[P, AsyncIterator[T]]) -> Callable[P, Iterator[T]]:
    @functools.wraps(function)
    def iterate(*args: P.args, **kwargs: P.kwargs) -> Iterator[T]:
        items: Any = function(*args, **kwargs)
        try:
            while True:
                yield run_sync(items.__anext__())
        except StopAsyncIteration:
            return
        finally:
            run_sync(items.aclose())

    return iterate
