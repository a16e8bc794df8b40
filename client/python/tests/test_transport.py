import asyncio
import signal
import socket
import subprocess

import pytest
from cluster import Cluster
from waiting import until

import caxton
from caxton import App, Client, Run, Tls
from caxton._protocol import pb
from caxton._transport.channel import Channel
from caxton._transport.status import no_response, refused


class LossyProxy:
    """Forwards to a server. When told to, it cuts a connection instead of passing on a task id."""

    def __init__(self, target):
        self.target = target.split(":")
        self.losses = 0

    async def serve(self, reader, writer):
        responses, requests = await asyncio.open_connection(*self.target)
        submitted = False

        async def forward():
            nonlocal submitted
            while data := await reader.read(65536):
                submitted |= b"lossy" in data
                requests.write(data)
            requests.close()

        forwarding = asyncio.create_task(forward())
        while data := await responses.read(65536):
            if submitted and self.losses:
                self.losses -= 1
                break
            writer.write(data)
        writer.close()
        await asyncio.gather(forwarding, return_exceptions=True)


async def test_a_lost_response_is_retried_once_or_reported_as_unknown(caxton_server):
    proxy = LossyProxy(caxton_server.address)
    server = await asyncio.start_server(proxy.serve, "127.0.0.1", 0)
    async with server, Client(f"127.0.0.1:{server.sockets[0].getsockname()[1]}") as client:
        lossy = App(client).remote("lossy")
        proxy.losses = 3
        await lossy.submit()
        assert proxy.losses == 0
        assert int(caxton_server.http("tasks/count")["count"]) == 1
        proxy.losses, client._transport._timeout = 10**6, 0.5
        with pytest.raises(caxton.OutcomeUnknown) as raised:
            await lossy.submit()
        assert raised.value.may_have_taken_effect


@pytest.mark.parametrize("reason", ["INVALID_ARGUMENT", "LIMIT_REACHED", "QUEUE_DRAINING"])
async def test_only_a_conclusive_error_settles_a_lost_response(caxton_server, monkeypatch, reason):
    later = ["NOT_LEADER", "OVERLOADED", reason]
    failures = [no_response("lost"), *(refused(pb.Refusal(reason=name)) for name in later)]
    unary = Channel.unary

    async def failing(channel, rpc, *args, **options):
        if rpc.path.endswith("SubmitTasks"):
            raise failures.pop(0)
        return await unary(channel, rpc, *args, **options)

    monkeypatch.setattr(Channel, "unary", failing)
    with pytest.raises(caxton.CaxtonError) as raised:
        await App().remote("f").submit()
    assert raised.value.reason == reason
    assert raised.value.may_have_taken_effect == (reason != "QUEUE_DRAINING")


def test_without_a_server_the_error_says_how_to_start_one():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        client = Client(f"127.0.0.1:{unused.getsockname()[1]}", timeout=3600)
        with pytest.raises(caxton.Unavailable, match=r"refused.*caxton dev") as raised:
            App(client).remote("f").submit_sync()
    assert not raised.value.may_have_taken_effect


async def test_a_bad_item_fails_only_its_own_caller(caxton_server):
    f = App().remote("f")
    calls = [f.submit(i, id=id) for i, id in enumerate(["a", "not valid", "a", "b"])]
    calls += [f.submit("x" * 1_000_000) for _ in range(5)]
    kinds = [type(r).__name__ for r in await asyncio.gather(*calls, return_exceptions=True)]
    assert kinds == ["Handle", "InvalidArgument", "AlreadyExists", *["Handle"] * 6]


async def test_an_expired_session_is_replaced_and_a_closed_client_says_so(caxton_server):
    async with Client() as client:
        f = App(client).remote("f")
        await f.submit()
        request = pb.CloseSessionRequest(session_id=client._transport._sessions.current.id)
        await client._transport.call("CloseSession", request)
        # Notebooks make blocking calls while a loop is running.
        f.submit_sync()
    with pytest.raises(caxton.CaxtonError, match="the client is closed"):
        await f.submit()


@pytest.mark.long
@pytest.mark.timeout(600)
@pytest.mark.parametrize("fault", [signal.SIGSTOP, signal.SIGKILL])
async def test_runs_continue_when_the_leader_fails(cluster, fault):
    leader = cluster.leader()
    app = App(Client(leader.address, timeout=120))
    calls = []

    @app.task
    async def work(run: Run, n: int) -> int:
        await run.step("count", calls.append, n)
        if n == 100:
            leader.process.send_signal(fault)
        return await run.effect("effect", lambda call: n)

    async def caller(first):
        for n in range(first, 320, 16):
            assert await work.call(n) == n

    try:
        async with app.worker(lease=60):
            await asyncio.gather(*map(caller, range(16)))
    finally:
        leader.kill()
    assert sorted(calls) == list(range(320))


@pytest.mark.long
def test_mutual_tls(tmp_path):
    def certificate(name):
        cert, key = tmp_path / f"{name}.pem", tmp_path / f"{name}.key"
        command = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n1 -addext"
        names = "subjectAltName=IP:127.0.0.1,DNS:n1"
        subprocess.run([*command.split(), names, "-out", cert, "-keyout", key], check=True)
        return cert, key

    (cert, key), (other, _) = certificate("node"), certificate("other")
    options = [f"--tls-ca={cert}", f"--tls-certificate={cert}", f"--tls-key={key}"]
    with Cluster(tmp_path, 1, options) as cluster:
        node = cluster.nodes[0]
        node.start(cluster._options)

        def submit(tls):
            assert node.process.poll() is None, node.log.read_text()
            with Client(node.address, tls=tls) as client:
                try:
                    return App(client).remote("f").submit_sync("x" * 500_000, id="stored").id
                except caxton.Unavailable as error:
                    return str(error)

        until(lambda: submit(Tls(cert, cert, key)) == "stored")
        assert "certificate verify failed" in submit(Tls(other, cert, key))
        assert "TLS settings" in submit(Tls(cert))
        assert "TLS settings" in submit(None)


@pytest.mark.long
@pytest.mark.timeout(600)
async def test_a_worker_survives_an_outage_longer_than_its_lease(cluster):
    app = App()
    started, stopped = asyncio.Event(), asyncio.Event()

    @app.task
    async def work(run: Run) -> str:
        if not started.is_set():
            started.set()
            try:
                await asyncio.Event().wait()
            finally:
                stopped.set()
        return "done"

    async with app.worker(lease=5):
        handle = await work.submit()
        await started.wait()
        for node in cluster.nodes:
            node.kill()
        await stopped.wait()
        await asyncio.to_thread(cluster.start)
        assert await handle.result() == "done"
