"""A replay fails if it lacks a tool's change to the handler's data, and only then."""

import asyncio
import threading
from functools import cache, partial

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai_passes import passes
from replays import replay
from test_agent_restarts import adapter as adapter
from test_pydantic_ai import durable, scripted

from caxton import RunFailed, pydantic_ai, unrecorded

pytestmark = pytest.mark.long


class Desk:
    def __init__(self):
        self.lock, self.filed = threading.Lock(), []

    def file(self, n: int):
        self.filed.append(n)


@cache
def shared_desk():
    return Desk()


def counter():
    total = 0

    def add(n):
        nonlocal total
        total += n

    return add


def consumed():
    async def consume():
        while await jobs.get():
            jobs.task_done()

    jobs = asyncio.Queue()
    jobs.consumer = asyncio.create_task(consume())
    return jobs.put_nowait


WRITERS = {
    "number": (counter, "total"),
    "method": (lambda: Desk().file, "self.filed"),
    "partial": (lambda: partial(lambda n, into: into.add(n), into=set()), "into"),
    "queue": (lambda: asyncio.Queue().put_nowait, "self"),
    "consumed": (consumed, "self"),
}


@pytest.mark.parametrize("kind", WRITERS)
def test_a_lost_change_fails_the_replay_and_a_resume_repeats_nothing(app, adapter, kind):
    (create, variable), paid, fixed = WRITERS[kind], [], []

    @app.task
    async def job(run) -> None:
        write = unrecorded(create()) if fixed else create()

        async def note(n: int):
            paid.append(n)
            write(n)
            await asyncio.sleep(0.01)

        await adapter.fan_out(note, [1, 2])
        replay(run)

    with app.worker():
        with pytest.raises(RunFailed, match=f"note.* changed '{variable}'.*unrecorded"):
            (handle := job.submit_sync()).result_sync(20)
        fixed.append(True)
        handle.resume_sync()
        handle.result_sync(20)
    assert sorted(paid) == [1, 2]


def test_lasting_data_lazy_clients_and_the_handlers_own_changes_pass(app, adapter):
    ledgers = {"paid": []}

    async def body(run, is_replay):
        paid, desk, client, kept, progress = ledgers["paid"], shared_desk(), None, [], []

        async def note(n: int):
            nonlocal client
            client = client or Desk()
            for write in (paid.append, desk.file, client.file, kept.append):
                write(n)
            while not progress:
                await asyncio.sleep(0.01)

        async def started():
            while not paid:
                await asyncio.sleep(0.01)

        async def report():
            await run.step("started", started)
            progress.append(is_replay)

        await asyncio.gather(adapter.fan_out(note, [1, 2], {"kept": kept}), report())
        paid.append(0)
        desk.file(0)
        return sorted(kept)

    assert passes(app, body) == [[1, 2]] * 2
    assert sorted(ledgers["paid"]) == [0, 0, 1, 2]


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
@pytest.mark.parametrize(
    "change",
    [
        lambda deps: deps["add"](1),
        lambda deps: deps["desk"].file(1),
        lambda deps: deps.update(result={"text": "paid", "lock": threading.Lock()}),
    ],
)
def test_a_change_to_deps_that_cannot_be_recorded_fails_the_replay(app, adapter, change):
    async def body(*_):
        def note(n: int):
            change(deps)

        await adapter.fan_out(note, [1], deps := {"add": counter(), "desk": Desk()})

    with pytest.raises(RunFailed, match="cannot restore"):
        passes(app, body)


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
def test_the_tools_of_a_sub_agent_are_checked(app, adapter):
    async def body(*_):
        clerk = durable(scripted([], ("file", {"n": 1})), Desk().file)

        async def delegate(n: int):
            await clerk.run("go")

        await adapter.fan_out(delegate, [1])

    with pytest.raises(RunFailed, match=r"delegate.* changed 'self\.filed'"):
        passes(app, body)


def test_unrecorded_needs_an_object():
    with pytest.raises(TypeError, match="holds this value"):
        unrecorded(0)
