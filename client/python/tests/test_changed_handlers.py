"""A handler that differs from its history keeps the recorded order, or is rejected."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from replays import Gate, replay

from caxton import RetryAfter, Run, RunFailed, SyncRun


async def test_changed_code_keeps_the_order_of_the_remaining_operations(app):
    gate, passes = Gate(), []

    @app.task(backoff=0)
    async def changing(run: Run):
        passes.append(found := [])

        async def one(name):
            await run.step(f"{'old' if run.attempt == 1 else 'new'}-{name}", int)
            found.append(await run.step(name, gate.find, name))
            gate.open.set()

        await asyncio.gather(one("ann"), one("bob"))
        if run.attempt < 3:
            raise RuntimeError("replay")

    async with app.worker():
        await changing.call()
    assert passes == [["bob", "ann"]] * 3


async def test_a_call_that_moves_to_another_key_is_not_repeated(app, caplog):
    paid, orders = [], iter([["ann", "bob"], ["bob", "ann"], ["t1", "t2"], ["t3", "t4"]])

    @app.task
    async def pay_all(run: Run):
        for i, name in enumerate(next(orders)):
            await run.scope(i).effect("pay", lambda call, name: paid.append(name), name)
            if run.attempt == 1:
                raise RetryAfter(0)

    async with app.worker():
        with pytest.raises(RunFailed, match=r"'1/pay' would repeat the call .* '0/pay'"):
            await pay_all.call()
        await pay_all.call()
    assert paid == ["ann", "t1", "t4"]
    assert "gave effect '0/pay' other arguments" in caplog.text


async def test_a_child_that_moves_to_another_key_is_not_repeated(app):
    paid, orders = [], iter([["ann", "bob"], ["bob", "ann"], ["t1", "t2"], ["t3", "t4"]])

    @app.task
    async def pay(run: Run, name: str):
        paid.append(name)

    @app.task
    async def pay_all(run: Run):
        for i, name in enumerate(next(orders)):
            await run.scope(i).call("pay", pay, name)
            replay(run)

    async with app.worker():
        with pytest.raises(RunFailed, match=r"child '1/pay' would repeat the call .* '0/pay'"):
            await pay_all.call()
        await pay_all.call()
    assert paid == ["ann", "t1", "t4"]


async def test_an_inserted_step_keeps_its_place_in_later_replays(app):
    passes = []

    @app.task
    async def changing(run: Run):
        passes.append(seen := [])

        async def branch(keys):
            for key in keys:
                seen.append(await run.step(key, str, key))

        await asyncio.gather(*map(branch, ["a b", "a xb", "a b x"][run.attempt - 1].split()))
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker():
        await changing.call()
    assert passes[1] == passes[2] == ["x", *passes[0]]


@pytest.mark.long
@pytest.mark.timeout(180)
async def test_another_order_at_a_lock_does_not_choose_another_effect(app):
    bought = []

    @app.task
    def buy(run: SyncRun):
        first, second = "ab" if run.attempt == 1 else "ba"
        begun, seen = threading.Event(), threading.Event()

        def follow():
            # In the first pass both steps overlap. In a replay, one holds the other's permit.
            assert run.attempt == 1 or seen.wait(60)
            run.step(second, lambda: begun.set() or seen.wait(60))

        with ThreadPoolExecutor() as pool:
            pool.submit(follow)
            try:
                run.step(first, begun.wait, 60)
            finally:
                seen.set()
        run.effect(f"buy-{first}", lambda call: bought.append(first))
        replay(run)

    async with app.worker():
        with pytest.raises(RunFailed, match="in place of the recorded 'buy-a'"):
            await buy.call()
    assert bought == ["a"]


async def test_a_removed_step_does_not_keep_later_waits_behind_later_steps(app):
    @app.task
    async def changed(run: Run):
        if run.attempt == 1:
            await run.step("old", int)
        replay(run)
        slept = asyncio.Event()
        step = asyncio.create_task(run.step("new", slept.wait))
        await run.sleep("pause", 0.3)
        slept.set()
        return await step

    async with app.worker():
        assert await changed.call()


@pytest.mark.long
@pytest.mark.parametrize("change", ["removed before", "removed inside", "added", "longer", "none"])
async def test_a_deployment_does_not_reverse_a_timeout(app, change):
    paid = []

    @app.task
    async def buy(run: Run):
        now = change if run.attempt > 1 else ""

        async def quote():
            if now == "added":
                await run.version("v", 1)
            if now != "removed inside":
                await run.step("inside", int)
            return await run.step("slow", asyncio.Semaphore(run.attempt - 1).acquire)

        if now != "removed before":
            await run.step("before", int)
        try:
            quoted = await asyncio.wait_for(quote(), {"longer": 60, "none": None}.get(now, 2))
        except TimeoutError:
            quoted = False
        await run.effect(f"pay-{quoted}", lambda call: paid.append(quoted))
        replay(run)

    async with app.worker():
        if change == "none":
            with pytest.raises(RunFailed, match="in place of the recorded 'pay-False'"):
                await buy.call()
        else:
            await buy.call()
    assert paid == [False]


@pytest.mark.long
async def test_a_shortened_branch_does_not_ship_a_refunded_order(app):
    acted = []

    @app.task
    async def order(run: Run):
        async def prepare():
            await run.step("quote", int)
            if run.attempt == 1:
                await run.step("audit", asyncio.Event().wait)

        tasks = [asyncio.create_task(each) for each in (prepare(), run.sleep("limit", 1))]
        _, (loser,) = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        loser.cancel()
        action = "refund" if loser is tasks[0] else "ship"
        await run.effect(action, lambda call: acted.append(action))
        replay(run)

    async with app.worker():
        with pytest.raises(RunFailed, match="in place of the recorded 'refund'"):
            await order.call()
    assert acted == ["refund"]


@pytest.mark.long
async def test_a_lower_limit_needs_only_one_replay(app):
    passes = []

    @app.task
    async def fan_out(run: Run):
        passes.append(slots := asyncio.Semaphore(2 if passes else 6))

        async def one(n):
            async with slots:
                return await run.step(f"s{n}", asyncio.sleep, (6 - n) / 10, n)

        found = await asyncio.gather(*map(one, range(6)))
        replay(run)
        return found

    async with app.worker():
        assert await fan_out.call() == [*range(6)]
    assert len(passes) == 2


@pytest.mark.long
@pytest.mark.parametrize("limit", [2, 4])
async def test_replays_give_up_their_order_only_if_a_shared_limit_is_lower(app, limit):
    passes, paid, slots = [], [], asyncio.Semaphore(limit)
    name = "lowered" if limit < 4 else "unchanged"

    @app.task
    async def fan_out(run: Run):
        passes.append(run.id)
        ended, turns = [], [asyncio.Event() for _ in range(5)]
        turns[4].set()
        await asyncio.sleep(0.01)

        async def one(n):
            async with slots if run.attempt > 1 else asyncio.Lock():
                await run.step(f"{name}-{n}", turns[n + 1].wait)
                await run.effect(f"pay-{n}", lambda call: paid.append(n))
            ended.append(n)
            turns[n].set()

        await asyncio.gather(*map(one, range(4)))
        replay(run)
        return ended

    if limit == 4:  # Other code holds a permit for a while.
        await slots.acquire()
        asyncio.get_running_loop().call_later(20, slots.release)
    async with app.worker():
        orders = await asyncio.gather(*(fan_out.call() for _ in range(20)))
    assert len(paid) == 80
    assert len(passes) < 60 if limit < 4 else orders == [[3, 2, 1, 0]] * 20


async def test_a_new_version_marker_does_not_change_a_winner(app):
    paid, gate = [], Gate()

    @app.task
    async def pay_first(run: Run):
        found = []

        async def one(name):
            await run.step(name, gate.find, name)
            if name == "bob" and run.attempt > 1:
                assert await run.version("v", 1) == await run.version("w", 1) == 0
            found.append(name)
            gate.open.set()

        await asyncio.gather(one("ann"), one("bob"))
        await run.effect(f"pay-{found[0]}", lambda call: paid.append(found[0]))
        replay(run)
        return await run.version("later", 1)

    async with app.worker():
        assert await pay_first.call() == 1
    assert paid == ["bob"]


async def test_a_marker_recognizes_an_old_run_inside_an_unfinished_step(app):
    async def tool(run):
        await run.effect(f"pay{run.attempt}", lambda call: 1)
        replay(run)

    @app.task
    async def buy(run: Run):
        before = await run.version("v", 1) if run.attempt > 1 else None
        await run.step("tool", tool, run)
        return [before, await run.version("later", 1)]

    async with app.worker():
        assert await buy.call() == [0, 1]
