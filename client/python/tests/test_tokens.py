import asyncio
import hashlib
import secrets
import subprocess
import traceback

import pytest
from cluster import Cluster
from waiting import until

from caxton import (
    CAPS_ONLY,
    App,
    Cap,
    CaxtonError,
    Charge,
    Client,
    PermissionDenied,
    Run,
    Tls,
    Unauthenticated,
)
from caxton._protocol import pb
from caxton._runtime import blocking
from caxton.run.questions import new_question

SECRET = "caxton_" + "s" * 43


def test_mistakes_are_rejected_without_quoting_the_token(tmp_path):
    for options in (
        {"token": ""},
        {"token": f"Bearer {SECRET}"},
        {"token_file": tmp_path / SECRET},
        {"token": SECRET, "token_file": tmp_path},
    ):
        with pytest.raises(ValueError, match="token") as raised:
            Client(**options)
        assert SECRET not in "".join(traceback.format_exception(raised.value))
    for approvers in ("finance", [], None):
        with pytest.raises(TypeError, match="approvers"):
            new_question("Refund?", (), {"approvers": approvers})


def test_a_token_needs_tls_except_on_loopback(monkeypatch):
    # Creating a transport opens no connection.
    monkeypatch.setenv("CAXTON_TOKEN", SECRET)
    assert Client("localhost,[::1]")._transport
    with pytest.raises(ValueError, match="without TLS"):
        assert Client("127.0.0.1.invalid")._transport
    monkeypatch.setenv("CAXTON_TOKEN_PLAINTEXT", "true")
    assert Client("node.invalid")._transport


class Operator:
    """Manages tokens with the node's certificate."""

    def __init__(self, address, folder, tls):
        self.address, self.folder, self.ca = address, folder, tls.ca
        self.client = Client(address, tls=tls)
        self.token_ids = {}

    async def call(self, rpc, **fields):
        return await self.client._transport.call(rpc, getattr(pb, f"{rpc}Request")(**fields))

    async def ready(self):
        try:
            return await self.call("GetAccess")
        except CaxtonError:
            return None

    async def member(self, name, role, **fields):
        roles = [{"fleet": "billing", "role": f"FLEET_ROLE_{role}"}]
        await self.call("PutIdentity", identity={"name": name, "roles": roles, **fields})
        await self.rotate(name)
        return App(
            Client(self.address, fleet="billing", tls=Tls(self.ca), token_file=self.folder / name)
        )

    async def rotate(self, name):
        secret = "caxton_" + secrets.token_urlsafe()
        digest = hashlib.sha256(secret.encode()).hexdigest()
        created = await self.call("CreateToken", identity=name, secret_sha256=digest)
        (self.folder / name).write_text(secret + "\n")
        if name in self.token_ids:
            await self.call("RevokeToken", token_id=self.token_ids[name])
        self.token_ids[name] = created.token.id


@pytest.fixture
def operator(tmp_path):
    cert, key = tmp_path / "node.pem", tmp_path / "node.key"
    command = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n1 -addext"
    names = "subjectAltName=IP:127.0.0.1,DNS:n1"
    subprocess.run([*command.split(), names, "-out", cert, "-keyout", key], check=True)
    options = [f"--tls-ca={cert}", f"--tls-certificate={cert}", f"--tls-key={key}"]
    with Cluster(tmp_path, 1, [*options, "--tls-node-names=n1"]) as cluster:
        cluster.nodes[0].start(cluster._options)
        operator = Operator(cluster.addresses[0], tmp_path, Tls(cert, cert, key))
        until(blocking(operator.ready), timeout=300)
        yield operator


@pytest.mark.long
@pytest.mark.timeout(600)
async def test_an_approval_with_one_role_each_through_rotation_until_revoked(operator, monkeypatch):
    app = await operator.member("worker", "WORKER")
    shop = await operator.member("shop", "SUBMITTER")
    support = await operator.member("support", "APPROVER", operator=True)
    await operator.member("finance", "APPROVER")
    await operator.call("EnableAccess")
    monkeypatch.setenv("SSL_CERT_FILE", str(operator.ca))
    monkeypatch.setenv("CAXTON_TOKEN_FILE", str(operator.folder / "finance"))
    finance = App(Client(operator.address, fleet="billing", tls=Tls()))

    @app.task
    async def refund(run: Run) -> str:
        return (await run.ask("pay", "Refund?", approvers=["finance"])).by

    async with app.worker() as worker:
        handle = await shop.remote("refund").submit()
        result = asyncio.ensure_future(handle.result())
        await handle.question("pay")
        for other in (app, shop, support):
            with pytest.raises(PermissionDenied):
                await other.remote("refund").handle(handle.id).answer("pay", True, by="finance")
        await operator.rotate("worker")
        await operator.rotate("shop")
        await finance.remote("refund").handle(handle.id).answer("pay", True)
        assert await result == "finance"

        await operator.call("DeleteIdentity", name="worker")
        with pytest.raises(CaxtonError, match="CAXTON_TOKEN"):
            await worker.wait()
    with pytest.raises(Unauthenticated):
        await app.worker().start()


@pytest.mark.long
@pytest.mark.timeout(600)
async def test_a_submitter_caps_a_run_but_cannot_raise_the_cap(operator):
    app = await operator.member("worker", "WORKER")
    shop = await operator.member("shop", "SUBMITTER")
    finance = await operator.member("finance", "APPROVER")
    await operator.member("root", "ADMIN", operator=True)
    await operator.call("EnableAccess")

    @app.task
    async def buy(run: Run) -> None:
        await run.effect("buy", lambda call: None, charges=[Charge(CAPS_ONLY, "cents", 15)])

    async with app.worker():
        handle = await shop.remote("buy", caps=[Cap("cents", 10, approvers=["finance"])]).submit()
        question = await handle.question(timeout=60)
        for other in (shop, app):
            with pytest.raises(PermissionDenied):
                await other.remote("buy").handle(handle.id).set_cap("cents", 99)
            with pytest.raises(PermissionDenied):
                await other.remote("buy").handle(handle.id).answer(question, True, by="finance")
        await finance.remote("buy").handle(handle.id).answer("cap:cents", True)
        await handle.result(60)
        assert [(cap.spent, cap.limit) for cap in await handle.caps()] == [(15, 20)]
