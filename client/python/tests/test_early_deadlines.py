"""A step sets a deadline before its first operation, and is then tried again."""

import asyncio
import contextlib
import gc
import weakref

import pytest

from caxton import Run


@pytest.mark.parametrize("beside", [False, True])
@pytest.mark.parametrize("first", ["primary", "fallback"])
async def test_a_steps_deadline_ends_alike_if_its_first_call_queues(app, first, beside):
    paid, tries = [], []

    @app.task
    async def buy(run: Run):
        async def pay(key):
            await run.effect(key, lambda _: paid.append(key))

        async def primary():
            if len(tries) > 1 or first == "fallback":
                await asyncio.sleep(3)
            await pay("primary")

        async def tool():
            tries.append(task := asyncio.create_task(primary()))
            with contextlib.suppress(asyncio.TimeoutError):
                await (asyncio.wait([task], timeout=2) if beside else asyncio.wait_for(task, 2))
            if task.cancel() or task.cancelled():
                await pay("fallback")
            if len(tries) == 1:
                raise ConnectionError

        await run.step("tool", tool, backoff=0)

    async with app.worker():
        await buy.call()
    assert paid == [first]


@pytest.mark.long
async def test_a_deadline_is_held_while_another_run_makes_the_same_call(app):
    paid, tries, limiter = [], [], asyncio.Semaphore()
    has_paid, is_taken = asyncio.Event(), asyncio.Event()

    @app.task
    async def other(run: Run):
        async with limiter:
            is_taken.set()
            await run.step("tool", lambda: run.effect("primary", lambda _: asyncio.sleep(11)))

    @app.task
    async def buy(run: Run):
        async def primary():
            async with limiter:
                await run.effect("primary", lambda _: paid.append("primary"))

        async def tool():
            tries.append(None)
            if len(tries) == 2:
                await is_taken.wait()
            try:
                await asyncio.wait_for(primary(), 2)
            except asyncio.TimeoutError:
                await run.effect("fallback", lambda _: paid.append("fallback"))
            if len(tries) == 1:
                has_paid.set()
                raise ConnectionError

        await run.step("tool", tool, backoff=0)

    async with app.worker():
        bought = await buy.submit()
        await has_paid.wait()
        await asyncio.gather(other.call(), bought.result(60))
    assert paid == ["primary"]


@pytest.mark.long
async def test_a_siblings_call_holds_it_too_as_well_as_the_deadline_around_it(app):
    paid, tries, limiter = [], [], asyncio.Semaphore()

    @app.task
    async def buy(run: Run):
        async def primary(pay):
            async with limiter:
                await run.effect("primary", pay)

        async def ann():
            tries.append(None)
            try:
                await asyncio.wait_for(primary(lambda _: paid.append("primary")), 2)
            except asyncio.TimeoutError:
                paid.append("fallback")
            if len(tries) == 1:
                raise ConnectionError

        async def bob():
            await primary(lambda _: asyncio.sleep(11))

        async def limited():
            try:
                await asyncio.wait_for(run.step("tool-ann", ann, backoff=1), 6)
            except asyncio.TimeoutError:
                paid.append("outer fallback")

        async def later():
            await run.step("wait", has_paid)
            await run.step("tool-bob", bob)

        await asyncio.gather(limited(), later())

    async def has_paid():
        while not paid:
            await asyncio.sleep(0.01)

    async with app.worker():
        await buy.call()
    assert paid == ["primary"] and len(tries) == 2


async def test_a_held_deadline_expires_at_last_and_spares_the_steps_timeouts(app):
    tries = []

    @app.task(attempts=1)
    async def buy(run: Run):
        async def tool():
            tries.append(None)
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(asyncio.sleep(0 if len(tries) == 1 else 3600), 2)
            await asyncio.wait_for(run.effect("pay", lambda _: 1), 2)
            if len(tries) == 1:
                raise ConnectionError

        await run.step(
            "outer", lambda: run.step("tool", tool, backoff=0, timeout=5, tries=2), timeout=5
        )

    async with app.worker():
        await (await buy.submit()).result(30)
    assert len(tries) == 2


@pytest.mark.skipif(not hasattr(asyncio, "timeout"), reason="needs Python 3.11")
async def test_the_deadlines_of_a_step_keep_no_results_alive(app):
    alive = weakref.WeakSet()

    async def fetch(answered):
        async with asyncio.timeout(30):
            await answered.wait()
        alive.add(body := asyncio.Event())
        return body

    async def crawl():
        earlier = asyncio.Event()
        for _ in range(1000):
            # Each deadline begins before the one before it ends.
            task = asyncio.create_task(fetch(answered := asyncio.Event()))
            await asyncio.sleep(0)
            earlier.set()
            earlier = answered
        earlier.set()
        await task
        gc.collect()
        return len(alive)

    @app.task
    async def count(run: Run):
        return await run.step("crawl", crawl)

    async with app.worker():
        assert await count.call() < 100
