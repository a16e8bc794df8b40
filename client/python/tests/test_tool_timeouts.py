"""A model is not told of the timeout of a tool that may have paid, because it would call again."""

import asyncio
import threading

import pytest
from agents import RunConfig, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from pydantic_ai import Tool
from test_pydantic_ai import durable, scripted

from caxton import RunFailed, current_run, openai_agents, pydantic_ai

SECONDS = 0.5


async def ask_pydantic(function, options, timeout):
    tool = Tool(function, name="pay", timeout=timeout, metadata={"caxton": options})
    return (await durable(scripted([], ("pay",)), tool).run("go")).output


async def ask_openai(function, options, timeout):
    tool = function_tool(function, name_override="pay", timeout=timeout)
    model = ScriptedModel([[function_call("pay", {}, call_id="1")], [assistant_message("done")]])
    tools = [openai_agents.with_options(**{"record": False} if options is False else options)(tool)]
    result = await openai_agents.Runner.run(
        openai_agents.Agent(name="clerk", model=model, tools=tools),
        "go",
        run_config=RunConfig(tracing_disabled=True),
    )
    return result.new_items[1].output


ADAPTERS = {"pydantic": (pydantic_ai, ask_pydantic), "openai": (openai_agents, ask_openai)}
CASES = [
    *((way, "framework") for way in ("key", "effect", "held", "search")),
    *(pytest.param(way, "framework", marks=pytest.mark.long) for way in ("child", "sub-agent")),
    *(
        pytest.param(way, "option", marks=pytest.mark.long)
        for way in ("key", "effect", "sub-agent")
    ),
]


@pytest.mark.parametrize(("way", "limit"), CASES)
@pytest.mark.parametrize("name", ADAPTERS)
def test_only_a_tool_that_cannot_have_paid_reports_its_timeout(app, name, way, limit):
    (adapter, ask), keys, tries = ADAPTERS[name], set(), []

    async def send(call):
        keys.add(call.idempotency_key)

    async def send_own():
        await send(adapter.current_call())

    @app.task
    async def payment(run):
        await run.effect("pay", send)

    async def pay():
        if way in ("effect", "child"):
            run = current_run()
            await (run.call("pay", payment) if way == "child" else run.effect("pay", send))
        elif way in ("key", "sub-agent"):
            await (send_own() if way == "key" else ask(send_own, {}, None))
        tries.append(1)
        return "paid" if tries[1:] else await asyncio.Event().wait()

    @app.task(backoff=0)
    async def job(run):
        options = {"hold_for": "ops"} if way == "held" else {}
        if limit == "option":
            return await ask(pay, options | {"timeout": 4 * SECONDS}, None)
        return await ask(pay, options, 4 * SECONDS if way in ("child", "sub-agent") else SECONDS)

    with app.worker():
        handle = job.submit_sync()
        if way == "held":
            handle.answer_sync(handle.question_sync(timeout=30).key, "repeat")
        result = handle.result_sync(30)
    assert (result == "paid", len(keys)) == (way != "search", way not in ("held", "search"))


@pytest.mark.parametrize(
    "way",
    ["effect", *(pytest.param(w, marks=pytest.mark.long) for w in ("sub-agent", "held", "search"))],
)
@pytest.mark.parametrize("name", ADAPTERS)
def test_an_unrecorded_tool_that_may_have_paid_fails_its_run_at_a_timeout(app, name, way):
    (adapter, ask), keys, slow = ADAPTERS[name], [], [True, True]

    async def send():
        if way == "sub-agent":
            keys.append(adapter.current_call().idempotency_key)
        elif way == "held":
            keys.append("none")

    async def pay():
        if way == "effect":
            await current_run().effect("pay", lambda call: keys.append(call.idempotency_key))
        else:
            await ask(send, {"hold_for": "ops"} if way == "held" else {}, None)
        return await asyncio.Event().wait() if slow else "paid"

    @app.task
    async def job(run):
        return await ask(pay, False, 4 * SECONDS)

    with app.worker():
        handle = job.submit_sync()
        for _ in range(0 if way == "search" else 2):
            with pytest.raises(RunFailed, match="exceeded its timeout"):
                handle.result_sync(30)
            slow.pop()
            handle.resume_sync()
        result = handle.result_sync(30)
    assert (result == "paid", len(keys)) == (way != "search", way != "search")


def test_a_thread_does_not_pay_after_its_timeout_was_reported(app):
    paid, told, ended = [], threading.Event(), threading.Event()

    def pay():
        try:
            told.wait(30)
            current_run().sync.effect("pay", lambda call: paid.append(1))
        finally:
            ended.set()

    @app.task(attempts=1)
    async def job(run):
        await ask_pydantic(pay, False, SECONDS)
        told.set()
        return await run.step("later", lambda: ended.wait(30))

    with app.worker():
        assert job.submit_sync().result_sync(30)
    assert not paid
