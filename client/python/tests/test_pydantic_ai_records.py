"""The keys, usage and large results that a Pydantic AI agent records."""

import asyncio
import random

import pytest

pytest.importorskip("pydantic_ai")

from pydantic_ai import (
    Agent,
    BinaryContent,
    RunContext,
    RunUsage,
    Tool,
    UsageLimitExceeded,
    UsageLimits,
)
from pydantic_ai.models.test import TestModel
from pydantic_ai_passes import answer, passes
from test_pydantic_ai import durable, replayed, scripted

long = pytest.mark.long


def test_the_recorded_keys(app):
    tool = Tool(lambda: "paid", name="pay", requires_approval=True)
    ask = replayed(app, durable(scripted([], ("pay", {}, "call-1")), tool))
    with app.worker():
        handle = ask.submit_sync("go")
        handle.answer_sync(handle.question_sync().key, "yes")
        handle.result_sync()
    names = ["run", "model.1", "approve-15e5ba5876.1", "pay-1b807c915d.1", "model.2"]
    assert [e.key for e in handle.history_sync()][:-1] == [f"clerk.1/{name}" for name in names]


@pytest.mark.parametrize(
    ("limit", "fails"), [(4, False), pytest.param(50, False, marks=long), (50, True)]
)
@pytest.mark.parametrize("recorded", [True, pytest.param(False, marks=long)])
def test_the_usage_of_parallel_sub_agents(app, limit, fails, recorded):
    log, limits = [], UsageLimits(request_limit=limit)
    inner = (durable if recorded else Agent)(scripted(log))

    async def delegate(context: RunContext) -> None:
        for _ in range(2):
            await answer(inner, usage=context.usage, usage_limits=limits)
        if fails:
            raise ValueError("closed")

    agent = durable(scripted(log, *[("delegate",)] * (1 if fails else 4)), delegate)

    async def body(*_):
        result = await answer(agent, usage=(usage := RunUsage()), usage_limits=limits)
        return isinstance(result, UsageLimitExceeded), usage

    expected, log[:] = asyncio.run(body()), []
    assert passes(app, body) == [expected] * 2
    assert len(log) == expected[1].requests == (3 if fails else min(limit, 10))


@pytest.mark.parametrize("size", [800_000, pytest.param(5_000_000, marks=long)])
def test_a_large_image_needs_no_object_store(app, size):
    log, image = [], random.Random(1).randbytes(size)

    def photo() -> BinaryContent:
        log.append("photo")
        return BinaryContent(image, media_type="image/png")

    async def body(*_):
        result = await durable(TestModel(custom_output_text="Seen."), photo).run("go")
        return result.all_messages()[2].parts[0].content.data == image

    assert (passes(app, body), log) == ([True] * 2, ["photo"])
