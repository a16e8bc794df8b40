"""Each run of a Pydantic AI agent keeps its answer in a replay."""

import asyncio
import random

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import (
    ModelResponse,
    RunContext,
    TextPart,
)
from pydantic_ai.models.function import FunctionModel
from pydantic_ai_passes import answer, passes
from test_pydantic_ai import durable, scripted

from caxton.errors import RetryAfter, RunFailed

long = pytest.mark.long


@pytest.mark.parametrize("prompt", ["{name}", "{name} at {time}", "the same"])
def test_runs_that_start_in_another_order_keep_their_answers(app, prompt):
    log = []

    async def write(_, info):
        log.append(info.instructions)
        return ModelResponse([TextPart(info.instructions)])

    writer = durable(FunctionModel(write))

    async def body(run, replay):
        async def branch(name, late):
            for _ in range(200 * late):
                await asyncio.sleep(0)
            return await answer(writer, prompt.format(name=name, time=replay), instructions=name)

        return await asyncio.gather(branch("alice", replay), branch("bob", not replay))

    assert (passes(app, body), len(log)) == ([["alice", "bob"]] * 2, 2)


@long
def test_runs_after_research_of_different_lengths(app):
    log, written = [], asyncio.Event()
    writer = durable(scripted(log))

    async def slow() -> None:
        await written.wait()

    async def branch(name, *calls):
        await durable(scripted([], *calls), slow, name=name).run("go")
        letter = await answer(writer, name)
        written.set()
        return letter

    letters = passes(app, lambda *_: asyncio.gather(branch("alice", ("slow",)), branch("bob")))
    assert (letters, log) == ([["alice", "bob"]] * 2, ["model"] * 2)


@pytest.mark.parametrize("concurrent", [True, pytest.param(False, marks=long)])
def test_a_collection_in_another_order(app, concurrent):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        runs = (answer(agent, name) for name in ("cab" if replay else "abc"))
        return "".join(await asyncio.gather(*runs) if concurrent else [await each for each in runs])

    assert (passes(app, body), len(log)) == (["abc", "cab"], 3)


def test_a_run_that_took_the_place_of_another_fails_the_task(app):
    agent = durable(scripted([]))

    async def body(run, replay):
        return [await answer(agent, name) for name in ("ba" if replay else "a")]

    with pytest.raises(RunFailed, match="cannot tell them apart"):
        passes(app, body)


@long
def test_deps_that_tools_change_do_not_reorder_runs(app):
    numbers = iter(range(9))

    async def toggle(context: RunContext) -> int:
        context.deps["on"] ^= True
        return next(numbers)

    agent = durable(scripted([], ("toggle",)), toggle)

    async def body(*_):
        deps = {"on": False}
        return [await answer(agent, deps=deps) for _ in range(3)]

    assert passes(app, body) == [["0", "1", "2"]] * 2


@long
def test_an_unrecorded_run_overtakes_a_recorded_one(app):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        async def branch(name, turns):
            for _ in range(turns):
                await asyncio.sleep(0)
            return await answer(agent, name) if replay or name == "alice" else None

        return await asyncio.gather(branch("alice", 200), branch("bob", 0))

    assert (passes(app, body), len(log)) == ([["alice", None], ["alice", "bob"]], 2)


@long
def test_streamed_runs_behind_a_semaphore_with_changing_prompts(app):
    numbers = iter(range(99))

    async def stream(_, info):
        yield f"{info.instructions}:{next(numbers)}"

    agent = durable(FunctionModel(stream_function=stream))

    async def body(run, replay):
        permits = asyncio.Semaphore(3)

        async def branch(name):
            async with permits, agent.run_stream(str(replay), instructions=name) as result:
                return await result.get_output()

        return await asyncio.gather(*map(branch, "abcdefgh"))

    first, second = passes(app, body)
    assert (first, [text[0] for text in first], next(numbers)) == (second, [*"abcdefgh"], 8)


@pytest.mark.parametrize("prompt", ["{name}", "{name} at {time}"])
@long
def test_a_loop_over_a_set_continues_in_another_order(app, prompt):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        answers = []
        # These hashes collide, so the set keeps the order of insertion.
        for _, name in enumerate(set([8, 0] if replay else [0, 8])):
            answers.append((await answer(agent, prompt.format(name=name, time=replay)))[0])
            if not replay:
                break
        return answers

    assert (passes(app, body), len(log)) == ([["0"], ["8", "0"]], 2)


@pytest.mark.parametrize("start", [lambda work: work, asyncio.create_task])
def test_a_daily_prompt_keeps_the_answer_of_each_day(app, start):
    agent = durable(scripted(log := []))

    async def body(run, replay):
        first = await start(answer(agent, "Tuesday" if replay else "Monday"))
        await run.sleep("night", 0.01)
        return first, await start(answer(agent, "Tuesday"))

    assert (passes(app, body), len(log)) == ([("Monday", "Tuesday")] * 2, 2)


def test_a_run_of_the_last_release_precedes_an_equal_new_one(app):
    agent, seen = durable(scripted([])), []
    response = {"kind": "response", "parts": [{"part_kind": "text", "content": "old"}]}

    @app.task(attempts=1)
    async def upgraded(run) -> None:
        if not seen:
            seen.append(await run.effect("clerk.1/model.1", lambda _: response))
        else:
            seen.append([await answer(agent), await answer(agent)])
        if len(seen) < 3:
            raise RetryAfter(0, charged=False)

    with app.worker():
        upgraded.submit_sync().result_sync(30)
    assert seen[1:] == [["old", "go"]] * 2


@pytest.mark.parametrize("seed", [0, 1, *(pytest.param(n, marks=long) for n in range(2, 24))])
def test_edited_prompts_keep_their_answers_unless_they_have_also_moved(app, seed):
    print(f"seed {seed}")
    rng, writer = random.Random(seed), durable(scripted([]))
    names = rng.choice([["ann", "bob", "eve", "kim"], ["A-1007", "A-1008", "B-1009"]])
    shift, concurrent = seed % 2 * rng.randrange(1, len(names)), rng.random() < 0.5

    async def body(run, replay):
        order, verb = (names[shift:] + names[:shift], "Now refund") if replay else (names, "Pay")
        calls = (answer(writer, f"{verb} {name}", deps=n) for n, name in enumerate(order))
        texts = await asyncio.gather(*calls) if concurrent else [await each for each in calls]
        return dict(zip(order, texts, strict=True))

    if shift:
        with pytest.raises(RunFailed, match="in another order"):
            passes(app, body)
    else:
        assert passes(app, body) == [{name: f"Pay {name}" for name in names}] * 2


def test_a_status_that_another_run_once_had_is_no_move(app):
    writer, before = durable(scripted([])), ["ann: in transit", "bob: out for delivery"]

    async def body(run, replay):
        prompts = ["ann: out for delivery", "bob: delivered"] if replay else before
        return [await answer(writer, each) for each in prompts]

    assert passes(app, body) == [before] * 2
