"""A wait that new code adds before a step of a race's winner must not lead to another winner."""

import asyncio
import itertools
from collections import Counter

import pytest

from caxton import RetryAfter, Run, RunFailed
from caxton._engine import added_waits, divergence
from caxton._protocol import pb
from caxton._runtime import run_sync

WAITS = ["sleep", "sleeps", "step", "all", "long sleep", "any"]
# How far the loser had got when the winner was paid.
LOSERS = ["ended", "running", "cancelled"]


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr(divergence, "_REPLAYS_MAX", 1)
    monkeypatch.setattr(added_waits, "_HELD_MILLIS_MAX", 1500)


async def delay(run, wait, key="added"):
    if wait == "sleeps":
        await run.sleep(f"{key}-first", 0.1)
    if "sleep" in wait:
        await run.sleep(key, 1.6 if wait == "long sleep" else 0.3)
    elif wait == "step":
        await run.step(key, asyncio.sleep, 0.2)
    else:
        await getattr(run, wait)(key, await run.start_step(f"{key}-member", asyncio.sleep, 0.2))


@pytest.mark.parametrize("wait", WAITS)
@pytest.mark.parametrize("cached_runs", [0, pytest.param(100, marks=pytest.mark.long)])
async def test_a_race_keeps_its_winner(app, wait, cached_runs):
    paid, passes = {}, []

    @app.task(backoff=0)
    async def buy(run: Run, program: tuple[str, str, str]):
        (place, loser, first), is_new = program, program in paid
        has_won, has_paid, has_begun = asyncio.Event(), asyncio.Event(), asyncio.Event()
        passes.append(program)

        async def quote(name):
            async def log_in():
                if name != first:
                    await has_begun.wait()

            async def price():
                if name == "bob" and not is_new:
                    await (has_won if loser == "ended" else has_paid).wait()

            for key, step in (("login", log_in), ("price", price)):
                if is_new and (name, key) == ("ann", place):
                    await delay(run, wait)
                await run.step(f"{key}-{name}", step)
                has_begun.set()
            return name

        tasks = [asyncio.create_task(quote(name)) for name in ("ann", "bob")]
        winner = await next(asyncio.as_completed(tasks))
        has_won.set()
        if loser == "cancelled":
            tasks[winner == "ann"].cancel()
        elif loser == "ended":
            await asyncio.wait(tasks)
        await run.effect(f"pay-{winner}", lambda _: paid.setdefault(program, []).append(winner))
        has_paid.set()
        await asyncio.wait(tasks)
        if run.attempt < 3:
            raise RetryAfter(0)
        return winner

    async def outcome(program):
        try:
            return await buy.call(program)
        except RunFailed as error:
            return "rejected" if "in place of the recorded" in str(error) else error

    programs = list(itertools.product(["login", "price"], LOSERS, ["ann", "bob"]))
    async with app.worker(cached_runs=cached_runs):
        winners = await asyncio.gather(*map(outcome, programs))
    assert paid == {each: ["ann"] for each in programs}
    for (_, loser, _), winner in zip(programs, winners, strict=True):
        # A new step looks like the loser's step, if that has left no entry.
        keeps_order = wait.startswith("sleep") or (wait in ("step", "all") and loser != "cancelled")
        assert winner == "ann" or (winner == "rejected" and not keeps_order)
    assert len(passes) <= 6 * len(programs)


