"""Code that has failed does not wait forever for a step that waits for it."""

import asyncio
import threading

import pytest

from caxton import FinalFailure, Run, RunFailed, SyncRun
from caxton._engine import stuck_steps


@pytest.fixture(autouse=True)
def patience(monkeypatch):
    monkeypatch.setattr(stuck_steps, "PATIENCE_SECONDS", 0.5)


async def fail_beside(run, body, **options):
    async def produce():
        await run.step("produce", int)
        raise FinalFailure("the producer broke")

    await asyncio.gather(run.step("consume", body, **options), produce())


async def assert_fails(app, function):
    async with app.worker():
        with pytest.raises(RunFailed, match="the producer broke"):
            await (await function.submit()).result(timeout=30)


@pytest.mark.parametrize("place", ["handler", "step", "effect", "nested consumer"])
async def test_a_failure_is_reported_although_a_consumer_waits(app, caplog, place):
    @app.task
    async def pipeline(run: Run):
        consume = asyncio.Event().wait
        if place == "handler":
            await fail_beside(run, consume)
        elif place == "nested consumer":
            await fail_beside(run, lambda: run.step("inner", consume))
        else:
            await getattr(run, place)("outer", lambda *_: fail_beside(run, consume))

    await assert_fails(app, pipeline)
    assert "stops waiting for step" in caplog.text


async def test_a_blocking_handler_leaves_its_started_step(app):
    released = threading.Event()

    @app.task
    def pipeline(run: SyncRun):
        run.start_step("consume", released.wait)
        run.step("produce", int)
        raise FinalFailure("the producer broke")

    try:
        await assert_fails(app, pipeline)
    finally:
        released.set()


@pytest.mark.parametrize("slow", ["timeout", "effect", "short steps"])
async def test_a_slow_step_that_is_not_stuck_finishes(app, slow):
    finished = []

    @app.task
    async def pipeline(run: Run):
        async def work():
            if slow == "timeout":
                await asyncio.sleep(1.5)
            elif slow == "effect":
                await run.effect("pay", lambda _: asyncio.sleep(1.5))
            else:
                for number in range(30):
                    await run.step(f"part-{number}", asyncio.sleep, 0.05)
            finished.append(slow)

        await fail_beside(run, work, timeout=60 if slow == "timeout" else None)

    await assert_fails(app, pipeline)
    assert finished == [slow]


async def test_a_step_keeps_its_timeout_if_the_handler_fails_before_it_begins(app):
    finished = []

    @app.task
    async def pipeline(run: Run):
        async def work():
            finished.append(await asyncio.sleep(1.5))

        await run.start_step("slow", work, timeout=60)
        raise FinalFailure("the producer broke")

    await assert_fails(app, pipeline)
    assert finished
