"""A loop that polls with plain timers has the same length in a replay."""

import asyncio
import threading

import pytest
from replays import replay
from waiting import until, until_async

from caxton import RetryAfter, Run


@pytest.mark.parametrize("deadline", [False, True])
async def test_a_long_polling_loop_has_the_same_length_in_a_replay(app, deadline):
    counts, enough = [], asyncio.Event()

    @app.task
    async def poll(run: Run):
        slow, count = asyncio.create_task(run.step("slow", enough.wait)), 0
        while not slow.done():
            await (asyncio.wait([slow], timeout=0.02) if deadline else asyncio.sleep(0.02))
            if (count := count + 1) == 30:
                enough.set()
        await run.step("next", int)
        counts.append(count)
        replay(run)

    async with app.worker():
        await poll.call()
    assert counts[0] == counts[1] >= 30


@pytest.mark.parametrize("blocking", [False, True])
@pytest.mark.parametrize("depth", [1, 2])
async def test_a_polling_loop_gives_up_again_if_its_step_has_paid(app, depth, blocking):
    paid, passes, has_paid = [], [], threading.Event()

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(run.attempt)
        quote = asyncio.create_task(run.signal("quote"))
        for _ in range(30):
            if quote.done():
                break
            await asyncio.sleep(0.01)
        offer = "quoted" if quote.done() else "fallback"

        def pay():
            run.sync.effect(f"pay-{offer}", lambda _: paid.append(offer))

        def tool():
            run.sync.step("inner", pay) if depth == 2 else pay()
            interrupt()

        async def async_tool():
            if depth == 2:
                await run.step("inner", pay)
            else:
                await run.effect(f"pay-{offer}", lambda _: paid.append(offer))
            interrupt()

        def interrupt():
            if len(passes) == 1:
                has_paid.set()
                raise RetryAfter(1)

        await run.step("tool", tool if blocking else async_tool)
        return offer

    handle = await buy.submit()
    async with app.worker():
        await until_async(has_paid.is_set)
        await handle.signal("quote", 1)
        assert await handle.result() == "fallback"
    assert paid == ["fallback"]
    assert len(passes) == 2


async def test_a_polling_loop_is_recorded_again_after_a_heartbeat_was_removed(app):
    paid, passes, halfway = [], [], asyncio.Event()

    @app.task(backoff=0)
    async def buy(run: Run):
        async def beat():
            while len(passes) == 1:
                await asyncio.sleep(0.02)

        async def poll():
            for count in range(80):
                if quote.done():
                    return "quoted"
                if count == 50:
                    halfway.set()
                await asyncio.sleep(0.02)
            return "fallback"

        passes.append(run.attempt)
        quote = asyncio.create_task(run.signal("quote"))
        polling, _ = asyncio.create_task(poll()), asyncio.create_task(beat())
        await run.step("slow", halfway.wait)
        replay(run)
        offer = await polling

        async def tool():
            await run.effect("pay", lambda _: paid.append(offer))

        await run.step(f"tool-{offer}", tool)
        if len(passes) == 2:
            raise RetryAfter(1)

    handle = await buy.submit()
    async with app.worker():
        await until_async(lambda: paid)
        await handle.signal("quote", 1)
        await handle.result()
    assert paid == ["fallback"]


async def test_a_polling_loop_survives_a_replay_that_was_held_up(app, monkeypatch):
    # As in a long run, no timer gets an entry of its own.
    monkeypatch.setattr("caxton._engine.detours._RECORDED_MAX", 0)
    paid, passes, waiting = [], [], asyncio.Event()
    permit = asyncio.Semaphore(1)

    @app.task(backoff=0)
    async def buy(run: Run):
        async def poll():
            for _ in range(80):
                if quote.done():
                    return "quoted"
                await asyncio.sleep(0.02)
            return "fallback"

        async def other():
            await run.step("warm", asyncio.sleep, 0.6)
            if len(passes) == 2:
                waiting.set()
            async with permit:
                await run.step("next", int)

        async def tool():
            await run.effect("pay", lambda _: paid.append(offer))
            if len(passes) == 1:
                await permit.acquire()
                raise RetryAfter(0)
            if len(passes) == 2:
                await handle.signal("quote", 1)
                raise RetryAfter(0)

        passes.append(run.attempt)
        quote = asyncio.create_task(run.signal("quote"))
        offer, _ = await asyncio.gather(poll(), other())
        await run.step(f"tool-{offer}", tool)

    handle = await buy.submit()
    async with app.worker():
        await waiting.wait()
        await asyncio.sleep(0.25)
        permit.release()
        await handle.result()
    assert paid == ["fallback"]


async def test_the_record_of_a_polling_loop_does_not_wait_for_a_blocked_loop(app):
    blocked, paid = threading.Event(), threading.Event()

    @app.task
    async def buy(run: Run):
        def tool():
            blocked.wait()
            run.sync.effect("pay", lambda _: paid.set())

        quote = asyncio.create_task(run.signal("quote"))
        for _ in range(30):
            await asyncio.sleep(0.01)
        step = asyncio.create_task(run.step("tool", tool))
        await asyncio.sleep(0.1)
        blocked.set()
        until(paid.is_set, "the payment", timeout=20)
        quote.cancel()
        await step

    async with app.worker():
        await buy.options(attempts=1).call()


async def test_a_polling_loop_that_starts_steps_has_the_same_length_in_a_replay(app):
    counts, enough = [], asyncio.Event()

    @app.task
    async def poll(run: Run):
        async def tool():
            await run.step("inner", int)
            await enough.wait()

        steps, count = [asyncio.create_task(run.step("slow", enough.wait))], 0
        while not any(each.done() for each in steps):
            await asyncio.sleep(0.02)
            if 20 < (count := count + 1) < 33:
                steps.append(asyncio.create_task(run.step(f"tool-{count}", tool)))
            elif count == 40:
                enough.set()
        await asyncio.gather(*steps)
        counts.append(count)
        replay(run)

    async with app.worker():
        await poll.call()
    assert counts[0] == counts[1] >= 40
