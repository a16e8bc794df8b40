"""A limiter that holds up the winner of a race in a replay must not cause a second payment."""

import asyncio
import random
import threading
from concurrent import futures

import pytest

from caxton import RetryAfter, Run, RunFailed, SyncRun
from caxton._engine import divergence, order

# When the loser began and ended in the first pass, relative to the winner's payment.
LOSERS = ["overlapping", "later", "unfinished"]
REJECTED = "in place of the recorded '(pay-)?ann'"


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.2)
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 1)


@pytest.mark.parametrize("loser", LOSERS)
@pytest.mark.parametrize("slow_passes", [{2}, {2, 3}], ids=["once", "always"])
@pytest.mark.parametrize("nested", [False, True])
async def test_a_race_keeps_its_payee(app, loser, slow_passes, nested):
    paid, passes, settled = [], [], asyncio.Event()

    async def race(run):
        async def ask(name):
            if name == "ann" and len(passes) in slow_passes:
                await asyncio.Event().wait()
            if name == "bob" and loser == "later" and not settled.is_set():
                await settled.wait()
                await asyncio.sleep(0.01)
            await run.step(name, settled.wait if name == "bob" else lambda: True)
            return name

        tasks = [asyncio.create_task(ask(name)) for name in ("ann", "bob")]
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        winner = done.pop().result()
        if loser == "unfinished" and len(passes) == 1:
            tasks[1].cancel()
        if nested:
            await run.step("log", lambda: None)
        await run.effect(f"pay-{winner}", lambda _: paid.append(winner))
        settled.set()
        await asyncio.wait(tasks[1:])
        return winner

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(run.attempt)
        winner = await (asyncio.create_task(race(run)) if nested else race(run))
        if len(passes) == 1:
            raise RetryAfter(0)
        return winner

    async with app.worker():
        if 3 in slow_passes:
            with pytest.raises(RunFailed, match=REJECTED):
                await buy.call()
        else:
            assert await buy.call() == "ann"
    assert paid == ["ann"]


@pytest.mark.parametrize("how", ["child", "step", "branch"])
async def test_other_ways_to_pay_keep_their_payee(app, how):
    paid, passes, settled = [], [], asyncio.Event()

    async def pay(run: Run, name: str):
        await run.effect(f"pay-{name}", lambda _: paid.append(name))
        settled.set()

    child = app.task(pay)

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(found := [])

        async def ask(name):
            if name == "ann" and len(passes) == 2:
                await asyncio.Event().wait()
            await run.step(name, settled.wait if name == "bob" else lambda: True)
            found.append(name)
            if how == "branch" and found == [name]:
                await pay(run, name)

        tasks = [asyncio.create_task(ask(name)) for name in ("ann", "bob")]
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        done.pop().result()
        if how == "child":
            await run.call(f"buy-{found[0]}", child, found[0])
        elif how == "step":
            await run.step(f"buy-{found[0]}", pay, run, found[0])
        await asyncio.gather(*tasks)
        if len(passes) == 1:
            raise RetryAfter(0)

    async with app.worker():
        await buy.call()
    assert paid == ["ann"]


@pytest.mark.parametrize("loser", LOSERS[:2])
async def test_a_race_of_threads_keeps_its_payee(app, loser):
    paid, passes, settled = [], [], threading.Event()

    @app.task(backoff=0)
    def buy(run: SyncRun):
        passes.append(permit := threading.Event())

        def ask(name):
            if name == "ann" and len(passes) == 2:
                permit.wait()
            if name == "bob" and loser == "later":
                settled.wait()
            run.step(name, settled.wait if name == "bob" else lambda: True)
            return name

        with futures.ThreadPoolExecutor(2) as pool:
            try:
                jobs = [pool.submit(ask, name) for name in ("ann", "bob")]
                winner = next(futures.as_completed(jobs)).result()
                run.effect(f"pay-{winner}", lambda _: paid.append(winner))
            finally:
                settled.set()
                permit.set()
        if len(passes) == 1:
            raise RetryAfter(0)
        return winner

    async with app.worker():
        assert await buy.call() == "ann"
    assert paid == ["ann"]


@pytest.mark.parametrize(
    "seed", [*range(5), *(pytest.param(n, marks=pytest.mark.long) for n in range(5, 16))]
)
async def test_generated_races_pay_one_winner(app, seed):
    """Each pass finds other branches stuck, before or between their steps."""
    draw, paid, passes = random.Random(seed), [], []
    lengths = [draw.randint(1, 3) for _ in range(draw.randint(2, 4))]
    key = ["pay", "pay-{}"][seed % 2]
    cancels, logs = draw.random() < 0.5, draw.randrange(3)

    @app.task(backoff=0)
    async def buy(run: Run):
        free = draw.randrange(len(lengths))
        passes.append(stuck_at := [draw.randrange(length + 1) for length in lengths])

        async def ask(branch):
            for step in range(lengths[branch]):
                if branch != free and step == stuck_at[branch]:
                    await asyncio.Event().wait()
                await run.step(f"ask-{branch}-{step}", bool)
            return branch

        tasks = [asyncio.create_task(ask(branch)) for branch in range(len(lengths))]
        done, losers = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        winner = min(task.result() for task in done)
        for task in losers if cancels else ():
            task.cancel()
        for line in range(logs):
            await run.step(f"log-{line}", bool)
        await run.effect(key.format(winner), lambda _: paid.append(winner))
        if not cancels:
            await asyncio.wait([tasks[free]])
        if len(passes) < 4:
            raise RetryAfter(0)
        return winner

    async with app.worker():
        try:
            assert [await buy.call()] == paid
        except RunFailed as failure:
            assert "in place of the recorded" in str(failure)
    assert len(paid) == 1


async def test_a_branch_that_pays_by_itself_is_rejected(app):
    paid, passes, settled = [], [], asyncio.Event()

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(found := [])

        async def bid(number):
            if number == 1 and len(passes) > 1:
                await asyncio.Event().wait()
            await run.step(f"ask-{number}", settled.wait if number == 2 else bool)
            found.append(number)
            if found == [number]:
                await run.effect(f"pay-{number}", lambda _: paid.append(number))
                settled.set()
                assert paid == [1]

        await asyncio.gather(bid(1), bid(2))
        await run.step("report", bool)
        raise RetryAfter(0)

    async with app.worker():
        with pytest.raises(RunFailed, match="'pay-2' in place of the recorded 'pay-1'"):
            await buy.call()
    assert paid == [1]


async def test_another_branch_s_waits_do_not_hide_a_recorded_payment(app):
    paid, passes, settled = [], [], asyncio.Event()

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(run.attempt)

        async def ask(name):
            if name == "ann" and len(passes) == 2:
                await asyncio.Event().wait()
            await run.step(name, settled.wait if name == "bob" else bool)
            return name

        async def remind():
            await tasks[1]
            await run.sleep("first", 0)
            await run.sleep("second", 0)

        tasks = [asyncio.create_task(ask(name)) for name in ("ann", "bob")]
        reminder = asyncio.create_task(remind())
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        winner = done.pop().result()
        await run.effect(f"pay-{winner}", lambda _: paid.append(winner))
        settled.set()
        await reminder
        if len(passes) == 1:
            raise RetryAfter(0)

    async with app.worker():
        await buy.call()
    assert paid == ["ann"]
