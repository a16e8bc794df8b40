"""Pydantic AI agents wait for operators, approvals and signals."""

import asyncio
import json
from contextlib import suppress

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")

import httpx
from pydantic_ai import (
    Agent,
    ApprovalRequired,
    RunContext,
    Tool,
)
from pydantic_ai.capabilities import HandleDeferredToolCalls
from pydantic_ai_passes import answer, failing, passes
from test_pydantic_ai import durable, replayed, scripted

from caxton import current_run
from caxton.errors import CaxtonError, EffectUnknown
from caxton.pydantic_ai import CaxtonDurability

long = pytest.mark.long


@pytest.mark.parametrize(
    ("note", "result"),
    [
        ("paid", "paid"),
        (None, "settled"),
        pytest.param('"paid"', "paid", marks=long),
        pytest.param('{"id":7}', "{'id': 7}", marks=long),
        pytest.param("", "The call succeeded.", marks=long),
        pytest.param('{"kind":"tool_return","result":"paid"}', "paid", marks=long),
    ],
)
def test_a_note_is_the_result_of_a_held_tool(app, note, result):
    log = []

    def refund() -> str:
        log.append("refund")
        raise httpx.ReadTimeout("no response")

    def confirm(handle):
        key = handle.question_sync().key
        if note is not None:
            return handle.answer_sync(key, "done", note=note)

        def settled():
            with suppress(CaxtonError):  # The run may not have been suspended yet.
                handle.settle_sync(key.rpartition("/")[0], "settled")
                return True

        until(settled)

    agent = durable(scripted(log, ("refund",)), refund, tool_options={"hold_for": "support"})
    assert passes(app, lambda *_: answer(agent), confirm) == [result] * 2
    assert log == ["model", "refund", "model"]


@long
def test_a_note_is_the_text_of_a_held_model_call(app):
    agent = durable(failing([], EffectUnknown()), model_options={"hold_for": "support"})

    def confirm(handle):
        handle.answer_sync(handle.question_sync().key, "done", note="Hello.")

    assert passes(app, lambda *_: answer(agent), confirm) == ["Hello."] * 2


@long
def test_an_agent_finishes_beside_a_wait(app):
    agent = durable(scripted(log := [], ("look",)), Tool(lambda: "seen", name="look"))

    def signal(handle):
        until(lambda: len(log) == 2)
        handle.signal_sync("go", 1)

    results = passes(app, lambda run, _: asyncio.gather(answer(agent), run.signal("go")), signal)
    assert results == [["seen", 1]] * 2


@pytest.mark.parametrize("options", [{}, pytest.param({"hold_for": "support"}, marks=long)])
def test_a_tool_starts_once_although_its_sub_agent_needs_approvals(app, options):
    log = []

    def pay(context: RunContext) -> str:
        if not context.tool_call_approved:
            raise ApprovalRequired(metadata={"reason": "large"})
        return "paid"

    async def delegate() -> str:
        log.append("start")
        return await answer(inner) + await answer(inner)

    inner = durable(scripted([], ("pay",)), pay)
    ask = replayed(app, durable(scripted([], ("delegate",)), delegate, tool_options=options))
    with app.worker(cached_runs=0):
        handle = ask.submit_sync("go")
        for _ in range(2):
            question = handle.question_sync()
            assert question.text == 'Allow pay({})? {"reason":"large"}'
            handle.answer_sync(question.key, "yes")
        assert (handle.result_sync(), log) == ("paidpaid", ["start"])


def test_a_resume_token(app):
    tokens = []

    async def send(context, requests, resume_token):
        tokens.append(resume_token)

    def resolve(_):
        until(lambda: tokens)
        id, _, signal = tokens[0].rpartition("/")
        app.remote("twice").handle(id).signal_sync(signal, {"approvals": {"call-1": True}})

    agent = Agent(
        scripted([], ("pay", {}, "call-1")),
        tools=[Tool(lambda: "paid", name="pay", requires_approval=True)],
        capabilities=[HandleDeferredToolCalls(send), CaxtonDurability(name="a")],
    )
    assert (passes(app, lambda *_: answer(agent), resolve), len(tokens)) == (["paid"] * 2, 1)


@long
@pytest.mark.parametrize("cached", [0, 10])
def test_a_held_tool_asks_after_its_worker_stopped_during_a_wait(app, cached):
    log = []

    async def pay() -> str:
        log.append("pay")
        return await current_run().ask("receipt", "Send a receipt?")

    ask = replayed(app, durable(scripted([], ("pay",)), pay, tool_options={"hold_for": "support"}))
    with app.worker(cached_runs=cached):
        question = (handle := ask.submit_sync("go")).question_sync()
    with app.worker():
        handle.answer_sync(question.key, "yes")
        handle.answer_sync(handle.question_sync(timeout=20).key, "done", note="paid")
        assert (handle.result_sync(30), log) == ("paid", ["pay"])


@long
def test_permits_are_added_to_the_tool_call(app):
    tool = Tool(lambda: "paid", name="pay", requires_approval=True)
    ask = replayed(app, durable(scripted([], ("pay",)), tool, approval_options={"permits": "v2"}))
    with app.worker():
        permits = ask.submit_sync("go").question_sync().permits
    assert json.loads(permits) == {"tool": "pay", "args": {}, "permits": "v2"}
