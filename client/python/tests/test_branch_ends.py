"""An operation that new code adds at the end of a branch must not lead to another winner."""

import asyncio
import itertools
import random
import threading
import time
from collections import Counter
from concurrent import futures
from contextvars import copy_context
from dataclasses import dataclass

import pytest

from caxton import RetryAfter, Run, RunFailed, SyncRun
from caxton._engine import added_waits, order

ADDITIONS = ["step", "steps", "effect", "sleep", "long sleep", "all", "any", "child"]
PAYMENTS = ["named", "unrelated", "one key", "spawned", "after a step", "nested"]
REJECTED = "in place of the recorded"


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 0.5)
    monkeypatch.setattr(added_waits, "_HELD_MILLIS_MAX", 1000)
    # The pauses between replays.
    monkeypatch.setattr(random, "uniform", min)


@dataclass(frozen=True)
class Program:
    """Branch 0 wins in the old code."""

    steps: tuple[int, ...]
    additions: tuple[str, ...]
    # After the race, the handler waits for the losers, leaves them running or cancels them.
    losers: str
    payment: str
    is_nested: bool


def generate(rng):
    count = rng.randint(2, 3)
    return Program(
        tuple(rng.randint(1, 3) for _ in range(count)),
        (rng.choice(ADDITIONS), *(rng.choice(["", "", *ADDITIONS]) for _ in range(count - 1))),
        rng.choice(["awaited", "running", "cancelled"]),
        rng.choice(PAYMENTS),
        rng.random() < 0.2,
    )


async def add(run, addition, key, child):
    if addition == "steps":
        await run.step(f"{key}-first", int)
    if "step" in addition:
        await run.step(key, asyncio.sleep, 0.1)
    elif "sleep" in addition:
        await run.sleep(key, 1.1 if addition == "long sleep" else 0.1)
    elif addition == "effect":
        await run.effect(key, lambda _: None)
    elif addition == "child":
        await run.call(key, child)
    elif addition:
        await getattr(run, addition)(key, await run.start_step(f"{key}-member", asyncio.sleep, 0.1))


async def check_races(app, programs, cached_runs=0):
    paid = {}

    @app.task
    async def child(run: Run):
        pass

    async def race(run, number):
        program, is_new = programs[number], number in paid
        has_won, has_paid = asyncio.Event(), asyncio.Event()
        names = ["ann", "bob", "eve"][: len(program.steps)]

        async def quote(name, steps, addition):
            for n in range(steps):
                is_slow = not is_new and name != "ann" and n == steps - 1
                end = has_won if program.losers == "awaited" else has_paid
                await run.step(f"price-{name}-{n}", end.wait if is_slow else bool)
            await add(run, addition if is_new else "", f"added-{name}", child)
            return name

        branches = map(quote, names, program.steps, program.additions, strict=True)
        tasks = list(map(asyncio.create_task, branches))
        winner = await next(asyncio.as_completed(tasks))
        has_won.set()
        if program.losers == "awaited":
            await asyncio.wait(tasks)
        for each in tasks if program.losers == "cancelled" else ():
            each.cancel()

        async def pay(key):
            await run.effect(key, lambda _: paid.setdefault(number, []).append(winner))

        match program.payment:
            case "unrelated":
                await pay("ship" if winner == "ann" else "refund")
            case "one key":
                await pay("pay")
            case "spawned":
                await asyncio.create_task(pay(f"pay-{winner}"))
            case "nested":
                await run.step(f"buy-{winner}", pay, "pay")
            case _:
                if program.payment == "after a step":
                    await run.step("log", int)
                await pay(f"pay-{winner}")
        has_paid.set()
        await asyncio.wait(tasks)
        return winner

    @app.task(backoff=0)
    async def buy(run: Run, number: int):
        work = race(run, number)
        winner = await (asyncio.create_task(work) if programs[number].is_nested else work)
        if run.attempt < 3:
            raise RetryAfter(0)
        return winner

    async with app.worker(cached_runs=cached_runs):
        calls = map(buy.call, range(len(programs)))
        results = await asyncio.gather(*calls, return_exceptions=True)
    wrong = [
        (program, paid[number], result)
        for number, (program, result) in enumerate(zip(programs, results, strict=True))
        if paid[number] != ["ann"]
        or not (result == "ann" or (REJECTED in str(result) and program.losers != "awaited"))
    ]
    assert not wrong, "\n".join(map(str, wrong))


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 7))]
)
async def test_generated_races_keep_their_winner_or_fail(app, seed):
    rng = random.Random(seed)
    await check_races(app, [generate(rng) for _ in range(100 if seed else 40)], 100 * (seed % 2))