@pytest.mark.parametrize("spawns", [False, pytest.param(True, marks=pytest.mark.long)])
async def test_only_one_winner_acts_after_additions_to_both_branches(app, spawns):
    acted = {}

    @app.task(backoff=0)
    async def decide(run: Run, program: tuple[str, str, str]):
        (*waits, loser), is_new = program, run.attempt > 1
        has_won, has_acted = asyncio.Event(), asyncio.Event()

        async def ask(action, wait):
            async def answer():
                if action == "refund" and not is_new:
                    await (has_won if loser == "ended" else has_acted).wait()

            if is_new and wait:
                await delay(run, wait, f"added-{action}")
            await run.step(f"ask-{action}", answer)
            return action

        tasks = list(map(asyncio.create_task, map(ask, ["ship", "refund"], waits, strict=True)))
        winner = await next(asyncio.as_completed(tasks))
        has_won.set()
        if loser == "cancelled":
            tasks[winner == "ship"].cancel()
        elif loser == "ended":
            await asyncio.wait(tasks)
        effect = run.effect(winner, lambda _: acted.setdefault(program, []).append(winner))
        await (asyncio.create_task(effect) if spawns else effect)
        has_acted.set()
        await asyncio.wait(tasks)
        if not is_new:
            raise RetryAfter(0)
        return winner

    waits = ["step", "sleep", "long sleep"]
    programs = list(itertools.product(waits, ["", *waits], LOSERS))
    async with app.worker(cached_runs=0):
        results = await asyncio.gather(*map(decide.call, programs), return_exceptions=True)
    assert acted == {each: ["ship"] for each in programs}
    assert all(each == "ship" or "in place of the recorded" in str(each) for each in results)


async def test_a_batch_is_not_rejected(app):
    paid = {}

    @app.task(backoff=0)
    async def buy(run: Run, program: tuple[str, int, int]):
        (wait, changed, progress), is_new = program, run.attempt > 1

        async def pay(key):
            if not is_new and len(paid.get(program, ())) >= progress:
                raise RetryAfter(0)
            await run.effect(key, lambda _: paid.setdefault(program, []).append(key))

        async def item(n):
            await run.step(f"price-{n}", asyncio.sleep, n / 10)
            if is_new and n < changed:
                await delay(run, wait, f"added-{n}")
            await pay(f"pay-{n}")

        await asyncio.gather(*map(item, range(3)))
        await pay("ship")
        if run.attempt < 3:
            raise RetryAfter(0)

    programs = list(itertools.product(WAITS, [1, 3], [1, 3, 4]))
    async with app.worker(cached_runs=0):
        await asyncio.gather(*map(buy.call, programs))
    assert {(*sorted(each),) for each in paid.values()} == {("pay-0", "pay-1", "pay-2", "ship")}


async def test_replaced_branches_without_effects_are_not_rejected(app):
    paid = []

    @app.task(backoff=0)
    async def buy(run: Run, program: tuple[list[str], list[str]]):
        age = min(run.attempt, 2)
        branches = enumerate(program[age - 1])
        await asyncio.gather(*(delay(run, wait, f"{'ab'[age - 1]}-{n}") for n, wait in branches))
        await run.effect("pay", lambda _: paid.append(run.id))
        if run.attempt < 3:
            raise RetryAfter(0)

    shapes = [["step"], ["sleep"], ["step", "step"], ["sleep", "sleep"], ["step", "long sleep"]]
    async with app.worker(cached_runs=0):
        await asyncio.gather(*map(buy.call, itertools.product(shapes, shapes)))
    assert len(paid) == len(set(paid)) == len(shapes) ** 2


async def test_new_branches_can_precede_a_new_effect(app):
    paid = []

    @app.task(backoff=0)
    async def buy(run: Run, waits: list[str]):
        if run.attempt > 1:
            await asyncio.gather(*(delay(run, wait, f"new-{n}") for n, wait in enumerate(waits)))
            await run.effect("notify", lambda _: paid.append(run.id))
        await run.step("price", int)
        await run.effect("pay", lambda _: paid.append(run.id))
        if run.attempt < 3:
            raise RetryAfter(0)

    programs = [*([each] for each in WAITS), *map(list, itertools.product(WAITS, WAITS))]
    async with app.worker(cached_runs=0):
        await asyncio.gather(*map(buy.call, programs))
    assert set(Counter(paid).values()) == {2}


async def test_new_branches_with_effects_can_precede_old_branches(app):
    paid = []

    @app.task(backoff=0)
    async def buy(run: Run):
        async def item(n):
            await asyncio.create_task(run.step(f"check-{n}", asyncio.sleep, n / 2))
            await run.effect(f"notify-{n}", lambda _: paid.append(n))

        await asyncio.gather(*map(item, range(2 if run.attempt > 1 else 0)))
        await asyncio.gather(run.step("x", int), run.step("y", int))
        await run.effect("notify-owner", lambda _: paid.append("owner"))
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker():
        await buy.call()
    assert Counter(paid) == Counter(["owner", 0, 1])


