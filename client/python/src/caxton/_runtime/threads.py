"""The SDK's threads. They start on first use, and a forked child gets new ones."""

import asyncio
import contextlib
import logging
import os
import threading
import weakref
from asyncio import AbstractEventLoop
from collections import deque
from collections.abc import Callable
from contextvars import Context
from queue import Empty, SimpleQueue
from typing import Any

_IDLE_SECONDS = 30


class _Mailbox:
    """Wakes a loop once for many callbacks, because each wake-up is a system call."""

    def __init__(self) -> None:
        self.calls: deque[tuple[Callable[..., object], tuple[Any, ...]]] = deque()
        self.scheduled = False
        self.deferred_by: AbstractEventLoop | None = None

    def wake(self, loop: AbstractEventLoop) -> None:
        self.deferred_by = None
        if self.calls and not self.scheduled:
            self.scheduled = True
            own = asyncio._get_running_loop() is loop
            with contextlib.suppress(RuntimeError):
                (loop.call_soon if own else loop.call_soon_threadsafe)(
                    self.drain, context=Context()
                )

    def drain(self) -> None:
        self.scheduled = False
        for _ in range(len(self.calls)):
            function, args = self.calls.popleft()
            try:
                function(*args)
            except Exception:
                logging.getLogger("caxton").exception("an internal callback failed")


class _Threads:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.loops: dict[str, AbstractEventLoop] = {}
        self.mailboxes = weakref.WeakKeyDictionary[AbstractEventLoop, _Mailbox]()
        self.idle: deque[SimpleQueue[Callable[[], object]]] = deque()


# A child keeps its parent's objects alive, because finalizing them could affect shared sockets.
_generations = [_Threads()]
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: _generations.append(_Threads()))


def existing_loop(name: str) -> AbstractEventLoop | None:
    return _generations[-1].loops.get(name)


def named_loop(name: str) -> AbstractEventLoop:
    threads = _generations[-1]
    if name not in threads.loops:
        with threads.lock:
            if name not in threads.loops:
                loop = asyncio.new_event_loop()
                threading.Thread(target=_run_loop, args=(loop,), name=name, daemon=True).start()
                threads.loops[name] = loop
    return threads.loops[name]


def _run_loop(loop: AbstractEventLoop) -> None:
    while True:
        # sys.exit() in a handler's subtask must not stop all other handlers.
        with contextlib.suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()


def io_loop() -> AbstractEventLoop:
    """The loop for connections and leases. It never runs user code."""
    return named_loop("caxton-io")


def is_io_thread() -> bool:
    loop = asyncio._get_running_loop()
    return loop is not None and loop is existing_loop("caxton-io")


def handler_loop() -> AbstractEventLoop:
    """The loop for the async handlers of workers that were started from blocking code."""
    return named_loop("caxton-handlers")


def post(
    loop: AbstractEventLoop, function: Callable[..., object], *args: Any, defer: bool = False
) -> None:
    """Calls a function on a loop, from any thread. A closed loop drops the call.

    The I/O loop, and another loop with `defer`, first finishes its iteration. Otherwise both
    threads would pass the interpreter lock back and forth for each call.
    """
    threads = _generations[-1]
    mailbox = threads.mailboxes.get(loop) or threads.mailboxes.setdefault(loop, _Mailbox())
    mailbox.calls.append((function, args))
    if mailbox.scheduled:
        return
    own = asyncio._get_running_loop()
    if own is None or own is loop or not (defer or own is threads.loops.get("caxton-io")):
        mailbox.wake(loop)
    elif mailbox.deferred_by is not own:
        mailbox.deferred_by = own
        own.call_soon(mailbox.wake, loop)


def start_thread(work: Callable[[], object]) -> None:
    """Uses an unbounded pool of daemon threads, so hung code blocks neither others nor the exit."""
    try:
        inbox = _generations[-1].idle.pop()
    except IndexError:
        inbox = SimpleQueue()
        threading.Thread(target=_serve, args=(inbox,), name="caxton-pool", daemon=True).start()
    inbox.put(work)


def _serve(inbox: SimpleQueue[Callable[[], object]]) -> None:
    idle = _generations[-1].idle
    while True:
        try:
            inbox.get(timeout=_IDLE_SECONDS)()
            idle.append(inbox)
        except Empty:
            with contextlib.suppress(ValueError):
                idle.remove(inbox)
                return
