"""Output functions and validators run once."""

import re

import pytest

pytest.importorskip("pydantic_ai")

from pydantic import BaseModel, HttpUrl
from pydantic_ai import ModelRetry, RunContext, TextOutput
from pydantic_ai.models.test import TestModel
from pydantic_ai_passes import answer, passes
from test_pydantic_ai import durable, scripted

long = pytest.mark.long


class Ticket(BaseModel):
    number: int
    link: HttpUrl | None = None
    note: str = ""


@pytest.mark.parametrize("link", [None, pytest.param("http://localhost/1", marks=long)])
@pytest.mark.parametrize("streamed", [False, pytest.param(True, marks=long)])
def test_an_output_function(app, link, streamed):
    log, agent = [], durable(TestModel())

    def book(context: RunContext[list], seat: int) -> Ticket:
        log.append(seat)
        context.deps.append(seat)
        return Ticket(number=len(log), link=link)

    async def body(*_):
        if streamed:
            async with agent.run_stream("go", output_type=book, deps=(deps := [])) as result:
                ticket = await result.get_output()
        else:
            ticket = await answer(agent, output_type=book, deps=(deps := []))
        return ticket, ticket.model_fields_set, deps

    assert passes(app, body) == [(Ticket(number=1, link=link), {"number", "link"}, [0])] * 2


@long
@pytest.mark.parametrize("kind", ["validator", "function", "invalid"])
def test_a_retry_is_replayed(app, kind):
    log, agent = [], durable(scripted([]))

    async def check(text: str) -> str:
        log.append(text)
        if len(log) == 1:
            raise Ticket(number="x") if kind == "invalid" else ModelRetry("again")
        return text.upper()

    options = {"output_type": TextOutput(check)} if kind == "function" else {}
    if not options:
        agent.output_validator(check)
    expected, log[:] = agent.run_sync("go", **options).output, []
    assert (passes(app, lambda *_: answer(agent, **options)), len(log)) == ([expected] * 2, 2)


@long
@pytest.mark.parametrize("options", [None, False])
def test_a_result_that_is_not_data(app, options):
    def parse(text: str):
        return re.compile(text)

    agent = durable(scripted([]), output_options=options)
    results = passes(app, lambda *_: answer(agent, output_type=TextOutput(parse)))
    assert results == [re.compile("go")] * 2