@pytest.mark.parametrize("is_awaited", [True, pytest.param(False, marks=pytest.mark.long)])
async def test_a_race_of_threads_keeps_its_winner_or_fails(app, is_awaited):
    paid = {}

    @app.task(backoff=0)
    def buy(run: SyncRun, program: tuple[float, bool]):
        (seconds, has_one_key), is_new, is_over = program, program in paid, threading.Event()

        def quote(name):
            run.step(f"price-{name}", bool if name == "ann" or is_new else is_over.wait)
            if is_new and name == "ann":
                run.sleep("added", seconds) if seconds else run.step("added", time.sleep, 0.1)
            return name

        with futures.ThreadPoolExecutor() as pool:
            jobs = [pool.submit(quote, name) for name in ("ann", "bob")]
            winner = next(futures.as_completed(jobs)).result()
            if is_awaited:
                is_over.set()
                futures.wait(jobs)
            key = "pay" if has_one_key else f"pay-{winner}"
            run.effect(key, lambda _: paid.setdefault(program, []).append(winner))
            is_over.set()
        if run.attempt < 3:
            raise RetryAfter(0)
        return winner

    programs = list(itertools.product([0.0, 0.1, 1.1], [False, True]))
    async with app.worker(cached_runs=0):
        results = await asyncio.gather(*map(buy.call, programs), return_exceptions=True)
    assert paid == {each: ["ann"] for each in programs}
    for (seconds, _), result in zip(programs, results, strict=True):
        assert result == "ann" or (seconds > 1 and not is_awaited and REJECTED in str(result))


@pytest.mark.parametrize("is_blocking", [True, False])
async def test_a_plain_timeout_does_not_pass_an_addition(app, monkeypatch, is_blocking):
    monkeypatch.setattr(order, "_PATIENCE_SECONDS", 3)
    paid = {}

    def wait_in_thread(run: SyncRun, seconds: float):
        def work():
            run.step("price", int)
            if seconds in paid:
                run.sleep("added", seconds) if seconds else run.step("added", int)

        job = futures.ThreadPoolExecutor().submit(work)
        key = "ship-order" if futures.wait([job], timeout=2).done else "refund-payment"
        run.effect(key, lambda _: paid.setdefault(seconds, []).append(key))
        if run.attempt == 1:
            raise RetryAfter(0)

    async def wait_in_task(run: Run, seconds: float):
        async def work():
            await run.step("price", int)
            if seconds in paid:
                await (run.sleep("added", seconds) if seconds else run.step("added", int))

        done, _ = await asyncio.wait([asyncio.create_task(work())], timeout=2)
        key = "ship-order" if done else "refund-payment"
        await run.effect(key, lambda _: paid.setdefault(seconds, []).append(key))
        if run.attempt == 1:
            raise RetryAfter(0)

    buy = app.task(backoff=0)(wait_in_thread if is_blocking else wait_in_task)
    async with app.worker(cached_runs=0):
        results = await asyncio.gather(*map(buy.call, [0.0, 3.0]), return_exceptions=True)
    assert paid == {0: ["ship-order"], 3: ["ship-order"]}
    assert all(each is None or REJECTED in str(each) for each in results)


