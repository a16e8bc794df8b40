"""A replay leaves out only clients, and never restores half of a login."""

import sqlite3
import sys
import threading
from collections import defaultdict
from http.client import HTTPConnection
from types import ModuleType, SimpleNamespace

import pytest

pytest.importorskip("pydantic_ai")

import httpx
from pydantic_ai_passes import passes
from replays import replay
from test_agent_restarts import adapter as adapter

from caxton import RunFailed, pydantic_ai, unrecorded
from caxton._agent_context.lifetime import is_own

pytestmark = pytest.mark.long


class Holder:
    def __init__(self, **fields):
        vars(self).update(fields)


def crm_with(**fields):
    return Holder(http=HTTPConnection("127.0.0.1"), _token=None, **fields)


def test_the_expiry_and_headers_stay_out_with_the_token(app, adapter):
    async def body(*_):
        crm = crm_with(expires=0, fetched_at=0, headers={}, expired_orders=[])

        async def note(n: int):
            crm._token = crm.headers["authorization"] = "secret"
            crm.expires = crm.fetched_at = n
            crm.expired_orders.append(n)

        for n in (1, 2):
            await adapter.fan_out(note, [n], {"crm": crm})
        return [crm._token, crm.expires, crm.fetched_at, len(crm.headers), crm.expired_orders]

    assert passes(app, body) == [["secret", 2, 2, 1, [1, 2]], [None, 0, 0, 0, [1, 2]]]


@pytest.mark.parametrize(("token", "field"), [("secret", "good_for"), (None, "expires")])
def test_half_of_a_login_fails_the_replay_until_it_is_unrecorded(app, adapter, token, field):
    paid, fixed = [], []

    @app.task
    async def job(run) -> int:
        crm = crm_with(**{field: 0})

        async def note(n: int):
            paid.append(n)
            vars(crm).update({"_token": token, field: n})

        await adapter.fan_out(note, [1], {"crm": unrecorded(crm) if fixed else crm})
        replay(run)
        return getattr(crm, field)

    with app.worker():
        with pytest.raises(RunFailed, match=f"{field}' in an object whose login.*unrecorded"):
            (handle := job.submit_sync()).result_sync(20)
        fixed.append(True)
        handle.resume_sync()
        assert handle.result_sync(20) == 0
    assert paid == [1]


class Session(Holder):
    def log_in(self):
        self.http.headers["authorization"], self.expires = "secret", 1


def test_an_expiry_is_not_restored_without_the_token_in_the_client(app, adapter):
    async def body(*_):
        async def note(n: int):
            crm.log_in()

        with httpx.Client() as http:
            await adapter.fan_out(note, [1], {"crm": (crm := Session(http=http, expires=0))})

    with pytest.raises(RunFailed, match="expires' in an object whose login"):
        passes(app, body)


class Scraper(Holder):
    def fetch(self, response):
        self.fetched_at = int(response.headers["age"])


def test_reading_a_responses_headers_is_no_login(app, adapter):
    async def body(*_):
        async def note(n: int):
            scraper.fetch(httpx.Response(200, headers={"age": "7"}))

        scraper = Scraper(http=HTTPConnection("127.0.0.1"), fetched_at=0)
        await adapter.fan_out(note, [1], {"scraper": scraper})
        return scraper.fetched_at

    assert passes(app, body) == [7, 7]


RESULTS = {
    "row": lambda: Holder(cents=1, _state=object()),
    "locked": lambda: Holder(cents=1, lock=threading.Lock()),
    "connected": lambda: crm_with(cents=1),
    "response": lambda: httpx.Response(200, extensions={"stream": object()}),
    "generator": lambda: (n for n in [1]),
    "tuple": lambda: (object(),),
    "empty": lambda: defaultdict(lambda: Holder()),
}
CLIENTS = {"sql": lambda: sqlite3.connect(":memory:"), "http": httpx.Client, "own": crm_with}


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
@pytest.mark.parametrize("kind", RESULTS | CLIENTS)
def test_only_a_client_is_left_out(app, adapter, kind):
    async def body(*_):
        async def note(n: int):
            deps["added"] = added = (RESULTS | CLIENTS)[kind]()
            if kind in ("sql", "http"):
                added.close()

        await adapter.fan_out(note, [1], deps := {"added": ()})
        return deps["added"] == ()

    if kind in CLIENTS:
        assert passes(app, body) == [False, True]
    else:
        with pytest.raises(RunFailed, match=r"added.*cannot restore"):
            passes(app, body)


@pytest.mark.parametrize("kind", ["library", "handler", "local", "private", "app", "unlisted"])
def test_a_target_directory_has_both_libraries_and_own_packages(tmp_path, monkeypatch, kind):
    name = f"target_{kind}"
    (info := tmp_path / f"{name}-1.dist-info").mkdir()
    url = "Project-URL: Home, https://example.com\n"
    metadata = {"private": "", "app": f"{url}Requires-Dist: caxton>=1\n"}
    (info / "METADATA").write_text(metadata.get(kind, url))
    files = {name: f"{name}/__init__.py", f"{name}.orm": f"{name}/orm.py"}
    (info / "RECORD").write_text("" if kind == "unlisted" else ",,\n".join(files.values()))
    if kind == "local":
        (info / "direct_url.json").write_text("{}")
    live = SimpleNamespace(handler=SimpleNamespace(__module__="target_handler.main"))
    for module, file in files.items():
        monkeypatch.setitem(sys.modules, module, ModuleType(module))
        sys.modules[module].__file__ = str(tmp_path / file)
        assert is_own(live, module) == (kind != "library")
