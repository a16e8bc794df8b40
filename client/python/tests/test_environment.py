"""The environment variables, with the cases that the CLI and all SDKs share."""

import json
import os
import subprocess
from pathlib import Path

import pytest

from caxton import Client, Tls
from caxton.testing import TestServer

SHARED = Path(__file__).resolve().parents[2] / "src/test/resources"
CASES = json.loads((SHARED / "environment-cases.json").read_text().replace("@", str(SHARED)))


def settings(given):
    files = [given.get(name) for name in ("tls-ca", "tls-certificate", "tls-key")]
    client = Client(
        given.get("addresses"),
        fleet=given.get("fleet"),
        token_file=given.get("token-file"),
        tls=Tls(*files) if any(files) or "tls" in given else None,
    )
    tls, token = client._transport.leader._tls, client._transport.leader._token
    return {
        "addresses": ",".join(client.addresses),
        "fleet": client.fleet,
        "token": token.secret() if token else "",
        "tls": ",".join(str(f or "") for f in (tls.ca, tls.cert, tls.key)) if tls else "off",
    }


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_shared_case(case, monkeypatch):
    monkeypatch.setattr(os, "environ", dict(case["env"]))
    if "error" in case["expect"]:
        with pytest.raises(ValueError, match=case["expect"]["error"]) as raised:
            settings(case["given"])
        assert "ssssssss" not in str(raised.value)
    else:
        assert settings(case["given"]).items() >= case["expect"].items()


@pytest.mark.long
def test_the_cli_purges_and_names_the_fleet_of_the_environment(caxton_server):
    def caxton(line):
        return subprocess.check_output([os.environ["CAXTON_COMMAND"], *line.split()], text=True)

    caxton("task submit mine --queue mail")
    caxton("task submit theirs --queue mail --id spared --fleet default")
    assert f"fleet: {caxton_server.fleet}" in caxton("task bulk purge --queue mail")
    purged = json.loads(caxton("task bulk purge --queue mail --yes --json"))
    assert (purged["changed"], purged["fleet"]) == (1, caxton_server.fleet)
    assert "fleet: default" in caxton("task cancel spared --fleet default")


@pytest.mark.long
def test_a_test_server_ignores_the_tls_of_another_cluster(monkeypatch):
    monkeypatch.setenv("CAXTON_TLS_CA", str(SHARED / "tls/ca.pem"))
    with TestServer.start() as server, server.client() as client:
        assert client.documents.get_sync("a") is None
