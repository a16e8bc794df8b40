"""Tells when the code of a scope has finished reacting to an outcome."""

from __future__ import annotations

import asyncio
import itertools
import math
import threading
import time
from collections.abc import Callable
from contextvars import Context
from typing import Any

from caxton._engine.blocked import ThreadWatch, waits_only_for
from caxton._engine.loop_hooks import Recorder, watch
from caxton._engine.wake_order import ConditionWait
from caxton._runtime import Job, Promise, is_blocking, post

# A woken thread counts as active until it begins its next operation, ends or visibly waits.
# Python cannot see every wait of a thread, so this has a limit.
_THREAD_SECONDS = 0.25
_THREAD_CHECK_SECONDS = 0.003
# Keeps a task that polls with asyncio.sleep(0) from holding back the outcome that it polls for.
_ITERATIONS_MAX = 2_000
_TIMERS_PRUNED_AT = 256


class Activity:
    notified_last: ConditionWait | None = None
    # Until then, or until the code next waits, an expired wait may be looking for finished jobs.
    collects_until = 0.0
    # The code is in a wait of `threading` that has no timeout.
    waits_untimed = False
    # Its last wait had a timeout, and it has begun no operation since.
    polls = False
    # That timeout has expired.
    has_expired = False
    # Something unrecorded may have decided in which order the code saw the results of its jobs.
    depends_on_timing = False

    def __init__(self, on_quiet: Callable[[], None]) -> None:
        # The callbacks of a step's code matter only once it has begun an operation.
        self.watched = False
        self.task_count = self.job_count = 0
        self.first_thread = 0
        self.detours: Recorder | None = None
        self.in_call = False
        self.closed = False
        self.tasks: set[asyncio.Task[Any]] = set()
        # The threads and tasks that work for this code, and that can outlive its timeout.
        self.jobs: set[Promise[Any]] = set()
        self.started: list[threading.Thread] = []
        # What the threads that read the results of others are waiting on.
        self.conditions: dict[int, ConditionWait] = {}
        # The threads that run the handler's jobs, and whether each is reacting to an outcome.
        self.job_threads: dict[int, bool] = {}
        self._on_quiet = on_quiet
        # The loops that have a probe queued, and whether a callback was queued behind it.
        self._probes: dict[Any, bool] = {}
        self._waking: set[asyncio.Future[None]] = set()
        self._timers: dict[Any, asyncio.AbstractEventLoop] = {}
        self._threads: set[int] = set()
        self._blocked: set[int] = set()
        self._active_until: dict[int, float] = {}
        self._watches: dict[int, ThreadWatch] = {}

    def enter(self) -> None:
        """Notes that the calling task or thread runs this scope's code."""
        self.watched = True
        if is_blocking():
            self._threads.add(thread := threading.get_ident())
            self.first_thread = self.first_thread or thread
            self._blocked.discard(thread)
            self._active_until[thread] = time.monotonic() + _THREAD_SECONDS
            return
        if not hasattr(loop := asyncio.get_running_loop(), "_caxton_call_soon"):
            watch(loop)
        if self._active_until:
            self._active_until.pop(threading.get_ident(), None)
        self.stir(loop, asyncio.current_task(loop))

    def unblock(self) -> None:
        """Notes that the calling thread has got its outcome."""
        self.enter()
        self._note_reaction(True)
        if len(self._threads) > 1 or self._watches:
            self.watch_thread()

    def watch_thread(self) -> None:
        """Counts the calling thread as active until it next waits."""

        def waits() -> None:
            # A thread that this one has just woken needs a moment to begin its operation.
            self._active_until[thread] = time.monotonic() + _THREAD_CHECK_SECONDS

        thread = threading.get_ident()
        self._active_until[thread] = until = time.monotonic() + _THREAD_SECONDS
        self._watches[thread] = ThreadWatch(until, waits)

    def is_reader(self) -> bool:
        """Whether the calling thread runs blocking handler code that has other threads."""
        inside = self.in_call or threading.get_ident() in self._blocked
        return bool(self.jobs or self.started) and not inside and not asyncio._get_running_loop()

    def yield_to(self, reader: int) -> None:
        """Lets a thread react to a job, which may cancel the next, before the pool takes that."""
        if own := self._watches.get(threading.get_ident()):
            own.settled = True
        while reader != threading.get_ident() and self._is_active(threading.get_ident()):
            if not self._is_notified(reader) and not self._is_active(reader, _THREAD_CHECK_SECONDS):
                return
            time.sleep(_THREAD_CHECK_SECONDS / 3)

    def follow(self, thread: int) -> None:
        """Lets that thread run until it waits."""
        if self.watched and (watched := self._watches.get(thread)):
            watched.wait_until_settled()

    def _is_notified(self, thread: int) -> bool:
        return bool((wait := self.conditions.get(thread)) and wait.is_ending())

    def _is_active(self, thread: int, seconds: float = 0) -> bool:
        if self._active_until.get(thread, 0) > time.monotonic() + seconds:
            return True
        return bool((watched := self._watches.get(thread)) and watched.is_running())

    def block(self) -> None:
        """Notes that the calling thread is inside an operation."""
        self._threads.add(thread := threading.get_ident())
        ThreadWatch.stop()
        self._note_reaction(False)
        self._blocked.add(thread)
        self._active_until.pop(thread, None)
        self._probes.pop(asyncio._get_running_loop(), None)

    def _note_reaction(self, is_reacting: bool) -> None:
        if (thread := threading.get_ident()) in self.job_threads:
            self.job_threads[thread] = is_reacting

    def wake_thread(self, thread: int) -> None:
        self._active_until[thread] = math.inf

    def wake_task(self, future: asyncio.Future[None]) -> None:
        loop = future.get_loop()
        if asyncio._get_running_loop() is not loop:
            self._waking.add(future)
            return post(loop, self.wake_task, future)
        if not future.done():
            future.set_result(None)
        self.stir(loop, None)
        self._waking.discard(future)

    def active_for(self) -> float:
        """Returns 0 if the code is idle, and infinity if it will report that itself."""
        # The private loop of a blocking handler can stop before it has reported anything.
        if (self._waking or self._probes) and self.busy_loops():
            return _THREAD_CHECK_SECONDS if self._threads else math.inf
        return self.threads_active_for()

    def busy_loops(self) -> list[asyncio.AbstractEventLoop]:
        loops = *(each.get_loop() for each in list(self._waking)), *self._probes
        return [loop for loop in loops if loop.is_running()]

    def threads_active_for(self) -> float:
        if self.conditions and any(map(self._is_notified, list(self.conditions))):
            return _THREAD_CHECK_SECONDS
        for thread, until in list(self._active_until.items()):
            if self._is_active(thread):
                return _THREAD_CHECK_SECONDS
            if self._active_until.get(thread) == until:
                self._active_until.pop(thread, None)
        return 0

    def has_other_active_thread(self) -> bool:
        others = self._active_until.keys() - {threading.get_ident()}
        return any(map(self._is_active, others))

    def may_advance(self, waits: set[object]) -> bool:
        """Whether anything but these futures, such as a lock or a timer, can continue the code."""
        if self._threads and (len(self._threads) > 1 or not self._blocked):
            return True
        if self.has_unfinished_threads():
            return True
        self.tasks.difference_update([task for task in list(self.tasks) if task.done()])
        own = waits | self.tasks
        return self.has_timers() or not all(waits_only_for(task, own) for task in list(self.tasks))

    def has_unfinished_threads(self) -> bool:
        if any(thread.is_alive() and not thread.daemon for thread in reversed(self.started)):
            return True
        # The job of an async caller's blocking step is the code itself.
        return any(not isinstance(job, Job) for job in list(self.jobs))

    def has_threads(self) -> bool:
        return len(self._threads) > 1

    def has_calling_thread(self) -> bool:
        return threading.get_ident() in self._threads

    def has_one_task(self) -> bool:
        unfinished = (task for task in list(self.tasks) if not task.done())
        return len(list(itertools.islice(unfinished, 2))) < 2

    def may_have_unseen_threads(self) -> bool:
        return bool(self._threads) and any(
            thread is not threading.main_thread() and not thread.name.startswith("caxton-")
            for thread in threading.enumerate()
        )

    def has_timers(self) -> bool:
        for timer, loop in list(self._timers.items()):
            if timer.cancelled() or not loop.is_running():
                self._timers.pop(timer, None)
        return bool(self._timers)

    def close(self) -> None:
        """Keeps asyncio from logging the tasks that an unwound handler leaves behind."""
        for task in list(self.tasks):
            if not task.done():
                task._log_destroy_pending = False  # type: ignore[attr-defined]
                post(task.get_loop(), task.add_done_callback, _retrieve_exit)
        self.watched, self.closed, self.detours = False, True, None
        self.tasks.clear()
        self.notified_last = None
        if not self._probes and not self._waking:
            self.detach()
        for thread in self.started:
            thread._caxton_starter = None  # type: ignore[attr-defined]

    def detach(self) -> None:
        """Without reference cycles, a finished scope costs the garbage collector nothing."""
        self._on_quiet = _ignore

    def stir(self, loop: Any, task: object) -> None:
        if isinstance(task, asyncio.Task):
            self.tasks.add(task)
        if loop in self._probes:
            self._probes[loop] = True
        else:
            self._probes[loop] = False
            loop._caxton_call_soon(self._probe, loop, 0, context=Context())

    def add_timer(self, loop: asyncio.AbstractEventLoop, timer: object) -> None:
        if hasattr(timer, "when"):
            self._timers[timer] = loop
            if len(self._timers) % _TIMERS_PRUNED_AT == 0:
                self.has_timers()

    def remove_timer(self, timer: object) -> None:
        self._timers.pop(timer, None)

    def _probe(self, loop: Any, iterations: int) -> None:
        if self._probes.get(loop) and iterations < _ITERATIONS_MAX:
            self._probes[loop] = False
            loop._caxton_call_soon(self._probe, loop, iterations + 1)
        else:
            self._probes.pop(loop, None)
            self._on_quiet()


def _ignore() -> None:
    pass


def _retrieve_exit(task: asyncio.Task[Any]) -> None:
    if not task.cancelled() and not isinstance(getattr(task, "_exception", None), Exception):
        task.exception()
