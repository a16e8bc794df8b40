"""The registry of a program's handlers."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from typing import Any, Protocol, TypeVar, Unpack, overload

from caxton._log import log
from caxton._protocol import Message, pb
from caxton._runtime import run_sync
from caxton._runtime.signals import stop_signals
from caxton._time import Duration
from caxton._worker.intake import Served
from caxton._worker.run_cache import CACHED_BYTES_DEFAULT, CACHED_RUNS_DEFAULT
from caxton.client import Client
from caxton.errors import CaxtonError
from caxton.function import Function, Handler, TaskOptions
from caxton.run.run import Run
from caxton.run.sync import SyncRun
from caxton.worker import Worker, check_concurrency

In = TypeVar("In")
Out = TypeVar("Out")


class _Decorator(Protocol):
    @overload
    def __call__(self, f: Callable[[Run, In], Awaitable[Out]], /) -> Function[In, Out]: ...
    @overload
    def __call__(self, f: Callable[[Run], Awaitable[Out]], /) -> Function[None, Out]: ...
    @overload
    def __call__(self, f: Callable[[SyncRun, In], Out], /) -> Function[In, Out]: ...
    @overload
    def __call__(self, f: Callable[[SyncRun], Out], /) -> Function[None, Out]: ...


class App:
    """Defines durable functions and serves them. Creating an app does not contact the cluster.

    With `declare_options`, a function's options apply whoever submits it, even from the CLI.
    """

    def __init__(self, client: Client | None = None, *, declare_options: bool = False) -> None:
        if not isinstance(client, Client | None):
            raise TypeError("use App() or App(Client(addresses, fleet=...))")
        self.client = client or Client()
        self._declares_options = declare_options
        self._declared: dict[str, Message] = {}
        self._queues: dict[str, Served] = {}
        # Each starts with a worker, and returns the function that stops it.
        self._services: list[Callable[[Worker], Awaitable[Callable[[], Awaitable[None]]]]] = []

    @overload
    def task(self, f: Callable[[Run, In], Awaitable[Out]], /) -> Function[In, Out]: ...
    @overload
    def task(self, f: Callable[[Run], Awaitable[Out]], /) -> Function[None, Out]: ...
    @overload
    def task(self, f: Callable[[SyncRun, In], Out], /) -> Function[In, Out]: ...
    @overload
    def task(self, f: Callable[[SyncRun], Out], /) -> Function[None, Out]: ...
    @overload
    def task(
        self,
        /,
        *,
        name: str | None = None,
        concurrency: int | None = None,
        **options: Unpack[TaskOptions],
    ) -> _Decorator: ...

    def task(
        self,
        f: Any = None,
        /,
        *,
        name: str | None = None,
        concurrency: int | None = None,
        **options: Unpack[TaskOptions],
    ) -> Any:
        """Makes a function durable. It takes a run and at most one input."""
        if isinstance(f, str):
            raise TypeError(f"use @app.task(name={f!r})")

        def define(f: Callable[..., Any]) -> Function[Any, Any]:
            handler = Handler(f)
            function: Function[Any, Any] = Function(
                self, name or f.__name__, handler.input_type, handler.output_type, options
            )
            self._serve(function.name, handler, blocking=handler.blocking, concurrency=concurrency)
            self._declare(function)
            return function

        return define if f is None else define(f)

    def remote(
        self, name: str, *, input: Any = Any, returns: Any = Any, **options: Unpack[TaskOptions]
    ) -> Function[Any, Any]:
        """Refers to a function that another program serves, in any language."""
        return Function(self, name, input, returns, options)

    def worker(
        self,
        *,
        concurrency: int = 64,
        lease: Duration = 10,
        grace: Duration = 10,
        cached_runs: int = CACHED_RUNS_DEFAULT,
        cached_bytes: int = CACHED_BYTES_DEFAULT,
        version: str | None = None,
    ) -> Worker:
        """Returns a worker to use with `with` or `async with`.

        `concurrency` limits the running handlers of each function. `lease` is how long the runs
        of a crashed worker wait for another, and `grace` is how long stopping waits for handlers.
        Up to `cached_runs` waiting runs, with histories of up to `cached_bytes` in all, stay in
        memory and continue without a replay. With a `version`, runs stay on the version that
        started them.
        """
        return Worker(self, concurrency, lease, grace, cached_runs, cached_bytes, version)

    def serve(
        self,
        *,
        concurrency: int = 64,
        lease: Duration = 10,
        grace: Duration = 10,
        cached_runs: int = CACHED_RUNS_DEFAULT,
        cached_bytes: int = CACHED_BYTES_DEFAULT,
        version: str | None = None,
    ) -> None:
        """Runs a worker until SIGTERM or SIGINT, then drains it. A second signal ends the wait."""
        worker = self.worker(
            concurrency=concurrency,
            lease=lease,
            grace=grace,
            cached_runs=cached_runs,
            cached_bytes=cached_bytes,
            version=version,
        )
        self._await_cluster()
        with stop_signals() as received, worker:
            # A signal handler cannot safely take a lock, so this polls.
            while not received and not worker._stopping.done:
                time.sleep(0.1)
        worker.wait_sync()

    def _await_cluster(self) -> None:
        """A worker often starts before its cluster, or during an outage."""
        while True:
            try:
                request = pb.GetRunRequest(task_id="caxton-worker-probe")
                run_sync(self.client._transport.call("GetRun", request))
                return
            except CaxtonError as error:
                if not error.transient:
                    return
                log.warning("the worker is waiting for the cluster: %s", error)
                time.sleep(2)

    def _declare(self, function: Function[Any, Any], keyed: bool = False) -> None:
        options = function._template
        if not self._declares_options:
            method = [label for label in options.labels if keyed and label.key == "method"]
            options = pb.NewTask(pause_on_failure=options.pause_on_failure, labels=method)
        if self._declares_options or options.pause_on_failure:
            self._declared.setdefault(function.name, pb.WorkerDeclaration(keyed=keyed))
            self._declared[function.name].functions.append(options)

    def _serve(
        self,
        queue: str,
        handler: Callable[[Run], Awaitable[bytes | None]],
        *,
        blocking: bool | Callable[[Message], bool],
        concurrency: int | None = None,
    ) -> None:
        if queue in self._queues:
            raise ValueError(f"the app already has a handler for '{queue}'; choose another name")
        self._queues[queue] = Served(
            handler, blocking, 0 if concurrency is None else check_concurrency(concurrency)
        )
