"""Finds out what an asyncio task or a thread waits for.

This reads private attributes. Anything unexpected counts as an outside wait, which only keeps the
run in its worker for longer.
"""

import contextlib
import sys
import threading
import time
from collections.abc import Callable
from types import FrameType
from typing import Any

_THREAD_WAITS = {
    ("threading", "wait", "acquire"),
    ("threading", "join", "join"),
    ("threading", "_wait_for_tstate_lock", "acquire"),
    ("threading", "_delete", "get_ident"),
    ("concurrent.futures.thread", "_worker", "get"),
    ("caxton._runtime.threads", "_serve", "get"),
}
_PAUSES = ("sleep", "select", "poll")
# A thread that neither gets nor waits for CPU time for this long is blocked.
_STILL_SECONDS = 0.1
_CPU_SECONDS_MAX = 0.25
_OVERTIME_SECONDS_MAX = 10
# A thread that queues for the GIL wakes every 5 ms.
_SETTLED_SECONDS = 0.015
_SETTLING_SECONDS_MAX = 0.25


class ThreadWatch:
    """A profile function that reports when the calling thread next waits or ends."""

    def __init__(self, until: float, on_wait: Callable[[], None]) -> None:
        self._until, self._on_wait = until, on_wait
        self._first_cpu = self._cpu = time.thread_time()
        self._moved = until
        self._native_id = threading.get_native_id()
        self.settled = False
        self._clock: int | None = None
        if isinstance(sys.getprofile(), ThreadWatch | None):
            if clock_of := getattr(time, "pthread_getcpuclockid", None):
                self._clock = clock_of(threading.get_ident())
            sys.setprofile(self)

    def __call__(self, frame: FrameType, event: str, called: Any) -> None:
        if event == "c_call":
            module, name = frame.f_globals.get("__name__"), called.__name__
            waits = (module, frame.f_code.co_name, name) in _THREAD_WAITS
            if waits and (name != "get" or called.__self__.empty()):
                return self.stop()
            if name in _PAUSES and module != "caxton._engine.activity":
                self._clock, self.settled = None, True
        if time.monotonic() > self._until and not self.is_running():
            self.stop()

    def is_running(self) -> bool:
        """Whether the thread is only slow. One that queues for the GIL uses a little CPU time."""
        clock, now = self._clock, time.monotonic()
        if clock is None or now > self._until + _OVERTIME_SECONDS_MAX:
            return False
        is_starved = False
        if now - self._moved >= _STILL_SECONDS:
            with contextlib.suppress(OSError):
                is_starved = self._is_runnable()
        try:
            cpu = time.clock_gettime(clock)
        except OSError:
            return False
        if cpu != self._cpu or is_starved:
            self._cpu, self._moved = cpu, now
        return now - self._moved < _STILL_SECONDS and cpu - self._first_cpu < _CPU_SECONDS_MAX

    def wait_until_settled(self) -> None:
        """Returns when the thread waits, which for a plain lock only its CPU time shows."""
        begun = moved = time.monotonic()
        used = 0.0
        with contextlib.suppress(OSError):
            while not self.settled and (now := time.monotonic()) < begun + _SETTLING_SECONDS_MAX:
                clock = self._clock
                if clock is not None and used != (used := time.clock_gettime(clock)):
                    moved = now
                elif now > moved + _SETTLED_SECONDS and not self._is_runnable():
                    break
                time.sleep(0.0002)
        self.settled = True

    def _is_runnable(self) -> bool:
        with open(f"/proc/self/task/{self._native_id}/stat", "rb") as status:
            return b") R " in status.read()

    @staticmethod
    def stop() -> None:
        if isinstance(watch := sys.getprofile(), ThreadWatch):
            sys.setprofile(None)
            watch._on_wait()
            watch._clock, watch.settled = None, True


def waits_only_for(task: Any, own: set[object]) -> bool:
    if _is_own(getattr(task, "_fut_waiter", None), own):
        return True
    coroutine = task.get_coro()
    while not getattr(coroutine, "cr_running", True) and (frame := coroutine.cr_frame):
        module = frame.f_globals.get("__name__")
        if module == "asyncio.taskgroups":
            return True
        if module == "asyncio.tasks" and frame.f_code.co_name in ("_wait", "_wait_for_one"):
            names = frame.f_locals
            futures = names.get("fs") or getattr(names.get("self"), "_todo", None)
            return futures is not None and all(_is_own(each, own) for each in list(futures))
        coroutine = awaited_by(coroutine)
    return False


def awaited_by(coroutine: Any) -> Any:
    """`cr_await` is valid only while the coroutine is suspended."""
    return None if coroutine.cr_running else coroutine.cr_await


def _is_own(future: Any, own: set[object]) -> bool:
    if future is None:
        return False
    if future in own or future.done():
        return True
    gathered = getattr(future, "_children", None)
    return gathered is not None and all(_is_own(each, own) for each in gathered)
