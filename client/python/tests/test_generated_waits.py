"""Generated handlers with blocking waits must end, and must pay once although they are replayed."""

import asyncio
import random
import time
from concurrent import futures
from contextlib import suppress

import pytest
from test_timed_completions import PLACES, run_in
from waiting import until

from caxton import RetryAfter

SEEDS = [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 12))]


@pytest.mark.parametrize("seed", SEEDS)
def test_tasks_that_mix_awaited_and_blocking_operations(app, seed):
    draw, paid, passes, asked = random.Random(seed), [], [], set()
    kinds = ["effect", "effect", "blocking-effect", "sleep", "signal"]
    plans = [[f"{task}{n}-{draw.choice(kinds)}" for n in range(4)] for task in "abc"]
    seconds = {key: draw.choice([0, 0, 0.02, 0.1, 0.7]) for plan in plans for key in plan}
    signals = [*range(1 + sum(key.endswith("signal") for key in seconds))]

    @app.task
    async def neighbor(run):
        pass

    @app.task(backoff=0)
    async def buy(run):
        chosen, received = [], []

        def receive(key):
            asked.add(key)
            received.append(run.sync.signal(key, "go"))

        async def perform(key):
            async def pay(_):
                paid.append(payment)
                await asyncio.sleep(seconds[key] / 10)

            if key.endswith("sleep"):
                return run.sync.sleep(key, seconds[key])
            if key.endswith("signal"):
                return receive(key)
            # Another order of the tasks would lead to another payment.
            chosen.append(payment := f"{key}-{len(chosen)}")
            if "blocking" in key:
                return run.sync.effect(payment, lambda _: paid.append(payment))
            return await run.effect(payment, pay)

        async def follow(plan):
            for key in plan:
                await perform(key)

        await asyncio.gather(*map(follow, plans))
        receive("last")
        passes.append((sorted(chosen), received))
        if len(passes) == 1:
            raise RetryAfter(0)

    with app.worker(grace=0):
        handle = buy.submit_sync()
        for number in signals:
            until(lambda sent=number: len(asked) > sent, "the next wait for a signal", 30)
            if "last" in asked:
                neighbor.submit_sync().result_sync(30)  # It needs the same event loop.
            handle.signal_sync("go", number)
        handle.result_sync(30)
    assert passes == [(sorted(paid), signals)] * 2


@pytest.mark.parametrize("seed", SEEDS)
def test_as_completed_with_a_timeout(app, seed):
    draw, paid, passes = random.Random(seed), [], []
    quotes = [0, *(draw.choice([0.1, 0.3, 0.5, 0.8]) for _ in range(draw.randint(2, 4)))]
    checks = [draw.choice([0, 0.2, 0.6]) for _ in quotes]

    def quote(number):
        time.sleep(quotes[number])
        return number

    def buy(run):
        passes.append(seen := [])
        with futures.ThreadPoolExecutor(len(quotes)) as pool:
            jobs = [pool.submit(run.step, f"quote-{n}", quote, n) for n in range(len(quotes))]
            with suppress(futures.TimeoutError):
                for job in futures.as_completed(jobs, 0.5):
                    run.step(f"check-{len(seen)}", time.sleep, checks[len(seen)])
                    seen.append(job.result())
            seen.sort()
            run.effect("-".join(["pay", *map(str, seen)]), lambda _: paid.append(seen))
        if len(passes) < 3:
            raise RetryAfter(0)

    run_in(app, PLACES[seed % len(PLACES)], buy)
    assert passes == paid * 3
