"""The pytest fixtures, which pytest finds when the SDK is installed."""

import itertools
import os
import uuid
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import replace

import pytest

from caxton._environment import TLS_VARIABLES
from caxton.testing.server import TestServer

# A cluster holds 1,000 fleets, and a test can create more than one.
_TESTS_PER_SERVER = 900

_successions: dict[str, Iterator[TestServer]] = {}


def _succession(server: TestServer, started: ExitStack) -> Iterator[TestServer]:
    """Yields the server of each test. A large suite continues on further servers."""
    while True:
        yield from itertools.repeat(server, _TESTS_PER_SERVER)
        server = started.enter_context(TestServer.start())


@pytest.fixture(scope="session")
def caxton_session_server() -> Iterator[TestServer]:
    """The server that all tests share: a new one, or the one at CAXTON_TEST_SERVER."""
    if running := os.environ.get("CAXTON_TEST_SERVER"):
        yield TestServer.attach(running)
    else:
        with TestServer.start() as server, ExitStack() as started:
            _successions[server.address] = _succession(server, started)
            yield server
            del _successions[server.address]


@pytest.fixture
def caxton_server(caxton_session_server: TestServer, monkeypatch: pytest.MonkeyPatch) -> TestServer:
    """An empty fleet on a real server, which CAXTON_ADDRESSES and CAXTON_FLEET point to."""
    servers = _successions.get(caxton_session_server.address)
    shared = next(servers) if servers else caxton_session_server
    server = replace(shared, fleet=f"test-{uuid.uuid4().hex[:12]}")
    monkeypatch.setenv("CAXTON_ADDRESSES", server.address)
    monkeypatch.setenv("CAXTON_FLEET", server.fleet)
    for name in TLS_VARIABLES:
        monkeypatch.delenv(name, raising=False)
    return server
