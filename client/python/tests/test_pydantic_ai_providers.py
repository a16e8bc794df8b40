"""Pydantic AI's real clients for the Responses API and MCP."""

import asyncio

import pytest
from responses_server import ResponsesServer, calling

pytest.importorskip("pydantic_ai")

from openai import AsyncOpenAI
from pydantic_ai import Agent
from pydantic_ai.models.openai import OpenAIResponsesModel
from pydantic_ai.providers.openai import OpenAIProvider
from pydantic_ai_passes import passes
from test_pydantic_ai import durable, replayed, scripted

from caxton import Charge
from caxton.pydantic_ai import CaxtonDurability

pytestmark = pytest.mark.long


@pytest.fixture
def server():
    with ResponsesServer() as server:
        yield server


def responses_model(server):
    client = AsyncOpenAI(base_url=server.url, api_key="test", max_retries=0)
    return OpenAIResponsesModel("gpt-5-scripted", provider=OpenAIProvider(openai_client=client))


def test_a_chat_sends_the_same_requests(app, server):
    def pay() -> str:
        return "paid"

    agent = durable(responses_model(server), pay)

    async def chat(run, replay):
        first = await agent.run(calling("pay", "pay"))
        return replay and (await agent.run("Thanks.", message_history=first.all_messages())).output

    plain = Agent(responses_model(server), tools=[pay])
    plain.run_sync("Thanks.", message_history=plain.run_sync(calling("pay", "pay")).all_messages())
    assert passes(app, chat) == [False, "Thanks."]
    assert server.requests[3:] == server.requests[:3]


def test_a_fork_pays_only_for_its_own_calls(app, server):
    log, budgets = [], app.client.budgets

    def pay() -> str:
        log.append("pay")
        return "paid"

    def spent():
        return {budget.unit: budget.spent for budget in budgets.list_sync()}

    for unit in ("input_tokens", "output_tokens", "cents"):
        budgets.put_sync("acme", unit, 1000)
    agent = durable(
        responses_model(server),
        pay,
        charges=[Charge("acme", unit, 100) for unit in ("input_tokens", "output_tokens")],
        model_options={"backoff": 0},
        tool_options={"charges": [Charge("acme", "cents", 5)]},
    )
    ask, server.script = replayed(app, agent), [500]
    with app.worker(cached_runs=0):
        assert (handle := ask.submit_sync(calling("pay"))).result_sync(30) == "paid"
        assert spent() == {"input_tokens": 114, "output_tokens": 106, "cents": 5}
        assert handle.fork_sync("clerk.1/model.2").result_sync(30) == "paid"
        assert spent() == {"input_tokens": 121, "output_tokens": 109, "cents": 5}
        assert handle.fork_sync("clerk.1/run").result_sync(30) == "paid"
        assert spent() == {"input_tokens": 135, "output_tokens": 115, "cents": 10}
    assert (len(server.requests), len(log)) == (6, 2)


def test_mcp_tools_run_once(app):
    log, shop = [], pytest.importorskip("fastmcp").FastMCP("shop")
    from pydantic_ai.mcp import MCPToolset

    @shop.tool
    def pay(cents: int) -> dict:
        log.append(cents)
        return {"share": 10 // cents}

    async def body(*_):
        agent = Agent(
            scripted([], ("pay", {"cents": 5}), ("pay", {"cents": 0})),
            toolsets=[MCPToolset(shop, id="shop")],
            capabilities=[CaxtonDurability(name="clerk")],
        )
        results = await asyncio.gather(agent.run("a"), agent.run("b"))
        return [each.output for each in results]

    expected, log[:] = asyncio.run(body()), []
    assert (passes(app, body), sorted(log)) == ([expected] * 2, [0, 0, 5, 5])
