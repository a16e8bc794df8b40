import asyncio
import sys
from contextlib import suppress

import agents
import mcp
import openai
import pytest
from responses_server import calling

from caxton.openai_agents import Agent, Runner
from openai_agents.support import answer, ask, long, paid, pay

MCP_SERVER = """
import sys
from mcp.server.mcpserver import MCPServer
server = MCPServer("bank")
@server.tool()
def wire() -> str:
    with open(sys.argv[1], "a") as ledger:
        ledger.write("x")
    return "wired"
server.run()
"""


@long
def test_an_mcp_tool_is_approved_and_called_once(start, tmp_path):
    command = {"command": sys.executable, "args": ["-c", MCP_SERVER, str(tmp_path / "ledger")]}

    async def wire():
        async with agents.mcp.MCPServerStdio(
            command, require_approval="always", client_session_timeout_seconds=60
        ) as server:
            return await ask(Agent("clerk", mcp_servers=[server]), calling("wire"))

    answer(handle := start(wire), "yes")
    assert "wired" in handle.result_sync(60)
    assert (tmp_path / "ledger").read_text() == "x"


@long
def test_a_hosted_mcp_call_is_asked_about(start, api):
    request = {"id": "a", "name": "wire", "arguments": "{}", "server_label": "bank"}
    api.script.append([request | {"type": "mcp_approval_request"}])
    tool = agents.HostedMCPTool({"type": "mcp", "server_label": "bank", "server_url": api.url})
    handle = start(lambda: ask(Agent("clerk", tools=[tool]), "hi"))
    assert answer(handle, "no") == "Allow bank.wire({})?"
    handle.result_sync(20)
    assert api.requests[1]["input"][-1]["approve"] is False


@long
@pytest.mark.parametrize(("status", "requests"), [(503, 3), (504, 2)])
def test_a_hosted_mcp_call_is_decided_once_and_not_retried_in_doubt(start, api, status, requests):
    request = {"id": "a", "name": "wire", "arguments": "{}", "server_label": "bank"}
    api.script += [[request | {"type": "mcp_approval_request"}], status]
    config = {"type": "mcp", "server_label": "bank", "server_url": api.url}
    tool = agents.HostedMCPTool(config, lambda _: {"approve": bool(pay())})

    async def wire():
        with suppress(openai.APIStatusError):
            await ask(Agent("clerk", tools=[tool]), "hi")

    start(wire).result_sync(20)
    assert (paid, len(api.requests)) == ([1], requests)


class Bank(agents.mcp.MCPServer):
    """Offers its tool until it has been called."""

    name = "bank"
    connect = cleanup = list_prompts = get_prompt = None

    async def list_tools(self, *_):
        return [] if paid else [mcp.Tool(name="wire", inputSchema={"type": "object"})]

    async def call_tool(self, name, arguments, meta=None):
        return mcp.types.CallToolResult(content=[{"type": "text", "text": str(pay())}])


@long
@pytest.mark.parametrize("verdict", ["yes", "no"])
@pytest.mark.parametrize("policy", ["always", lambda *_: True])
def test_a_replay_does_not_depend_on_what_a_server_lists_now(start, api, policy, verdict):
    bank = Bank(require_approval=policy, custom_data_extractor=lambda _: {"receipt": 7})
    clerk = Agent("clerk", mcp_servers=[bank])

    async def wire():
        result = await Runner.run(clerk, calling("wire"))
        if result.interruptions:
            state = result.to_state()
            (state.approve if verdict == "yes" else state.reject)(*result.interruptions)
            result = await Runner.run(clerk, state)
        data = [item.custom_data for item in result.new_items if hasattr(item, "output")]
        return result.final_output, data, paid

    expected = str(asyncio.run(wire()))
    paid.clear()
    answer(handle := start(wire), verdict)
    assert (handle.result_sync(20), api.requests[2:]) == (expected, api.requests[:2])
