"""One resume repairs the parallel tools of a streaming agent, in whatever order they ended."""

import asyncio
import random

import pytest
from test_pydantic_ai import durable

from caxton import EffectFailed, RunFailed

pydantic_ai = pytest.importorskip("pydantic_ai")
models = pytest.importorskip("pydantic_ai.models.test")

SEEDS = [pytest.param(seed, marks=() if seed == 4 else pytest.mark.long) for seed in range(12)]


@pytest.mark.parametrize("seed", SEEDS)
def test_events_are_no_reaction_to_a_failure_but_an_undo_is(app, seed):
    print(f"seed {seed}")
    rng, paid, undoes = random.Random(seed), [], seed % 4 == 3
    down = set(rng.sample(range(12), 3))

    def tool(n):
        delay = rng.choice([0, 0, 0.01, 0.05])

        async def pay():
            await asyncio.sleep(delay)
            if n in down:
                raise ConnectionRefusedError
            paid.append(n)

        return pydantic_ai.Tool(pay, name=f"pay_{'abcdefghijkl'[n]}")

    async def read(context, events):
        async for _ in events:
            pass

    agent = durable(models.TestModel(), *map(tool, range(12)), event_stream_handler=read)

    @app.task
    async def job(run):
        try:
            await agent.run("go")
        except EffectFailed:
            if undoes:
                await run.effect("undo", lambda call: None)
            raise

    with app.worker():
        with pytest.raises(RunFailed):
            (handle := job.submit_sync()).result_sync(30)
        expected = sorted(paid) if undoes else [*range(12)]
        down.clear()
        handle.resume_sync()
        if undoes:
            with pytest.raises(RunFailed):
                handle.result_sync(30)
        else:
            handle.result_sync(30)
    assert sorted(paid) == expected
