"""The pytest fixtures, which pytest finds when the SDK is installed."""

import os
import uuid
from collections.abc import Iterator
from dataclasses import replace

import pytest

from caxton._environment import TLS_VARIABLES
from caxton.testing.server import TestServer


@pytest.fixture(scope="session")
def caxton_session_server() -> Iterator[TestServer]:
    """The server that all tests share: a new one, or the one at CAXTON_TEST_SERVER."""
    if running := os.environ.get("CAXTON_TEST_SERVER"):
        yield TestServer.attach(running)
    else:
        with TestServer.start() as server:
            yield server


@pytest.fixture
def caxton_server(caxton_session_server: TestServer, monkeypatch: pytest.MonkeyPatch) -> TestServer:
    """An empty fleet on a real server, which CAXTON_ADDRESSES and CAXTON_FLEET point to."""
    server = replace(caxton_session_server, fleet=f"test-{uuid.uuid4().hex[:12]}")
    monkeypatch.setenv("CAXTON_ADDRESSES", server.address)
    monkeypatch.setenv("CAXTON_FLEET", server.fleet)
    for name in TLS_VARIABLES:
        monkeypatch.delenv(name, raising=False)
    return server
