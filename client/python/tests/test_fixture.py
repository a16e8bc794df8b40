import threading
from datetime import timedelta

import pytest

from caxton import App, Run
from caxton.testing import TestServer


@pytest.mark.parametrize("payload", [1, 2])
def test_each_test_has_an_empty_fleet(caxton_server, payload):
    response = caxton_server.http("tasks/submit", tasks=[{"id": "same", "payload": payload}])
    assert response["results"][0]["submitted"]["created"]


def test_advance_skips_time(caxton_server):
    before = caxton_server.now()
    skipped = caxton_server.advance(timedelta(hours=1)) - before
    assert timedelta(hours=1) <= skipped < timedelta(hours=2)
    with pytest.raises(ValueError, match="negative"):
        caxton_server.advance(-1)


@pytest.mark.long
def test_an_advance_may_take_longer_than_other_http_requests(caxton_server):
    app, begun, advanced = App(), threading.Event(), threading.Event()

    @app.task
    def slow(run: Run):
        begun.set()
        advanced.wait()

    with caxton_server.serve(app):
        slow.submit_sync()
        assert begun.wait(60)
        try:
            with pytest.warns(UserWarning, match="was busy"):
                caxton_server.advance(1, patience=75)
        finally:
            advanced.set()


def test_attach_takes_the_console_url(caxton_server):
    attached = TestServer.attach(f"http://{caxton_server.admin_address}/")
    assert attached.address == caxton_server.address
    with pytest.raises(RuntimeError, match="not the client address"):
        TestServer.attach(caxton_server.address)


def test_missing_command_names_the_remedy(tmp_path):
    with pytest.raises(RuntimeError, match="CAXTON_COMMAND"), TestServer.start(f"{tmp_path}/none"):
        pass


def test_failed_start_shows_the_output(tmp_path):
    command = tmp_path / "caxton"
    command.write_text("#!/bin/sh\necho 'no JDK found' >&2\nexit 1\n")
    command.chmod(0o755)
    with pytest.raises(RuntimeError, match="no JDK found"), TestServer.start(str(command)):
        pass


app = App()


@app.task
async def nap(run: Run, hours: int) -> int:
    await run.sleep("nap", timedelta(hours=hours))
    return hours


@pytest.mark.parametrize("hours", [1, 2])
async def test_async_tests_share_a_module_level_app(caxton_server, hours):
    own_client = app.client
    async with caxton_server.serve(app):
        handle = await nap.submit(hours, id="same")
        await caxton_server.advance_async(timedelta(hours=hours))
        assert await handle.result(timeout=30) == hours
    assert app.client is own_client
