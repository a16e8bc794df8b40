"""A tool's changes are made once, wherever its attempt ends."""

import asyncio

import pytest
from test_agent_restarts import adapter as adapter

from caxton import RetryAfter, RunFailed
from caxton._engine import pauses, unwinding


@pytest.mark.long
def test_a_tool_that_starts_after_its_attempt_has_ended_keeps_its_changes(
    app, adapter, monkeypatch
):
    unwound, until_accepted, calls = asyncio.Event(), pauses.until_accepted, []

    async def end_during_the_intent(live, operation, *args):
        intent = await until_accepted(live, operation, *args)
        if "note" in operation.key and not unwound.is_set():
            live.fail(RetryAfter(0, charged=False), live.root)
            await unwound.wait()
        return intent

    monkeypatch.setattr(unwinding, "_BRANCH_SECONDS", 0)
    monkeypatch.setattr(pauses, "until_accepted", end_during_the_intent)

    @app.task
    async def job(run):
        captured, context = [], {"notes": []}

        async def note(n: int):
            for each in (calls, captured, context["notes"]):
                each.append(n)

        try:
            agent = asyncio.create_task(adapter.fan_out(note, [1], context))
            await (agent if unwound.is_set() else run.signal("never"))
        finally:
            agent.cancel()
            await asyncio.wait([agent])
            unwound.set()
        return captured, context["notes"]

    with app.worker():
        assert (job.submit_sync().result_sync(30), calls) == ([[1], [1]], [1])


@pytest.mark.parametrize("beside", [None, "waiting", "late"])
def test_a_tool_does_not_record_what_the_unwinding_handler_changes(app, adapter, beside):
    @app.task
    async def job(run):
        context = {"notes": [], "turns": 0}

        async def note(n: int):
            if n == 2:
                run._live.fail(RetryAfter(0, charged=False), run._live.root)
            await asyncio.sleep(0.05 * n)
            context["notes"].append(n)

        async def late():
            while not (run._live.ended.done or len(context["notes"]) == 2):
                await asyncio.sleep(0.005)
            await run.step("late", int)

        try:
            others = [late() if beside == "late" else run.sleep("nap", 2)] if beside else []
            await asyncio.gather(adapter.fan_out(note, [1, 2], context), *others)
        finally:
            context["turns"] += 1
        return sorted(context["notes"]), context["turns"]

    with app.worker():
        assert job.submit_sync().result_sync(30) == [[1, 2], 1]


def test_a_branch_releases_the_lock_that_another_tool_needs(app, adapter, monkeypatch):
    monkeypatch.setattr(unwinding, "_BRANCH_SECONDS", 0.2)
    lock, needed = asyncio.Lock(), asyncio.Event()

    @app.task
    async def job(run):
        async def end(n: int):
            await needed.wait()
            run._live.fail(RetryAfter(0, charged=False), run._live.root)

        async def need(n: int):
            needed.set()
            async with lock:
                pass

        async def locked():
            async with lock:
                await adapter.fan_out(end, [1], {"notes": []})

        await asyncio.gather(locked(), adapter.fan_out(need, [1], {"notes": []}))
        return "done"

    with app.worker():
        assert job.submit_sync().result_sync(20) == "done"


def test_a_waiting_tool_of_a_sub_agent_does_not_keep_its_attempt_from_ending(app, adapter):
    @app.task
    async def job(run):
        context = {"notes": []}

        async def inner(n: int):
            if n == 1:
                await run.signal("never")
            await run.effect("large", lambda call: "x" * 2_000_000)

        async def outer(n: int):
            await adapter.fan_out(inner, [1, 2], context)

        await adapter.fan_out(outer, [0], context)

    with app.worker(), pytest.raises(RunFailed, match="unusable"):
        job.submit_sync().result_sync(20)


@pytest.mark.long
@pytest.mark.parametrize("held", [False, True])
def test_parallel_tools_that_append_pass_the_check(app, adapter, caxton_server, held):
    @app.task
    async def job(run):
        return await (run.effect("held", chat, hold_for="ops") if held else chat(None))

    async def chat(call):
        notes = []

        async def note(n: int):
            await asyncio.sleep(n * 0.01)
            if n == 1:
                await adapter.fan_out(note, [3, 4])
            notes.append(n)

        await adapter.fan_out(note, range(3))
        return notes

    caxton_server.check(job, invariant=lambda notes: sorted(notes) == [0, 1, 2, 3, 4])
