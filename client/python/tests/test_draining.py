"""A stopping worker gives its grace period to the calls of suspended runs."""

import asyncio
import math
import threading

from caxton import Run
from caxton._engine.exchange import Exchange
from caxton._worker.attempt import Attempt
from caxton._worker.intake import Intake


async def test_a_suspension_in_flight_is_recalled(app, monkeypatch):
    suspended, polls, calls = threading.Event(), threading.Semaphore(0), []
    answer, loop = asyncio.Event(), asyncio.get_running_loop()
    send, recall, drain = Exchange.send, Attempt.recall, Intake.drain

    async def delayed_send(exchange, items):
        if result := await send(exchange, items):
            suspended.set()
            # The response arrives only once the stopping worker has waited for it.
            for _ in range(2):
                await asyncio.to_thread(polls.acquire, timeout=5)
        return result

    async def answer_and_drain(intake, grace):
        loop.call_soon_threadsafe(answer.set)
        await drain(intake, grace)

    monkeypatch.setattr(Intake, "drain", answer_and_drain)
    monkeypatch.setattr(Exchange, "send", delayed_send)
    monkeypatch.setattr(Attempt, "recall", lambda attempt: polls.release() or recall(attempt))

    @app.task
    async def agent(run: Run):
        async def tool():
            calls.append(run.attempt)
            approval = asyncio.ensure_future(run.signal("approval"))
            await answer.wait()
            approval.cancel()

        await run.step("tool", tool)

    async with app.worker():
        handle = await agent.submit()
        assert await asyncio.to_thread(suspended.wait, 30)
    async with app.worker():
        await handle.result(timeout=10)
    assert len(calls) == 1


async def test_a_racing_step_finishes_when_a_held_effect_releases_the_run(app):
    begun, calls, passes = threading.Event(), [], []

    @app.task
    async def agent(run: Run):
        passes.append(unwound := asyncio.Event())

        async def search():
            calls.append("search")
            begun.set()
            await unwound.wait()
            await asyncio.sleep(0.2)

        try:
            step = await run.start_step("search", search)
            while len(passes) == 1 and run._live._host.stops_at() == math.inf:
                await asyncio.sleep(0.01)
            effect = await run.start_effect("pay", lambda _: None, hold_for="ops")
            await run.any("first", step, effect)
        finally:
            unwound.set()
            await asyncio.sleep(0.05)
        await step.result()

    async with app.worker():
        handle = await agent.submit()
        assert await asyncio.to_thread(begun.wait, 30)
    async with app.worker():
        await handle.result(timeout=30)
    assert (len(passes), calls) == (2, ["search"])
