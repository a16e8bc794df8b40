"""Gives a node the results of its `@task` calls in the same order each time that it runs.

LangGraph returns all saved results at once, which would change the winner of a race or a timeout.
"""

import asyncio
import math
import sys
import threading
import time
from collections.abc import Callable, Generator
from concurrent.futures import InvalidStateError
from contextlib import suppress
from contextvars import copy_context
from copy import deepcopy
from functools import partial
from typing import Any

from caxton._engine.branches import Branch, Wait
from caxton._engine.node_deadlines import let_deadlines_pass
from caxton._engine.places import note_poll
from caxton._engine.polls import NodeFuture
from caxton._runtime import post, run_sync
from caxton._runtime.threads import start_thread
from caxton.langgraph._served.calls import Calls

# What a thread, and a task, gets for its reaction to one result before the next one.
_THREAD_SECONDS, _LOOP_ITERATIONS = 0.01, 20


class _AsyncResult(asyncio.Future[Any]):
    branch: Branch | None = None
    on_read: Callable[[], None]

    def __await__(self) -> Generator[Any, None, Any]:
        try:
            return (yield from super().__await__())
        finally:
            self.on_read()

    def exception(self) -> BaseException | None:
        self.on_read()
        return super().exception()

    def result(self) -> Any:
        self.on_read()
        return super().result()

    def done(self) -> bool:
        if not (done := super().done()):
            note_poll(sys._getframe(1), self.branch)
        return done


class _Result(NodeFuture):
    on_timeout: Callable[[], None]
    on_read: Callable[[], None]

    def exception(self, timeout: float | None = None) -> BaseException | None:
        try:
            return super().exception(timeout)
        finally:
            self.on_read()

    def result(self, timeout: float | None = None) -> Any:
        try:
            return super().result(timeout)
        finally:
            self.on_read()
            if not self.done():
                self.on_timeout()


class TaskOrder:
    def __init__(self, calls: Calls) -> None:
        self.closed = False
        self._calls, self._lock = calls, threading.Lock()
        self._ranks = sum(key.startswith("rank/") for key in calls.notes)
        # The futures that the node holds, and LangGraph's finished ones, by number.
        self._open: dict[int, Any] = {}
        self._ended: dict[int, Any] = {}
        self._delivering = False
        # When the node gave up on each task, unless it has done something about that.
        self._given_up: dict[int, float] = {}

    def call(
        self,
        number: int,
        start: Callable[[], Any],
        is_async: bool,
        hold: Callable[[], None] | None,
        wait: Wait | None,
    ) -> Any:
        """`hold` blocks for as long as the call must not begin."""
        begun = time.monotonic()
        outer: Any = _AsyncResult() if is_async else _Result()

        def give_up() -> None:
            if not self.closed:
                with self._lock:
                    self._given_up[number] = now = time.monotonic()
                self._calls.note(f"timeout/{number}", now - begun)
                self._calls.start_flush()

        def begin() -> None:
            if hold:
                hold()
            if not outer.done() and not self.closed:
                (inner := start()).add_done_callback(end)
                outer.add_done_callback(lambda _: inner.cancel())

        def end(inner: Any) -> None:
            if _has_result(inner):
                self.keep_timeouts(begun)
            self._end(number, inner)

        def done(_: object) -> None:
            if outer.cancelled():
                give_up()
                self._end(number, outer)

        outer.on_timeout, outer.node_wait = give_up, wait
        outer.add_done_callback(done)
        with self._lock:
            self._open[number] = outer
        if (seconds := self._calls.notes.get(f"timeout/{number}")) is None and not hold:
            begin()
        else:
            # The node gave up on this call before, and gets the time to do so again.
            timer = threading.Timer(
                0 if seconds is None else 1.5 * seconds + 1, copy_context().run, [begin]
            )
            timer.daemon = True
            timer.start()
        return outer

    def keep_timeouts(self, before: float = math.inf) -> None:
        """The node has got a result or acted after these timeouts, so they must expire again."""
        with self._lock:
            self._given_up = {task: at for task, at in self._given_up.items() if at > before}

    def forget_timeouts(self) -> None:
        """Lets the next attempt of a failed node try the other slow tasks again."""
        with self._lock:
            numbers, self._given_up = self._given_up, {}
        for number in numbers:
            self._calls.note(f"timeout/{number}", None)

    def _end(self, number: int, inner: Any) -> None:
        with self._lock:
            if number in self._open:
                self._ended[number] = inner
                if not self._delivering:
                    self._delivering = True
                    start_thread(partial(self._deliver_all, self._open[number]))

    def _deliver_all(self, outer: Any) -> None:
        while True:
            if self._ranks:
                _let_react(outer)
            with self._lock:
                if (number := self._next()) is None:
                    self._delivering = False
                    return
                outer, inner = self._open.pop(number), self._ended.pop(number)
            # If this write fails, so does the node's own.
            with suppress(Exception):
                run_sync(self._calls.flush())
            if (wait := outer.node_wait) and not outer.cancelled():
                run_sync(let_deadlines_pass(wait.branch, wait))
            if isinstance(outer, asyncio.Future):
                post(outer.get_loop(), _settle, outer, inner)
            else:
                _settle(outer, inner)

    def _next(self) -> int | None:
        notes = self._calls.notes

        def rank(number: int) -> float:
            late = notes.get(f"timeout/{number}") and number not in self._ended
            return math.inf if late else float(notes.get(f"rank/{number}", math.inf))

        for number, inner in self._ended.items() if len(self._open) > 1 else ():
            # A call that failed or was interrupted runs again, and must not hold up the others.
            if rank(number) == math.inf and _has_result(inner):
                self._ranks += 1
                self._calls.note(f"rank/{number}", self._ranks)
        first = min([*self._ended, *self._open], key=rank, default=None)
        return first if first in self._ended else None


def _has_result(future: Any) -> bool:
    return not future.cancelled() and not future.exception()


def _let_react(future: Any) -> None:
    if not isinstance(future, asyncio.Future):
        return time.sleep(_THREAD_SECONDS)
    loop, idle = future.get_loop(), threading.Event()

    def hop(left: int) -> None:
        loop.call_soon(partial(hop, left - 1) if left else idle.set)

    post(loop, hop, _LOOP_ITERATIONS)
    idle.wait(60)


def _settle(outer: Any, inner: Any) -> None:
    with suppress(InvalidStateError, asyncio.InvalidStateError):
        if inner.cancelled():
            outer.cancel()
        elif error := inner.exception():
            outer.set_exception(error)
        else:
            result = inner.result()
            # The node may change the result while LangGraph is still saving it.
            with suppress(Exception):
                result = deepcopy(result)
            outer.set_result(result)
