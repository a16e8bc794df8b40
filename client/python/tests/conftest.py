import os
import re
import uuid
from pathlib import Path

import pytest
from cluster import Cluster

import caxton

pytest_plugins = ["caxton.testing.plugin"]

PROJECT = Path(__file__).resolve().parents[1]
ADAPTER_TESTS = "langgraph|openai_agents|pydantic_ai|test_agent_"
TIMER_TESTS = "blocked_loop|forked_children|passed_branches|plain_timers|test_timed_|tool_timeouts"

os.environ.setdefault("CAXTON_COMMAND", str(PROJECT.parents[1] / "bin/caxton"))
os.environ.setdefault("CAXTON_SERVER_HEAP", "384m")
os.environ.update(
    # Worker processes import the SDK and the test modules from any working directory.
    PYTHONPATH=os.pathsep.join([str(PROJECT / "src"), str(PROJECT / "tests")]),
    AWS_EC2_METADATA_DISABLED="true",
    LANGSMITH_TRACING="false",
    LANGCHAIN_TRACING_V2="false",
    OPENAI_AGENTS_DISABLE_TRACING="1",
    OPENAI_BASE_URL="http://127.0.0.1:0/v1",
    PYDANTIC_AI_NO_VERSION_CHECK="1",
    PYDANTIC_AI_NO_BANNER="1",
)


def is_slow_variant(item):
    """Whether this is one of several hand-written cases that run a framework or a timer."""
    cases = getattr(item, "callspec", None)
    is_slow = re.search(f"{ADAPTER_TESTS}|{TIMER_TESTS}", item.nodeid)
    is_variant = cases and "seed" not in cases.params and "_docs" not in item.path.name
    return is_slow and is_variant and "caxton_server" in item.fixturenames


def pytest_collection_modifyitems(items):
    sampled = set()
    for item in items:
        if is_slow_variant(item) and not item.get_closest_marker("long"):
            if item.function in sampled:
                item.add_marker("long")
            sampled.add(item.function)
    # Three idle nodes use a tenth of a CPU, so they start as late as possible.
    items.sort(key=lambda item: "session_cluster" in item.fixturenames)


@pytest.fixture
def app(caxton_server):
    with caxton.Client() as client:
        yield caxton.App(client)


@pytest.fixture(scope="session")
def session_cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster")) as cluster:
        yield cluster


@pytest.fixture
def cluster(session_cluster, monkeypatch):
    """An empty fleet on three real nodes. Nodes that an earlier test killed are running again."""
    session_cluster.start()
    session_cluster.fleet = f"test-{uuid.uuid4().hex[:12]}"
    monkeypatch.setenv("CAXTON_ADDRESSES", ",".join(session_cluster.addresses))
    monkeypatch.setenv("CAXTON_FLEET", session_cluster.fleet)
    return session_cluster