async def test_a_race_can_follow_removed_operations(app):
    @app.task(backoff=0)
    async def buy(run: Run):
        if run.attempt == 1:
            await run.step("check", int)
            await run.effect("notify", lambda _: None)
            raise RetryAfter(0)
        quotes = [run.step(f"quote-{n}", asyncio.sleep, n, n) for n in range(2)]
        winner = await next(asyncio.as_completed(quotes))
        return await run.effect("pay", lambda _: winner)

    async with app.worker():
        assert await buy.call() == 0


def test_a_fork_keeps_the_winner_after_an_added_sleep(app):
    paid = []

    @app.task(backoff=0)
    async def buy(run: Run):
        async def quote(name, seconds):
            if paid and name == "ann":
                await run.sleep("added", 0.5)
            return await run.step(name, asyncio.sleep, seconds, name)

        quotes = [asyncio.create_task(quote("ann", 0)), asyncio.create_task(quote("bob", 0.3))]
        winner = await next(asyncio.as_completed(quotes))
        is_new = bool(paid)
        await run.effect(f"pay-{winner}", lambda _: paid.append(winner))
        await asyncio.wait(quotes)
        if not is_new:
            raise RetryAfter(0)
        return await run.step("summary", str, winner)

    with app.worker():
        winner = (handle := buy.submit_sync()).result_sync(30)
        request = pb.ForkRunRequest(task_id=handle.id, from_key="summary")
        fork = run_sync(app.client._transport.call("ForkRun", request))
        assert (buy.handle(fork.task_id).result_sync(30), paid) == (winner, [winner])


async def in_time(run, key, work, seconds=1.4):
    job, deadline = asyncio.create_task(work), asyncio.create_task(run.sleep(key, seconds))
    await asyncio.wait([job, deadline], return_when=asyncio.FIRST_COMPLETED)
    deadline.cancel()
    return job.done()


@pytest.mark.parametrize("change", ["added", "renamed", "added, with a removed step"])
async def test_a_new_deadline_does_not_pass_a_recorded_result(app, change):
    results = []

    @app.task(backoff=0)
    async def buy(run: Run):
        async def book():
            if run.attempt == 1 and "removed" in change:
                await run.step("log", int)
            return await run.effect("book", lambda _: True)

        has_deadline = change == "renamed" or run.attempt > 1
        key = f"deadline-{min(run.attempt, 2)}"
        results.append(await (in_time(run, key, book()) if has_deadline else book()))
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker():
        await buy.call()
    assert all(results)


def test_a_forks_deadline_does_not_pass_a_reused_result(app, monkeypatch):
    monkeypatch.setattr(added_waits, "_HELD_MILLIS_MAX", 60_000)

    @app.task
    async def buy(run: Run, is_large: bool):
        async def review():
            if is_large:
                await run.step("review", int)
                await run.effect("escalate", lambda _: None)

        async def book():
            await asyncio.gather(review(), run.step("quote", asyncio.sleep, 0.2))
            await run.effect("order", lambda _: None)

        return await in_time(run, "deadline", book(), seconds=20)

    with app.worker():
        (handle := buy.submit_sync(True)).result_sync(30)
        request = pb.ForkRunRequest(task_id=handle.id, from_key="order", payload=b"false")
        fork = run_sync(app.client._transport.call("ForkRun", request))
        assert buy.handle(fork.task_id).result_sync(30)


async def test_a_new_loop_can_poll_for_another_branch(app):
    polls = []

    @app.task(backoff=0)
    async def buy(run: Run):
        is_ready, numbers = asyncio.Event(), itertools.count()

        async def prepare():
            await run.step("prepare", int)
            is_ready.set()

        async def order():
            while run.attempt > 1 and not is_ready.is_set():
                await run.sleep(f"poll-{next(numbers)}", 0.05)
            await run.step("order", int)

        await asyncio.gather(prepare(), order())
        polls.append(next(numbers))
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker():
        await (await buy.submit()).result(timeout=30)
    assert polls == [0, 3, 3]
