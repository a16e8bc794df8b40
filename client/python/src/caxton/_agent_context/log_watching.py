"""Compares a context whenever a call, or one of its callbacks or threads, resumes or pauses."""

from __future__ import annotations

import asyncio
import threading
import time
import types
from collections.abc import Awaitable, Callable, Generator, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from contextvars import Context
from functools import partial
from typing import TYPE_CHECKING, Any, cast

from caxton._agent_context.changes import Change
from caxton._agent_context.lifetime import is_own
from caxton._agent_context.log_restoring import RestoringLog
from caxton._agent_context.log_state import locked, owning_calls
from caxton._agent_context.origins import surround_callbacks, surround_jobs
from caxton._agent_context.thread_changes import Job, reaches
from caxton._engine.invocation import current_invocation
from caxton._engine.thread_hooks import starter

if TYPE_CHECKING:
    from caxton._agent_context.context import ContextLog


class WatchingLog(RestoringLog):
    async def watch(self, work: Awaitable[Any], changes: list[Change]) -> Any:
        self._compare(own=False)
        if self._host and id(changes) in self._hosted:
            work = self._host.watch(work, self._hosted[id(changes)])
        if len(vars(self._context)) > 1:
            surround_callbacks(_guards)
        surround_jobs(_watched_job)
        outer = owning_calls.get()
        owning_calls.set((*outer, (cast("ContextLog", self), changes)))
        self._running.add(id(changes))
        try:
            return await self._stepped(work.__await__(), id(changes))
        finally:
            self._running.discard(id(changes))
            if id(changes) in self._abandoned:  # Its record is built first.
                asyncio.get_running_loop().call_soon(self._close_when_over, id(changes))
            owning_calls.set(outer)

    @types.coroutine
    def _stepped(self, steps: Generator[Any, Any, Any], call: int) -> Generator[Any, Any, Any]:
        error: BaseException | None = None
        while True:
            self._show(call)
            with self._lock:
                self._steps.append(call)
            drafts = len(self._drafts)
            try:
                future = steps.send(None) if error is None else steps.throw(error)
            except StopIteration as stop:
                return stop.value
            except BaseException:
                self._compare(own=True, call=call)
                # The next try need not repeat what this one did about its failure.
                del self._drafts[drafts:]
                raise
            finally:
                with self._lock:
                    self._steps.remove(call)
                    self._compare(own=True, call=call)
                self._show()
            try:
                error = yield future
            except BaseException as thrown:
                error = thrown
            self._compare(own=False)

    @contextmanager
    def _step(self) -> Iterator[None]:
        """Separates a callback's changes from earlier ones. An error must not drop the callback."""
        self._steps.append(0)
        with suppress(Exception):
            Context().run(self._compare, own=False)
        try:
            yield
        finally:
            with suppress(Exception):
                self._compare(own=False)
            self._steps.remove(0)

    def _close_when_over(self, call: int) -> None:
        """An effect outlives its caller, and may even begin a try after the caller has left."""
        if call in self._running or call not in self._abandoned:
            return
        effect = self._live.scheduler.operations.get(self._earlier[call].key.rstrip("^"))
        if not effect or effect not in effect.scope.running:
            self._close(call)
            return
        loop = asyncio.get_running_loop()

        def close_soon() -> None:
            with suppress(RuntimeError):  # The loop has ended.
                loop.call_soon_threadsafe(self._close_when_over, call)

        effect.ended.on_done(close_soon)

    @locked
    def _close(self, call: int) -> None:
        if earlier := self._earlier.pop(call, None):
            self._compare(own=False)
            del self._open[call], self._recorded[call], self._bound[call]
            self._hosted.pop(call, None)
            self._abandoned.discard(call)
            self._threaded.discard(earlier.key)
            for log in [*self._peers.values()]:
                log._suspects.pop(earlier.key, None)
            self._drafts = [each for each in self._drafts if each[0] != earlier.key]
            self._show()

    def _leads_to_data(self, value: Any) -> bool:
        # The application's code may find captured data through a global or a context variable.
        code = value if type(value) is types.FunctionType else type(value)
        finds = callable(value) and len(vars(self._context)) > 1
        return id(value) in self._ids or (finds and is_own(self._live, str(code.__module__)))

    def _report_thread(self, key: str, busy: bool) -> None:
        """Compares before a thread's state changes. Skipping that only adds a suspect."""
        thread, lock = threading.get_ident(), self._lock
        logs = [each for each in [*self._peers.values()] if each._open and self.overlaps(each)]
        needed = sum(len(each._open) for each in logs) > 1 and not asyncio._get_running_loop()
        # That code may need a lock that this thread holds.
        needed = needed and not any(each._snapshot.runs_user_code for each in logs)
        # A step keeps its own changes, but it may be waiting for this thread.
        for _ in range(20 if needed and not lock._is_owned() else 0):
            if lock.acquire(timeout=0.01):
                try:
                    if not self._steps:
                        for log in logs:
                            with suppress(Exception):
                                Context().run(log._compare, own=False)
                        break
                finally:
                    lock.release()
            time.sleep(0.001)
        else:
            for log in () if busy else logs:
                log._were_busy.add((thread, self, key))
        if busy:
            self._busy[thread] = self, key
            self._threaded.add(key)
        else:
            self._busy.pop(thread, None)


def _watched_job(work: Callable[[], Any]) -> Callable[[], Any] | None:
    for log, changes in reversed(
        owning_calls.get() or (starter() or Context()).get(owning_calls, ())
    ):
        if log._ids and (call := log._earlier.get(id(changes))):
            job = Job(partial(log._report_thread, call.key.rstrip("^")))
            return partial(job.run, work, reaches(work, log._leads_to_data))
    return None


def _guards(context: Context) -> list[AbstractContextManager[None]]:
    live = context.get(current_invocation)
    logs = [*getattr(live, "context_logs", {}).values()]
    owners = [log for log, _ in context.get(owning_calls, ())]
    return [
        log._step() for log in logs if log._open and len(vars(log._context)) > 1 and log in owners
    ]
