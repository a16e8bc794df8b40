"""Sub-agents that share a context keep their changes when the tools that run them restart."""

import asyncio
import random
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")
pytest.importorskip("agents")

from agents import RunConfig, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from test_pydantic_ai import durable, scripted

from caxton import RetryAfter, RunFailed, openai_agents, pydantic_ai

pytestmark = pytest.mark.long


@pytest.fixture(params=[pydantic_ai, openai_agents], ids=["pydantic_ai", "openai_agents"])
def adapter(request):
    async def fan_out(tool, numbers, context=None):
        """Runs an agent that calls the tool for all numbers in parallel."""
        calls = [(tool.__name__, {"n": n}) for n in numbers]
        if request.param is pydantic_ai:
            return await durable(scripted([], *calls), tool).run("go", deps=context)
        turn = [function_call(*each, call_id=f"c{n}") for n, each in enumerate(calls)]

        class Stateless(ScriptedModel):
            async def get_response(self, **request):
                output = turn if len(request["input"]) == 1 else [assistant_message("done")]
                return await ScriptedModel([output]).get_response(**request)

        agent = openai_agents.Agent("clerk", model=Stateless([]), tools=[function_tool(tool)])
        config = RunConfig(tracing_disabled=True)
        return await openai_agents.Runner.run(agent, "go", context=context, run_config=config)

    return SimpleNamespace(fan_out=fan_out, current_call=request.param.current_call)


def write(notes, event):
    n, stage = event
    notes["count"] = notes.get("count", 0) + 1
    notes["text"] = notes.get("text", "") + f"{n}{stage};"
    notes["least"] = min(notes.get("least", 99), 10 * n - stage)
    notes.setdefault("events", []).append({"n": n})
    if stage == 0:
        notes[n] = []
    notes[n].append(stage)


@pytest.mark.parametrize("seed", range(9))
def test_generated_interruptions_keep_the_order_of_changes(app, adapter, seed):
    """Each outer tool writes in its even stages, and runs a sub-agent in the odd ones."""
    rng, stages = random.Random(seed), [iter(range(5)) for _ in range(3)]
    events = [(n, next(stages[n])) for n in rng.sample([0, 1, 2] * 5, 15)]
    stops = sorted(rng.sample([i + 1 for i, (_, stage) in enumerate(events) if stage % 2], 2))
    done, paid, results, expected = set(), [], [], {}
    print(seed, events, stops)

    async def turn(event):
        index = events.index(event)
        while not done.issuperset(events[:index]) or (stops and index >= stops[0]):
            await asyncio.sleep(0.01)

    @app.task
    async def job(run) -> None:
        async def inner(n: int):
            await turn(event := divmod(n, 10))
            paid.append(event)
            write(notes, event)

        async def outer(n: int):
            for stage in range(5):
                await asyncio.sleep(rng.choice([0, 0, 0.1]))
                if stage % 2:
                    own = [context, notes, {"shared": notes, "n": n}][seed % 3]
                    own = None if seed == 7 else own
                    await adapter.fan_out(inner, [10 * n + stage], own)
                else:
                    await turn((n, stage))
                    write(notes, (n, stage))
                done.add((n, stage))

        context = {"notes": (notes := {})}
        if seed >= 6:  # The tools only capture the notes.
            context = {}
        await adapter.fan_out(outer, range(3), context)
        results.append(notes)
        if len(results) == 1:
            raise RetryAfter(0, charged=False)

    handle = job.submit_sync()
    while stops:
        with app.worker(grace=0):
            until(lambda: len(done) == stops[0])
        del stops[0]
    with app.worker():
        handle.result_sync(30)
    for event in events:
        write(expected, event)
    assert results == [expected] * 2
    assert paid == [each for each in events if each[1] % 2]


@pytest.mark.parametrize("adapter", [pydantic_ai], indirect=True)
def test_sub_agents_that_outlast_a_failed_sibling_keep_their_order(app, adapter):
    began, failed = asyncio.Event(), asyncio.Event()

    @app.task
    async def job(run) -> str:
        def inner(n: int):
            write(notes, (n, 0))

        async def outer(n: int):
            if n == 0:
                began.set()
                await failed.wait()
            await adapter.fan_out(inner, [n], notes)
            await began.wait()
            if not failed.is_set():
                raise ValueError("outage")

        try:
            await adapter.fan_out(outer, range(2), notes := {})
        finally:
            failed.set()
        return notes["text"]

    with app.worker():
        with pytest.raises(RunFailed, match="outage"):
            (handle := job.submit_sync()).result_sync(30)
        handle.resume_sync()
        assert handle.result_sync(30) == "10;00;"


def test_current_call_explains_the_threads_of_a_tool(app, adapter):
    errors = []

    def spread(n: int):
        with ThreadPoolExecutor() as pool:
            errors.append(pool.submit(adapter.current_call).exception())

    @app.task
    async def job(run) -> None:
        await adapter.fan_out(spread, [1])

    with app.worker():
        job.call_sync()
    assert "asyncio.gather" in str(errors[0])
