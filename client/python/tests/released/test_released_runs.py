"""Runs that a release left unfinished end exactly as they would have without an upgrade."""

import json
import os
import subprocess

import pytest
from builds import PROGRAMS, RELEASED, server_command
from phases import Phase, restored

from caxton.testing._http import post

RELEASES = sorted(file.parent.name for file in RELEASED.glob("*/runs.json"))

# The first test also restores the backup, starts the server and compiles a program.
pytestmark = pytest.mark.timeout(600)


@pytest.fixture(scope="module", params=RELEASES)
def release(request):
    return request.param


@pytest.fixture(
    scope="module", params=["current", pytest.param("released", marks=pytest.mark.long)]
)
def upgraded(request, release, tmp_path_factory):
    """The current server with the release's data, and the release of the workers to run on it."""
    with restored(RELEASED / release / "runs.zip", tmp_path_factory.mktemp("restored")) as cluster:
        yield cluster, release if request.param == "released" else None


def recorded(release, program):
    return json.loads((RELEASED / release / "runs.json").read_text())[program]


@pytest.mark.parametrize("program", PROGRAMS)
def test_workers_finish_the_recorded_runs(release, upgraded, program, tmp_path):
    cluster, workers = upgraded
    expected = recorded(release, program)

    finish = Phase(cluster, program, workers, tmp_path).finish(expected["finish"]["runs"])

    assert finish["calls"] == expected["finish"]["calls"]
    assert finish["answered"] == expected["finish"]["answered"]
    assert finish["runs"] == expected["finish"]["runs"]
    assert_only_interrupted_calls_repeat(expected["start"], finish["calls"])


@pytest.mark.long
@pytest.mark.parametrize("program", PROGRAMS)
def test_released_workers_start_runs_on_the_current_server(release, program, cluster, tmp_path):
    expected = recorded(release, program)

    calls = Phase(cluster, program, release, tmp_path, cluster.fleet).start(
        expected["finish"]["runs"]
    )

    assert points(calls) == points(expected["start"])


@pytest.mark.long
@pytest.mark.parametrize("program", PROGRAMS)
def test_workers_finish_them_below_the_current_level(release, program, tmp_path, monkeypatch):
    monkeypatch.setenv("CAXTON_COMMAND", str(server_command(release, tmp_path / "server")))
    expected = recorded(release, program)["finish"]

    with restored(RELEASED / release / "runs.zip", tmp_path) as cluster:
        finish = Phase(cluster, program, None, tmp_path / "work").finish(expected["runs"])

    assert finish == expected


@pytest.mark.long
@pytest.mark.parametrize("program", PROGRAMS)
def test_released_workers_outlast_a_rolling_upgrade(release, program, tmp_path, monkeypatch):
    current = os.environ["CAXTON_COMMAND"]
    monkeypatch.setenv("CAXTON_COMMAND", str(server_command(release, tmp_path / "server")))
    expected = recorded(release, program)["finish"]

    def upgrade():
        level = level_of(cluster)
        monkeypatch.setenv("CAXTON_COMMAND", current)
        for node in cluster.nodes:
            node.kill()
            cluster.start()
        addresses = ",".join(cluster.addresses)
        subprocess.check_call([current, "cluster", "raise-level", "--addresses", addresses])
        assert level_of(cluster) > level

    with restored(RELEASED / release / "runs.zip", tmp_path, size=3) as cluster:
        phase = Phase(cluster, program, release, tmp_path / "work")
        assert phase.finish(expected["runs"], while_waiting=upgrade) == expected


def level_of(cluster):
    return post(cluster.leader().admin_address, "cluster/get-node", {})["feature_level"]


def points(calls):
    """Drops the idempotency keys, which differ between clusters."""
    return [call.split()[:2] for call in calls]


def assert_only_interrupted_calls_repeat(before, after):
    """Holds regardless of what the release itself did when it finished the runs."""
    interrupted = {call for call in after if " hang" in call}
    keys = {key for call in interrupted for key in call.split()[2:]}
    repeated = set(before) & set(after)
    assert keys and interrupted <= repeated
    assert {call.split()[-1] for call in repeated - interrupted} <= keys
