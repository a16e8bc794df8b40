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
@pytest.mark.parametrize("is_sibling", [False, True])
async def test_a_deadline_is_held_while_another_step_makes_the_same_call(app, is_sibling):
    paid, tries, limiter = [], [], asyncio.Semaphore()
    has_paid, is_taken = asyncio.Event(), asyncio.Event()

    async def occupy(run):
        await has_paid.wait()
        async with limiter:
            is_taken.set()
            await run.effect("primary", lambda _: asyncio.sleep(11))

    @app.task
    async def other(run: Run):
        await run.step("tool-bob", lambda: occupy(run))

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
            except TimeoutError:
                await run.effect("fallback", lambda _: paid.append("fallback"))
            if len(tries) == 1:
                has_paid.set()
                raise ConnectionError

        siblings = [run.step("tool-bob", lambda: occupy(run))] if is_sibling else []
        await asyncio.gather(run.step("tool-ann", tool, backoff=0, timeout=5), *siblings)

    async with app.worker():
        await asyncio.gather(buy.call(), *([] if is_sibling else [other.call()]))
    assert paid == ["primary"] and len(tries) == 2


@pytest.mark.long
@pytest.mark.parametrize("where", ["around", "inside", "durable"])
async def test_a_hold_does_not_use_up_a_later_deadline(app, where):
    tries, done = [], asyncio.Event()

    @app.task
    async def other(run: Run):
        await run.effect("pay", lambda _: done.wait())

    @app.task(attempts=1)
    async def buy(run: Run):
        async def tool():
            tries.append(None)
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(asyncio.sleep(0 if len(tries) == 1 else 3600), 2)
            await asyncio.wait_for(run.effect("pay", lambda _: 1), 2)
            if len(tries) == 1:
                raise ConnectionError

        if where == "around":
            await asyncio.wait_for(run.step("tool", tool, backoff=0), 25)
        elif where == "inside":
            await run.step("tool", lambda: asyncio.wait_for(tool(), 25), backoff=0, tries=2)
        else:
            step = await run.start_step("tool", tool, backoff=0)
            assert await run.any("first", step, await run.start_sleep("limit", 25)) is step

    async with app.worker():
        await other.submit()
        try:
            await buy.call()
        finally:
            done.set()
    assert len(tries) == 2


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
