"""An agent whose model, tools and guardrails are recorded inside a task."""

import inspect
from dataclasses import dataclass, replace
from typing import Any

import agents
from agents import FunctionTool, RunConfig, RunContextWrapper, TContext, Tool
from agents.tool_context import ToolContext

from caxton.openai_agents._enabled import record_conditions
from caxton.openai_agents._guardrails import recorded_guardrails
from caxton.openai_agents._mcp import offered_tools
from caxton.openai_agents._models import RecordedProvider, recorded_model
from caxton.openai_agents._sessions import RecordedSession
from caxton.openai_agents._state import UNRECORDED_RUN, current, rejection, running
from caxton.openai_agents._tools import SUB_AGENT, recorded_tool, unrecorded_agent
from caxton.run.run import current_run


class Agent(agents.Agent[TContext]):
    """Replaces `agents.Agent`, and behaves like it outside a Caxton task."""

    def __getattribute__(self, name: str) -> Any:
        # Running a clone instead would break tests such as `result.last_agent is billing`.
        value = super().__getattribute__(name)
        if name in ("input_guardrails", "output_guardrails") and current.get():
            value[:] = recorded_guardrails(value)
        if name in ("tools", "handoffs") and current.get():
            record_conditions(name, value)
        if name == "handoffs" and current.get():
            _check_handoffs(value)
        return recorded_model(value) if name == "model" and current.get() else value

    async def get_all_tools(self, run_context: RunContextWrapper[TContext]) -> list[Tool]:
        if current_run() is None:
            return await super().get_all_tools(run_context)
        if state := current.get():
            state.wrapper = state.wrapper or run_context
        return [recorded_tool(tool) for tool in await super().get_all_tools(run_context)]

    async def get_mcp_tools(self, run_context: RunContextWrapper[TContext]) -> list[Tool]:
        listed, state = await super().get_mcp_tools(run_context), current.get()
        return await offered_tools(state, self, listed) if state and self.mcp_servers else listed

    async def get_system_prompt(self, run_context: RunContextWrapper[TContext]) -> str | None:
        # Each model call needs this, whereas loading a RunState also lists the tools.
        if current_run() and (running().wrapper or run_context).usage is not run_context.usage:
            raise rejection(UNRECORDED_RUN)
        return await super().get_system_prompt(run_context)

    def as_tool(self, *args: Any, **kwargs: Any) -> FunctionTool:
        build = super().as_tool
        options = inspect.signature(build).bind(*args, **kwargs).arguments

        async def invoke(context: ToolContext[Any], arguments: str) -> Any:
            own = recorded_options(options) if current.get() else options
            return await build(**own).on_invoke_tool(context, arguments)

        tool = build(**options)
        # Otherwise, the sub-agent inherits the caller's recorded configuration.
        if options.get("run_config") is not None or options.get("session") is not None:
            tool.on_invoke_tool = invoke
        setattr(tool, SUB_AGENT, True)
        return tool


def check_agent(agent: agents.Agent[Any]) -> None:
    if not isinstance(agent, Agent):
        raise rejection(unrecorded_agent(agent.name))


def _check_handoffs(handoffs: list[Any]) -> None:
    for each in handoffs:
        if isinstance(each, agents.Agent):
            check_agent(each)
        elif isinstance(each, agents.Handoff) and type(each.on_invoke_handoff) is not _Transfer:
            each.on_invoke_handoff = _Transfer(each.on_invoke_handoff)


@dataclass
class _Transfer:
    """A handoff can choose any agent while it runs."""

    choose: Any

    async def __call__(self, *args: Any) -> Any:
        target = await self.choose(*args)
        if current.get():
            check_agent(target)
        return target


def recorded_options(options: dict[str, Any]) -> dict[str, Any]:
    session, config = options.get("session"), options.get("run_config")
    config = RunConfig(**config) if isinstance(config, dict) else config
    return options | {
        "session": None if session is None else RecordedSession(session),
        "run_config": config and _recorded_config(config),
    }


def _recorded_config(config: RunConfig) -> RunConfig:
    for name in ("sandbox", "input_queue"):
        if getattr(config, name) is not None:
            raise rejection(f"RunConfig.{name} cannot be recorded, so a task cannot use it")

    own: Any = config.call_model_input_filter

    def filter_sorted(data: Any) -> Any:
        data.model_data.input = running().order.sorted(data.model_data.input)
        return own(data)

    return replace(
        config,
        model=recorded_model(config.model),
        model_provider=RecordedProvider(config.model_provider),
        input_guardrails=recorded_guardrails(config.input_guardrails),
        output_guardrails=recorded_guardrails(config.output_guardrails),
        call_model_input_filter=None if own is None else filter_sorted,
    )
