"""A client stays on one cluster."""

import shutil
from types import SimpleNamespace

import pytest
from cluster import Cluster
from test_environment import SHARED

from caxton import Client
from caxton._protocol import pb
from caxton._transport import cluster_guard
from caxton.errors import CaxtonError, InvalidArgument

LINES = (SHARED / "cluster-guard-cases.txt").read_text().splitlines()
CASES = [line.split(" | ") for line in LINES if not line.startswith("#")]


@pytest.mark.parametrize("case", CASES, ids=lambda case: case[0])
def test_shared_case(case, monkeypatch):
    guard, now = cluster_guard.ClusterGuard(case[1].split()), 1
    monkeypatch.setattr(cluster_guard, "time", SimpleNamespace(monotonic=lambda: now))
    for step in case[2].split("; "):
        match step.split():
            case ["search"]:
                guard.end_search()
            case ["wait"]:
                now += 1
            case [address, "down"]:
                guard.down(address)
            case words:
                address, key, members, position, expected = words
                node = pb.GetNodeResponse(
                    node_id=address,
                    term=1,
                    cluster_key=key.strip("-"),
                    position=int(position),
                    members=[{"node_id": each, "client_address": each} for each in members],
                )
                verdict = "no" if guard.objection(address, node) else "yes"
                assert ("rejected" if guard.rejection else verdict) == expected, step


@pytest.mark.long
def test_two_real_clusters_with_one_name(tmp_path_factory, monkeypatch):
    monkeypatch.setattr(cluster_guard, "_GRACE_SECONDS", 60)
    ours, theirs = (Cluster(tmp_path_factory.mktemp("cluster"), 1) for _ in range(2))
    both = theirs.addresses + ours.addresses
    with ours, theirs, Client(both, timeout=8) as running:
        ours.start()
        running.documents.put_sync("before", 1)
        theirs.start()
        with Client(both) as new, pytest.raises(InvalidArgument, match="different clusters"):
            new.documents.put_sync("mixed", 1)

        shutil.rmtree(ours.kill_leader().data)
        with pytest.raises(CaxtonError, match="different clusters"):
            running.documents.put_sync("during", 1)
        ours.start()
        running.documents.put_sync("after", 1)

        for cluster, keys in (ours, ["after"]), (theirs, []):
            with Client(cluster.addresses) as client:
                assert [*client.documents.keys_sync()] == keys
