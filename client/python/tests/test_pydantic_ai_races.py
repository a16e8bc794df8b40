"""Generated concurrent runs: each customer gets their own answer once, or the task is rejected."""

import asyncio
import os
import random
import threading
import time
import uuid
from contextvars import ContextVar

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import ModelResponse, TextPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai_passes import passes as two_passes
from test_pydantic_ai import durable, scripted

from caxton.errors import RetryAfter, RunFailed

SEED = int(os.environ.get("CAXTON_SEED", random.randrange(1 << 30)))
CUSTOMERS = ["ann", "bob", "cyd", "dan"]
PROMPTS = ["{name}", "equal", "{name} at {time}", "at {time}", "{name} in pass {number}"]


async def branches(fetch, ask):
    async def serve(name, progress):
        await ask(await fetch(name))
        progress[name] = "done"

    await asyncio.gather(*map(serve, CUSTOMERS, [{}] * 4, strict=False))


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
            if shape is completed and "{name}" not in prompt:
                # A new customer looks like a new UUID until the recorded one appears.
                passes[-1] = {k: v for k, v in passes[-1].items() if k in passes[0]}
    assert all(name == answer for each in passes for name, answer in each.items()), passes
    assert len(calls) == len(set(calls))


@pytest.mark.long
@pytest.mark.parametrize("names", ["p", "pq", "pp"])
def test_variables_that_differ_in_each_pass_are_not_a_swap(app, names):
    numbers = iter(range(99))

    async def respond(*_):
        return ModelResponse([TextPart(str(next(numbers)))])

    async def ask(name):
        agent, answers = durable(FunctionModel(respond), name=name), []
        _unrelated, _began = asyncio.create_task(asyncio.sleep(0)), time.time_ns()
        for _ in range(2):
            _trace = uuid.uuid4()
            await (await asyncio.create_subprocess_exec("sleep", "0.3")).wait()
            answers.append((await agent.run("idea")).output)
        return answers

    def body(*_):
        return asyncio.gather(*map(ask, names)) if names[1:] else ask(names)

    first, second = two_passes(app, body)
    assert (first, next(numbers)) == (second, 2 * len(names))


async def reports_progress(fetch, ask):
    progress = asyncio.Queue()
    for city in "ab":
        weather = await fetch(city)
        progress.put_nowait(await ask(city + weather))


async def awaits_in_order(fetch, ask):
    for city in "ab":
        request = asyncio.create_task(fetch(city))
        weather = await request
        await ask(city + weather)


async def keeps_a_work_list(fetch, ask):
    cities = asyncio.Queue()
    for city in "ab":
        cities.put_nowait(city)
    while not cities.empty():
        weather = await fetch(city := await cities.get())
        await ask(city + weather)


@pytest.mark.long
@pytest.mark.parametrize("later", [("fog", "snow"), ("sun", "rain")])
@pytest.mark.parametrize("shape", [reports_progress, awaits_in_order, keeps_a_work_list])
def test_a_sequential_loop_replays_in_order(app, shape, later):
    agent, weather = durable(scripted(log := [])), iter(["rain", "sun", *later])

    async def fetch(_):
        await (await asyncio.create_subprocess_exec("sleep", "0.1")).wait()
        return next(weather)

    async def body(*_):
        async def ask(prompt):
            answers.append((await agent.run(prompt)).output)

        answers = []
        await shape(fetch, ask)
        return answers

    assert (two_passes(app, body), len(log)) == ([["arain", "bsun"]] * 2, 2)
