"""A run that waits in every turn stays in its worker."""

import asyncio

import pytest
from waiting import until

from caxton import Run


def looping(app, passes):
    @app.task
    async def tool(run: Run):
        pass

    @app.task
    async def agent(run: Run):
        passes.append(run.id)
        for turn in range(8):
            await run.step(f"think{turn}", lambda: "x" * 2000)
            await run.call(f"tool{turn}", tool)

    return agent


@pytest.mark.parametrize(("runs", "slots"), [(1, 64), (6, 1)])
async def test_runs_continue_without_a_replay(app, runs, slots):
    agent = looping(app, passes := [])
    async with app.worker(concurrency=slots):
        for handle in [await agent.submit() for _ in range(runs)]:
            await handle.result(60)
    assert runs <= len(passes) < 2 * runs


async def test_a_history_above_the_limit_is_evicted(app):
    agent = looping(app, passes := [])
    async with app.worker(cached_bytes=10_000):
        await (await agent.submit()).result(60)
    assert len(passes) == 6


async def test_a_full_worker_says_so(app, caxton_server, caplog):
    release = asyncio.Event()

    @app.task
    async def slow(run: Run):
        await run.step("call", release.wait)

    async with app.worker(concurrency=1):
        _, waiting = await slow.submit(), await slow.submit()
        await asyncio.to_thread(until, lambda: "concurrency limit of 1" in caplog.text)
        explained = caxton_server.http("tasks/explain", task_id=waiting.id)
        release.set()
    assert "is at its concurrency limit" in str(explained)


async def test_the_byte_limit_keeps_a_plain_timer(app):
    @app.task
    async def patient(run: Run):
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(run.signal("never"), 0.3)

    async with app.worker(cached_bytes=0):
        await (await patient.submit()).result(30)


async def test_loops_leave_slots_to_new_runs(app):
    started = []

    @app.task
    async def poll(run: Run):
        started.append(run.id)
        for turn in range(4000):
            await run.step(f"work{turn}", asyncio.sleep, 0.05)
            await run.sleep(f"pause{turn}", 0.001)
            if await run.step(f"look{turn}", lambda: len(set(started)) == 6):
                return

    async with app.worker(concurrency=1):
        for handle in [await poll.submit() for _ in range(6)]:
            await handle.result(60)
