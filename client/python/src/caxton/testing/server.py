"""A test's view of a server in test mode."""

from __future__ import annotations

import asyncio
import os
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from http.client import HTTPException
from typing import Any, TypeVar

from caxton import App, Client, Function, Handle
from caxton._runtime import blocking
from caxton.testing._check import Check
from caxton.testing._http import post
from caxton.testing._process import run_server
from caxton.testing._served import ServedApp

In = TypeVar("In")
Out = TypeVar("Out")


@dataclass(frozen=True)
class TestServer:
    """One fleet (namespace) on a server in test mode. All fleets share the server's clock."""

    __test__ = False

    address: str
    admin_address: str
    fleet: str = "default"

    @classmethod
    @contextmanager
    def start(cls, command: str | None = None) -> Iterator[TestServer]:
        """Runs a new server with `command`, by default CAXTON_COMMAND or `caxton` on the PATH."""
        with run_server(command or os.environ.get("CAXTON_COMMAND") or "caxton") as admin_address:
            yield cls.attach(admin_address)

    @classmethod
    def attach(cls, admin_address: str) -> TestServer:
        """Uses a running `caxton dev --test-mode`, given the address or URL of its console."""
        admin_address = admin_address.removeprefix("http://").rstrip("/")
        try:
            # Only a server in test mode accepts this, which keeps tests off real clusters.
            post(admin_address, "cluster/advance-clock", {"patience_millis": 1}, timeout=60)
            node = post(admin_address, "cluster/get-node", {}, timeout=60)
        except (OSError, HTTPException) as error:
            raise RuntimeError(
                f"No test server has its console at {admin_address}. Start one with "
                "'caxton dev --test-mode' and use the console's URL, not the client address."
            ) from error
        return cls(node["leader_client_address"], admin_address)

    def client(self, **options: Any) -> Client:
        """Returns a new client for this fleet, which the caller closes."""
        return Client(self.address, fleet=self.fleet, **{"tls": False, **options})

    def serve(self, app: App, *, client: Client | None = None, **options: Any) -> ServedApp:
        """Connects `app` to this fleet and runs a worker, for a `with` or `async with` block.

        The options are those of `App.worker`. The client is closed at the end of the block.
        """
        return ServedApp(app, client or self.client(), options)

    async def check_async(
        self,
        function: Function[In, Out],
        input: In | None = None,
        *,
        setup: Callable[[], Any] | None = None,
        drive: Callable[[Handle[Out]], Any] | None = None,
        invariant: Callable[[Out], Any] | None = None,
        timeout: float = 30,
        repeat_steps: bool = True,
    ) -> int:
        """Serves the function's app, and runs it once for each point that can be interrupted.

        Each run is preceded by `setup()`, accompanied by `drive(handle)` and followed by
        `invariant(result)`. Raises `AssertionError` for the first interruption that changes the
        run's behaviour, and otherwise returns the number of interruptions.
        """
        return await Check(
            self, function, input, setup, drive, invariant, timeout, repeat_steps
        ).run()

    check = blocking(check_async)

    def advance(
        self,
        duration: timedelta | float,
        *,
        expire_leases: bool = False,
        patience: timedelta | float = 10,
    ) -> datetime:
        """Skips `duration` (a timedelta or seconds) and returns the server's new time.

        Timers fire in order. Before each, the server waits up to `patience` of real time for
        running handlers. With `expire_leases`, disconnected workers lose their tasks.
        """
        request = {
            "millis": _millis(duration),
            "patience_millis": max(1, _millis(patience)),
            "expire_leases": expire_leases,
        }
        response = post(self.admin_address, "cluster/advance-clock", request)
        if busy := response.get("busy_agents"):
            warnings.warn(
                f"The clock advanced while {', '.join(busy)} was busy, so its timers may not have "
                "fired. Raise `patience`, or use advance_async if handlers share this event loop.",
                stacklevel=2,
            )
        return _time(response)

    async def advance_async(
        self,
        duration: timedelta | float,
        *,
        expire_leases: bool = False,
        patience: timedelta | float = 10,
    ) -> datetime:
        """Like `advance`, without blocking the event loop."""
        return await asyncio.to_thread(
            self.advance, duration, expire_leases=expire_leases, patience=patience
        )

    def now(self) -> datetime:
        """Returns the server's time."""
        return _time(post(self.admin_address, "cluster/advance-clock", {"patience_millis": 1}))

    def http(self, path: str, **fields: Any) -> Any:
        """Calls the HTTP API in this fleet, for example `http("tasks/explain", task_id="a")`."""
        if not path.startswith(("cluster/", "sessions/")):
            fields.setdefault("fleet", self.fleet)
        return post(self.admin_address, path, fields)


def _millis(duration: timedelta | float) -> int:
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if seconds < 0:
        raise ValueError(f"The duration must not be negative, but is {duration}.")
    return round(seconds * 1000)


def _time(response: dict[str, Any]) -> datetime:
    return datetime.fromtimestamp(int(response["wall_millis"]) / 1000, UTC)