async def test_a_batch_can_gain_an_end_and_an_effect(app):
    acted = Counter()

    @app.task
    async def child(run: Run):
        pass

    @app.task(backoff=0)
    async def buy(run: Run, program: tuple[str, int]):
        (addition, changed), is_new = program, run.attempt > 1

        async def act(key):
            await run.effect(key, lambda _: acted.update([(program, key)]))

        async def item(n):
            await run.step(f"price-{n}", asyncio.sleep, n / 10)
            await add(run, addition if is_new and n < changed else "", f"added-{n}", child)

        await asyncio.gather(*map(item, range(3)))
        for key in ["notify"] * is_new + ["pay", "ship"]:
            await act(key)
        if run.attempt < 3:
            raise RetryAfter(0)

    programs = list(itertools.product(ADDITIONS, [1, 3]))
    async with app.worker(cached_runs=0):
        await asyncio.gather(*map(buy.call, programs))
    assert acted == Counter(itertools.product(programs, ["notify", "pay", "ship"]))


async def test_a_batch_of_threads_can_gain_an_end_and_an_effect(app):
    acted = []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        def item(n):
            run.step(f"price-{n}", time.sleep, n / 10)
            if run.attempt > 1 and n < 2:
                run.effect("pay-note" if n else "note", lambda _: None)

        with futures.ThreadPoolExecutor() as pool:
            list(pool.map(item, range(3)))
        for key in ["notify"] * (run.attempt > 1) + ["pay", "ship"]:
            run.effect(key, lambda _, key: acted.append(key), key)
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker(cached_runs=0):
        await buy.call()
    assert acted == ["pay", "ship", "notify"]


@pytest.mark.parametrize("has_one_key", [True, False])
async def test_each_round_of_a_loop_keeps_its_winner(app, has_one_key):
    paid, passes = [], []

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(winners := [])

        async def quote(name, n, has_won):
            await run.step(f"price-{name}-{n}", has_won.wait if name == "bob" else bool)
            if run.attempt > 1 and name == "ann":
                await run.step(f"added-{n}", int)
            return name

        for n in range(6):
            has_won = asyncio.Event()
            tasks = [asyncio.create_task(quote(name, n, has_won)) for name in ("ann", "bob")]
            winners.append(await next(asyncio.as_completed(tasks)))
            has_won.set()
            await asyncio.wait(tasks)
            key = f"pay-{n}" if has_one_key else f"pay-{n}-{winners[n]}"
            await run.effect(key, lambda _: paid.append(winners[-1]))
        if run.attempt == 1:
            raise RetryAfter(0)
        return winners

    async with app.worker(cached_runs=0):
        assert await buy.call() == paid == ["ann"] * 6
    assert len(passes) == (3 if has_one_key else 8)


async def test_a_new_loop_at_the_end_can_poll_another_branch(app):
    passes = []

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(ready := [])

        async def watch():
            await run.step("watch", int)
            for n in itertools.takewhile(lambda _: run.attempt > 1 and not ready, range(100)):
                await run.step(f"poll-{n}", int)

        async def prepare():
            ready.append(await run.step("prepare", asyncio.sleep, 0.2))

        await asyncio.gather(watch(), prepare())
        await run.effect("pay", lambda _: None)
        if run.attempt == 1:
            raise RetryAfter(0)

    async with app.worker(cached_runs=0):
        await buy.call()
    assert len(passes) <= 5


async def test_an_addition_with_an_unstable_key_does_not_replay_for_ever(app):
    passes = []

    @app.task(backoff=0)
    async def buy(run: Run):
        passes.append(run.attempt)

        async def item(n):
            await run.step(f"price-{n}", asyncio.sleep, n / 5)
            if run.attempt > 1 and not n:
                await run.step(f"log-{len(passes)}", int)

        await asyncio.gather(item(0), item(1))
        await run.effect("pay", lambda _: None)
        if run.attempt == 1:
            raise RetryAfter(0)

    async with app.worker(cached_runs=0):
        await (await buy.submit()).result(timeout=30)
    assert len(passes) <= 5


