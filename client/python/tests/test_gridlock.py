"""Replays can deadlock when each holds some permits of a shared limiter."""

import asyncio
from types import SimpleNamespace

import pytest

from caxton import RetryAfter, Run
from caxton._engine import gridlock, order, scheduler


@pytest.mark.long
async def test_replays_take_turns_at_a_limiter(app, monkeypatch):
    fresh = gridlock.Gridlock()
    for module in (order, scheduler):
        monkeypatch.setattr(module, "gridlock", fresh)
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 1000)
    slots, holders, all_taken = asyncio.Semaphore(4), [], asyncio.Event()

    @app.task
    async def pair(run: Run):
        ended, first = [], asyncio.Event()

        async def one(n):
            if run.attempt > 1 and n:
                await all_taken.wait()
            async with slots if run.attempt > 1 else asyncio.Lock():
                holders.append(run.attempt)
                if holders.count(2) == 4:
                    all_taken.set()
                await run.step(f"call-{n}", bool if n else first.wait)
            ended.append(n)
            first.set()

        await asyncio.gather(one(0), one(1))
        if run.attempt == 1:
            raise RetryAfter(0)
        return ended

    async with app.worker():
        assert await asyncio.gather(*(pair.call() for _ in range(20))) == [[1, 0]] * 20


@pytest.mark.parametrize(("begun", "yields"), [("call-0", 1), ("other", 0)])
def test_replays_stop_yielding_if_no_permit_is_the_cause(monkeypatch, begun, yields):
    monkeypatch.setattr(gridlock, "time", SimpleNamespace(monotonic=lambda: now))
    waits, returns, yielded = gridlock.Gridlock(), [0, 0], []
    for tick in range(200):
        now = tick / 4
        for replay, at in enumerate(returns):
            if at <= now and (delay := waits.delay(replay, "call-1", {begun})):
                returns[replay] = now + delay
                yielded.append(replay)
    assert yielded == [1] * yields
