"""Generated handlers give up a wait for a signal, which the next wait must then receive."""

import asyncio
import random

import pytest
from replays import replay

from caxton import Run

CASES = 40


def generate(rng):
    calls = rng.choices(["step", "effect"], k=rng.randint(0, 2))
    return {
        "calls": calls,
        "wait": rng.choice(["signal", "any", "all", "any with a step"]),
        "timeout": rng.choice(["wait_for", "timeout", "cancel"]),
        # The signal arrives when the code has left all but this many calls.
        "depth": rng.randint(0, len(calls)),
        "replays": rng.random() < 0.5,
    }


async def give_up(run, case, steps):
    if case["wait"] == "signal":
        wait = run.signal("x")
    else:
        join = run.all if case["wait"] == "all" else run.any
        wait = join("join", await run.start_signal("x"), *steps)
    with pytest.raises((TimeoutError, asyncio.CancelledError)):
        await limit(wait, case["timeout"])
    if case["wait"] != "signal":
        # A join's member keeps a signal that arrives before the cluster knows of the timeout.
        await run.now("written")


async def limit(wait, form):
    if form == "wait_for":
        await asyncio.wait_for(wait, 0.5)
    elif form == "timeout":
        async with asyncio.timeout(0.5):
            await wait
    else:
        task = asyncio.ensure_future(wait)
        await asyncio.wait([task], timeout=0.5)
        task.cancel()
        await task


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(each, marks=pytest.mark.long) for each in (1, 2, 3))]
)
async def test_a_wait_that_was_given_up_leaves_its_signal(app, seed):
    print("seed", seed)
    rng = random.Random(seed)

    async def enter(run, case, depth):
        sent, steps = asyncio.Event(), []
        if depth == len(case["calls"]):
            if case["wait"] == "any with a step":
                steps.append(await run.start_step("slow", sent.wait))
            await give_up(run, case, steps)
        elif case["calls"][depth] == "step":
            await run.step("call", enter, run, case, depth + 1)
        else:
            await run.effect("call", lambda _: enter(run, case, depth + 1))
        if depth == case["depth"]:
            await run.step("send", waiting.handle(run.id).signal, "x", 7)
        sent.set()
        for step in steps:
            await step.result()

    @app.task(backoff=0)
    async def waiting(run: Run, case: dict):
        await enter(run, case, 0)
        if case["replays"]:
            replay(run)
        return await run.signal("again", "x", timeout=5)

    cases = [generate(rng) for _ in range(CASES)]
    async with app.worker():
        calls = (waiting.call(case, timeout=60) for case in cases)
        results = await asyncio.gather(*calls, return_exceptions=True)
    assert [each for each in zip(cases, results, strict=True) if each[1] != 7] == []