async def test_a_wait_behind_a_limiter_is_not_taken_for_an_addition(app):
    paid = []

    @app.task(backoff=0)
    async def buy(run: Run):
        winners, permits = [], asyncio.Semaphore(run.attempt - 1)

        async def quote(name):
            await run.step(f"login-{name}", asyncio.sleep, 0.2 * (name == "bob"))
            if name == "ann":
                async with permits:
                    await run.sleep("cool", 0.1)
            winners.append(name)
            if winners == [name]:
                await run.effect(f"pay-{name}", lambda _: paid.append(name))
            if run.attempt == 1:
                raise RetryAfter(0)

        await asyncio.gather(quote("ann"), quote("bob"))
        await run.effect("close", lambda _: None)

    async with app.worker(cached_runs=0):
        await buy.call()
    assert paid == ["bob"]


@pytest.mark.parametrize("is_plain", [True, False])
@pytest.mark.parametrize("cancels", [True, False])
async def test_an_old_loser_is_not_taken_for_an_addition(app, cancels, is_plain):
    acted = []

    @app.task(backoff=0)
    async def buy(run: Run):
        async def work():
            await run.step("login", int)
            await run.step("price", asyncio.sleep, 30 if run.attempt == 1 else 0)

        job = asyncio.create_task(work())
        deadline = asyncio.create_task(asyncio.sleep(1) if is_plain else run.sleep("deadline", 1))
        await asyncio.wait([job, deadline], return_when=asyncio.FIRST_COMPLETED)
        outcome = "ship" if job.done() else "refund"
        if cancels or run.attempt == 1:
            job.cancel()
        for key in [outcome, *["notify", "log"] * (run.attempt > 1), "close"]:
            await run.effect(key, lambda _, key: acted.append(key), key)
        if run.attempt < 3:
            raise RetryAfter(0)

    async with app.worker(cached_runs=0):
        await buy.call()
    assert acted == ["refund", "close", "notify", "log"]


@pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")
async def test_threads_with_the_handlers_context_pay_one_winner(app):
    paid = []

    @app.task(backoff=0)
    def buy(run: SyncRun):
        lock, has_won = threading.Lock(), threading.Event()

        def work(name):
            if (name == "ann") != (run.attempt == 1):
                has_won.wait()
            if lock.acquire(blocking=False):
                has_won.set()
                run.effect(f"pay-{name}", lambda _: paid.append(name))

        threads = [
            threading.Thread(target=work, args=[name], context=copy_context())
            for name in ("ann", "bob")
        ]
        for action in threading.Thread.start, threading.Thread.join:
            list(map(action, threads))
        run.effect("close", lambda _: None)
        if run.attempt == 1:
            raise RetryAfter(0)

    async with app.worker(cached_runs=0):
        with pytest.raises(RunFailed, match=REJECTED):
            await buy.call()
    assert paid == ["ann"]


def test_a_rejected_run_resumes_behind_a_marker(app):
    paid, code = [], ["old"]

    @app.task(backoff=0)
    async def buy(run: Run):
        is_new = code[-1] == "unmarked" or (code[-1] == "marked" and await run.version("v", 1))

        async def work():
            await run.step("price", int)
            if is_new:
                await run.sleep("added", 3600)

        deadline = asyncio.ensure_future(await run.start_sleep("deadline", 1))
        job = asyncio.create_task(work())
        await asyncio.wait([job, deadline], return_when=asyncio.FIRST_COMPLETED)
        key = "ship" if job.done() else "refund"
        await run.effect(key, lambda _: paid.append(key))
        await deadline
        if code == ["old"]:
            code.append("unmarked")
            raise RetryAfter(0)
        return key

    with app.worker():
        handle = buy.submit_sync()
        with pytest.raises(RunFailed, match="'refund' in place of the recorded 'ship'"):
            handle.result_sync(30)
        code.append("marked")
        handle.resume_sync()
        assert (handle.result_sync(30), paid) == ("ship", ["ship"])
