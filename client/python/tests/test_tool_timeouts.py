"""A model is not told of the timeout of a tool that may have paid, because it would call again."""

import asyncio

import pytest
from agents import RunConfig, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from pydantic_ai import Tool
from test_pydantic_ai import durable, scripted

from caxton import current_run, openai_agents, pydantic_ai

SECONDS = 0.5


async def ask_pydantic(function, options, timeout):
    tool = Tool(function, name="pay", timeout=timeout, metadata={"caxton": options})
    return (await durable(scripted([], ("pay",)), tool).run("go")).output


async def ask_openai(function, options, timeout):
    tool = function_tool(function, name_override="pay", timeout=timeout)
    model = ScriptedModel([[function_call("pay", {}, call_id="1")], [assistant_message("done")]])
    tools = [openai_agents.with_options(**options)(tool)]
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
