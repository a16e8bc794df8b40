"""Output functions and validators are handler code."""

import re

import pytest

pytest.importorskip("pydantic_ai")

from pydantic import BaseModel
from pydantic_ai import ModelRetry, RunContext, TextOutput
from pydantic_ai.models.test import TestModel
from pydantic_ai_passes import answer, passes
from test_pydantic_ai import durable, scripted

long = pytest.mark.long


@pytest.mark.parametrize("streamed", [False, pytest.param(True, marks=long)])
def test_an_output_function_uses_an_effect_and_returns_a_live_object(app, streamed):
    log, agent = [], durable(TestModel(custom_output_text="go"))

    async def body(run, _):
        async def book(context: RunContext[list], text: str):
            await run.effect("book", lambda _: log.append(text))
            return context.deps, re.compile(await run.step("read", lambda: text))

        options = {"output_type": TextOutput(book), "deps": []}
        if streamed:
            async with agent.run_stream("go", **options) as result:
                deps, pattern = await result.get_output()
        else:
            deps, pattern = await answer(agent, **options)
        # A stream copies its output.
        return streamed or deps is options["deps"], pattern

    assert (passes(app, body), log) == ([(True, re.compile("go"))] * 2, ["go"])


@long
def test_a_validator_retries_and_changes_the_variables_of_the_handler(app):
    log, verdicts = [], [True, False]

    async def body(run, _):
        agent, seen = durable(scripted(log)), []

        @agent.output_validator
        async def check(context: RunContext, text: str) -> str:
            seen.append(await run.step(f"check-{context.retry}", lambda: verdicts.pop()))
            if not seen[-1]:
                raise ModelRetry("again")
            return text

        await answer(agent)
        return seen

    assert (passes(app, body), len(log)) == ([[False, True]] * 2, 2)


@long
def test_the_history_holds_a_result_as_json_like_the_last_release(app):
    class Ticket(BaseModel):
        number: int

    async def book() -> Ticket:
        return Ticket(number=1)

    async def body(*_):
        result = await durable(scripted([], ("book",)), book).run("go")
        return result.all_messages()[2].parts[0].content["number"]

    assert passes(app, body) == [1, 1]
