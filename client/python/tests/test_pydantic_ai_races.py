"""Generated concurrent runs: each customer gets their own answer once, or the task is rejected."""

import asyncio
import os
import random
import threading
import time
from contextvars import ContextVar

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import ModelResponse, TextPart
from pydantic_ai.models.function import FunctionModel
from test_pydantic_ai import durable

from caxton.errors import RetryAfter, RunFailed

SEED = int(os.environ.get("CAXTON_SEED", random.randrange(1 << 30)))
CUSTOMERS = ["ann", "bob", "cyd", "dan"]
PROMPTS = ["{name}", "equal", "{name} at {time}", "at {time}", "{name} in pass {number}"]


async def branches(fetch, ask):
    async def serve(name, progress):
        await ask(await fetch(name))
        progress[name] = "done"

    await asyncio.gather(*map(serve, CUSTOMERS, [{}] * 4))


async def pool(fetch, ask):
    names = iter(CUSTOMERS)

    async def work(number):
        await fetch(f"worker-{number}")
        for name in names:
            await asyncio.wait_for(ask(await fetch(name)), 600)

    await asyncio.gather(work(0), work(1))


async def completed(fetch, ask):
    for future in asyncio.as_completed([fetch(each) for each in CUSTOMERS]):
        await ask(await future)


async def spawned(fetch, ask):
    futures = asyncio.as_completed([fetch(name) for name in CUSTOMERS])
    await asyncio.gather(*[asyncio.create_task(ask(await each)) for each in futures])


@pytest.mark.long
@pytest.mark.parametrize("recorded", [False, True])
@pytest.mark.parametrize("prompt", PROMPTS)
@pytest.mark.parametrize("shape", [branches, pool, completed, spawned])
def test_concurrent_runs(app, shape, prompt, recorded):
    print(f"CAXTON_SEED={SEED}")
    rng = random.Random(f"{SEED} {shape.__name__} {prompt}")
    customer, calls, passes, cut = ContextVar("customer"), [], [], rng.choice([2, 3, 4, 4])
    if shape is branches:
        cut = rng.randint(1, 4)

    async def respond(*_):
        calls.append(customer.get())
        return ModelResponse([TextPart(customer.get())])

    agent = durable(FunctionModel(respond))

    async def io(name: str) -> str:
        done, loop = asyncio.Event(), asyncio.get_running_loop()
        threading.Timer(rng.uniform(0.01, 0.1), loop.call_soon_threadsafe, [done.set]).start()
        await done.wait()
        return name

    @app.task(attempts=1)
    async def serve(run) -> None:
        passes.append(answers := {})
        begun = []

        async def ask(name):
            begun.append(name)
            # The first pass may end before all runs have begun.
            if len(passes) > 1 or recorded or len(begun) <= cut:
                customer.set(name)
                text = prompt.format(name=name, time=f"{time.time():.6f}", number=len(passes))
                answers[name] = (await agent.run(text)).output

        await shape((lambda name: run.step(name, io, name)) if recorded else io, ask)
        if len(passes) == 1:
            raise RetryAfter(0, charged=False)

    with app.worker():
        try:
            serve.submit_sync().result_sync(60)
            assert sorted(passes[-1]) == CUSTOMERS
        except RunFailed as error:
            assert "cannot tell them apart" in str(error)
            assert not recorded
            assert shape is not branches
    assert all(name == answer for each in passes for name, answer in each.items()), passes
    assert len(calls) == len(set(calls))
