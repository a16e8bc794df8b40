"""Records runs on a real server, and replays them against the same and changed code."""

import asyncio
import os
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest
from google.protobuf import json_format
from replays import Gate
from test_quickstart import code_blocks
from waiting import until, until_suspended

from caxton import App, EffectFailed, EffectUnknown, Run, SyncRun
from caxton._protocol import pb
from caxton._runtime import run_sync
from caxton.testing import check_replay, check_replay_async

calls = []


def work(*_):
    calls.append(1)
    return "done"


def decline(_):
    raise ValueError(work())


def new(handler):
    return App().task(name="job")(handler)


@pytest.fixture
def record(app, caxton_server, tmp_path):
    """Exports a run once it has ended or waits. No replay may make a call afterwards."""

    def record(handler, input=None, waits=False, then=id):
        job = (served := App(app.client)).task(name="job", attempts=1)(handler)
        with served.worker(grace=0):
            handle = job.submit_sync(input)
            until_suspended(caxton_server, handle) if waits else until(handle.done_sync)
        then(handle)
        history = run_sync(
            app.client._transport.call("GetRun", pb.GetRunRequest(task_id=handle.id))
        )
        (path := tmp_path / "run.json").write_text(json_format.MessageToJson(history))
        calls.clear()
        return path

    yield record
    assert not calls


OPERATIONS = {
    "load": lambda run: run.step("load", work),
    "card": lambda run: run.effect("card", decline),
    "bank": lambda run: run.effect("bank", work),
    "wire": lambda run: run.effect("wire", work),
    "log": lambda run: run.step("log", work),
    "nap": lambda run: run.sleep("nap", 0.001),
    "uuid": lambda run: run.uuid("uuid"),
    "wait": lambda run: run.signal("wait"),
    "marker": lambda run: run.version("marker", 1),
    "card-twice": lambda run: run.effect("card", decline, tries=2),
    "load-effect": lambda run: run.effect("load", work),
    "load-int": lambda run: run.step("load", work, returns=int),
    "bug": lambda run: 1 / 0,
    "allow-1": lambda run: run.approve("ok", "Pay?", permits=1),
    "allow-2": lambda run: run.approve("ok", "Pay?", permits=2),
}
CHANGES = {
    "load card wire": "ADDED 'wire'.*replaces 'bank'",
    "load log card bank": "ADDED 'log'",
    "load card bank wire": "ADDED 'wire'",
    "load nap card bank": "ADDED 'nap'",
    "uuid load card bank": "ADDED 'uuid'",
    "card bank": "REMOVED 'load'",
    "load card": "REMOVED 'bank'",
    "load card-twice bank": "RETRIED 'card'",
    "load-effect card bank": "CHANGED_KIND: key 'load'",
    "load-int card bank": "UNDECODABLE: the result of 'load'",
    "load bug card bank": "FAILED.*ZeroDivisionError",
}


def program(names, blocking=False):
    async def in_task(run: Run):
        for name in names.split():
            run.say(name)
            with suppress(EffectFailed):
                await OPERATIONS[name](run)

    def in_thread(run: SyncRun):
        for name in names.split():
            with suppress(EffectFailed):
                OPERATIONS[name](run)

    return in_thread if blocking else in_task


@pytest.mark.parametrize("blocking", [False, pytest.param(True, marks=pytest.mark.long)])
@pytest.mark.parametrize("end", ["", pytest.param(" wait", marks=pytest.mark.long)])
def test_only_unsafe_changes_are_reported(record, blocking, end):
    path = record(program("load card bank" + end, blocking), waits=bool(end))
    for names in ("load card bank", "card load bank", "load marker card bank"):
        check_replay(new(program(names + (end and " wait wire"), blocking)), path)
    for names, report in CHANGES.items():
        with pytest.raises(AssertionError, match=report):
            check_replay(new(program(names + end, blocking)), path)


def test_a_changed_approval_is_reported(record):
    path = record(program("allow-1"), waits=True)
    check_replay(new(program("allow-1")), path)
    with pytest.raises(AssertionError, match="CHANGED_APPROVAL 'ok'"):
        check_replay(new(program("allow-2")), path)


