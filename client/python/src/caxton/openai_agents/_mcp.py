"""Records which tools MCP servers offered, because a call may change what they list."""

from typing import Any

from agents import Agent, FunctionTool, ModelBehaviorError, Tool
from agents.mcp import MCPUtil
from agents.tool import get_function_tool_origin

from caxton.openai_agents._state import State


async def offered_tools(state: State, agent: Agent[Any], listed: list[Tool]) -> list[Tool]:
    async def servers() -> dict[str, str | None]:
        return {tool.name: _server_name(tool) for tool in listed}

    offered = await state.run.step(await state.key("mcp-tools"), servers)
    now = {tool.name: tool for tool in listed}
    return [now.get(name) or _stand_in(agent, name, server) for name, server in offered.items()]


def is_withdrawn(tool: Tool) -> bool:
    return hasattr(tool, "caxton_withdrawn")


def _server_name(tool: Tool) -> str | None:
    origin = get_function_tool_origin(tool) if isinstance(tool, FunctionTool) else None
    return origin.mcp_server_name if origin else None


def _stand_in(agent: Agent[Any], name: str, server_name: str | None) -> Tool:
    """Takes recorded calls through the server's approvals and guardrails, and makes no new ones."""
    # The framework also delays this slow import.
    import mcp

    async def refuse(*_: object) -> None:
        raise ModelBehaviorError(f"the model called '{name}', which its server no longer offers")

    definition = mcp.Tool.model_validate({"name": name, "inputSchema": {"type": "object"}})
    tools = [MCPUtil.to_function_tool(definition, each, False, agent) for each in agent.mcp_servers]
    tool = next((each for each in tools if _server_name(each) == server_name), tools[0])
    vars(tool).update(on_invoke_tool=refuse, caxton_withdrawn=True)
    return tool
