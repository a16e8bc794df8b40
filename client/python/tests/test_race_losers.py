"""A step that has lost a race is stopped, but what it has already done is recorded."""

import asyncio

import pytest

from caxton import Run


@pytest.mark.parametrize("cancel", [False, True])
async def test_an_effect_inside_a_losing_step_finishes(app, cancel):
    begun, decided = asyncio.Event(), asyncio.Event()

    async def pay(call):
        begun.set()
        await decided.wait()
        await asyncio.sleep(0.05)

    @app.task
    async def race(run: Run):
        loser = await run.start_step("loser", run.effect, "pay", pay, returns=None)
        await run.any("first", loser, await run.start_step("winner", begun.wait))
        decided.set()
        if cancel:
            await loser.cancel()

    async with app.worker():
        await (handle := await race.submit()).result(20)
    assert [each.state for each in await handle.history() if each.key == "loser/pay"] == ["done"]


async def test_a_loser_that_has_returned_is_recorded_although_the_handler_fails(app):
    calls, decided, returned = [], asyncio.Event(), asyncio.Event()

    @app.task(backoff=0)
    async def race(run: Run):
        async def search():
            calls.append("search")
            await decided.wait()
            await run.start_sleep("later", 3600)
            returned.set()

        loser = await run.start_step("loser", search)
        await run.any("first", loser, await run.start_sleep("limit", 0.05))
        decided.set()
        if run.attempt == 1:
            await returned.wait()
            raise ConnectionError
        await loser

    async with app.worker():
        await race.call()
    assert calls == ["search"]


async def test_a_loser_whose_try_returns_after_its_timeout_is_still_stopped(app):
    returned = asyncio.Event()

    async def search():
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            returned.set()

    @app.task
    async def race(run: Run):
        loser = await run.start_step("loser", search, timeout=0.3, backoff=3600)
        await run.any("first", loser, await run.start_step("winner", returned.wait))

    async with app.worker():
        await (await race.submit()).result(20)