def test_branches_see_their_recorded_order(record):
    def handler(marked=False, key="greet", arrange=list):
        async def job(run: Run, names: list[str]):
            gate, order = Gate(), []

            async def branch(name):
                if marked and await run.version(f"gift-{name}", 1):
                    await run.effect(f"send-{name}", work)
                order.append(await run.step(name, gate.find, name))
                gate.open.set()
                await run.effect(f"{key}-{name}", work)

            await asyncio.gather(*map(branch, names))
            return arrange(order)

        return job

    path = record(handler(), ["ann", "bob"])
    asyncio.run(check_replay_async(new(handler()), path))
    check_replay(new(handler(marked=True)), path)
    with pytest.raises(AssertionError, match="ADDED 'hail-bob'"):
        check_replay(new(handler(key="hail")), path)
    with pytest.raises(AssertionError, match=r'DIFFERENT_RESULT: the run returned \["bob"'):
        check_replay(new(handler(arrange=sorted)), path)
    with pytest.raises(AssertionError, match="REMOVED 'ann'"):
        check_replay(new(handler()), path, input=["bob"])


@pytest.mark.long
def test_threads_are_replayed(record):
    def handler(keys):
        def job(run: SyncRun):
            with ThreadPoolExecutor(3) as pool:
                return list(pool.map(lambda key: run.effect(key, work), keys))

        return job

    path = record(handler("abcde"))
    check_replay(new(handler("abcde")), path)
    with pytest.raises(AssertionError, match="ADDED 'f'"):
        check_replay(new(handler("abcdef")), path)


@pytest.mark.parametrize("waits", [False, True])
def test_losers_timeouts_and_nested_calls_are_no_difference(record, waits):
    async def job(run: Run):
        await run.step("outer", lambda: run.effect("inner", work))
        slow = await run.start_step("slow", asyncio.Event().wait)
        await run.any("race", slow, await run.start_step("fast", work))
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(run.step("late", asyncio.Event().wait), 0.05)
        await (await run.start("child", App().remote("absent"))).cancel()
        if waits:
            await asyncio.wait_for(run.signal("go"), 3600)

    check_replay(new(job), record(job, waits=waits))


def test_an_unknown_outcome_is_not_looked_up(record):
    def lose(_):
        raise EffectUnknown(work())

    async def job(run: Run):
        await run.effect("pay", lose, look_up=calls.append)

    check_replay(new(job), record(job))


def test_failed_cancelled_and_continued_runs_match(record):
    async def count(run: Run, n: int):
        await run.step(f"turn-{n}", work)
        return run.continue_as_new(n - 1) if n else n

    async def waiting(run: Run):
        try:
            await program("load wait")(run)
        except Exception as error:
            raise ValueError("no webhook") from error

    failing = program("load bug")
    check_replay(new(failing), record(failing))
    check_replay(new(waiting), record(waiting, waits=True, then=lambda run: run.cancel_sync()))
    check_replay(new(count), record(count, 2))


def test_bad_input_is_explained(record):
    path, gate = record(program("load")), threading.Event()
    with pytest.raises(TimeoutError, match="blocks outside steps"):
        check_replay(new(lambda run: gate.wait()), path, timeout=0.05)
    gate.set()
    with pytest.raises(AssertionError, match="a replay has no cluster"):
        check_replay(new(lambda run: run.client.documents.get_sync("a")), path)
    with pytest.raises(ValueError, match="a run of 'job', not of 'in_task'"):
        check_replay(App().task(program("load")), path)
    for function in (program("load"), App().remote("job")):
        with pytest.raises(TypeError, match="cannot be replayed"):
            check_replay(function, path)
    for text in ("", "1", "{}", path.read_text().replace('"key"', '"truncated": true, "key"')):
        path.write_text(text)
        with pytest.raises(ValueError, match="caxton run export"):
            check_replay(new(program("load")), path)


def test_the_guide_replays_an_export_of_the_cli(caxton_server, tmp_path, monkeypatch):
    guide, blocks = {}, code_blocks("docs/how-to/deploy-new-code.md")
    exec(blocks[0], guide)
    with caxton_server.serve(guide["app"]):
        until_suspended(caxton_server, guide["trial"].submit_sync("team", id="trial-A7"))
    monkeypatch.chdir(tmp_path)
    command = [os.environ["CAXTON_COMMAND"], "run", "export", "trial-A7"]
    (tmp_path / "trial-A7.json").write_bytes(subprocess.check_output(command))
    exec(blocks[1], guide)
