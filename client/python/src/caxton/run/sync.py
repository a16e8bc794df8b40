"""The API that a blocking handler uses."""

from __future__ import annotations

import functools
from collections.abc import Awaitable, Callable
from typing import Any, Concatenate, ParamSpec, TypeVar, Unpack

from caxton._runtime import run_sync
from caxton.run.context import RunContext
from caxton.run.options import EffectOptions, StepOptions
from caxton.run.pending import Pending, SyncPending
from caxton.run.run import Run

P = ParamSpec("P")
T = TypeVar("T")


def _blocking(
    method: Callable[Concatenate[Run, P], Awaitable[T]],
) -> Callable[Concatenate[SyncRun, P], T]:
    def call(self: SyncRun, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return run_sync(method(self.aio, *args, **kwargs))

    return functools.update_wrapper(call, method)


def _starting(
    method: Callable[Concatenate[Run, P], Awaitable[Pending[T]]],
) -> Callable[Concatenate[SyncRun, P], SyncPending[T]]:
    def call(self: SyncRun, /, *args: P.args, **kwargs: P.kwargs) -> SyncPending[T]:
        return SyncPending(run_sync(method(self.aio, *args, **kwargs)))

    return functools.update_wrapper(call, method)


def _unwrap(members: tuple[Any, ...]) -> list[Any]:
    return [getattr(member, "_pending", member) for member in members]


class SyncRun(RunContext):
    """The operations of `Run` for a handler that is a plain function."""

    @property
    def aio(self) -> Run:
        """The same run for async code."""
        return Run(self._live, self._grant, self._prefix)

    sleep = _blocking(Run.sleep)
    sleep_until = _blocking(Run.sleep_until)
    signal = _blocking(Run.signal)
    ask = _blocking(Run.ask)
    approve = _blocking(Run.approve)
    call = _blocking(Run.call)
    now = _blocking(Run.now)
    random = _blocking(Run.random)
    uuid = _blocking(Run.uuid)
    version = _blocking(Run.version)
    spent = _blocking(Run.spent)
    start = _starting(Run.start)

    start_sleep = _starting(Run.start_sleep)
    start_signal = _starting(Run.start_signal)
    start_question = _starting(Run.start_question)
    on_cancel = _starting(Run.on_cancel)

    def effect(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[EffectOptions]
    ) -> T:
        return run_sync(self.aio.effect(key, function, *args, **options))

    def step(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[StepOptions]
    ) -> T:
        return run_sync(self.aio.step(key, function, *args, **options))

    def start_effect(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[EffectOptions]
    ) -> SyncPending[T]:
        return SyncPending(run_sync(self.aio.start_effect(key, function, *args, **options)))

    def start_step(
        self, key: str, function: Callable[..., T], *args: Any, **options: Unpack[StepOptions]
    ) -> SyncPending[T]:
        return SyncPending(run_sync(self.aio.start_step(key, function, *args, **options)))

    def any(self, key: str, *members: SyncPending[Any]) -> SyncPending[Any]:
        """Records and returns the member that finished first, even if it failed."""
        started = _unwrap(members)
        return members[started.index(run_sync(self.aio.any(key, *started)))]

    def all(self, key: str, *members: SyncPending[T]) -> list[T]:
        """Waits for every member. Returns their results, or raises the first one's failure."""
        return run_sync(self.aio.all(key, *_unwrap(members)))
