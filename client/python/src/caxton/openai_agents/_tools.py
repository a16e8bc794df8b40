"""Gives the framework copies of an agent's tools that ask for approval and record their calls."""

import asyncio
import copy
import json
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import replace
from functools import partial
from typing import Any

import agents
from agents import FunctionTool, Tool, ToolGuardrailFunctionOutput
from agents import tool as framework
from agents.tool_context import ToolContext

from caxton._agent_context.values import freeze, thaw
from caxton._agent_keys import AgentRun
from caxton._engine.doubt import in_tool
from caxton._engine.loop_hooks import own_executor
from caxton._engine.timed_tools import TimedTool
from caxton._engine.witnesses import witnesses
from caxton._log import describe, log
from caxton.errors import EffectFailed, PayloadError
from caxton.openai_agents import _approvals
from caxton.openai_agents._calls import (
    Record,
    check,
    has_read_key,
    record_with_context,
    resolved,
)
from caxton.openai_agents._enabled import is_still_enabled
from caxton.openai_agents._guardrails import recorded_guardrails
from caxton.openai_agents._state import State, current, rejection, running, setting

# Attributes of a tool, which its copies keep.
SUB_AGENT, _OPTIONS = "caxton_sub_agent", "caxton_options"
# The provider runs these inside a model call.
_HOSTED = (
    agents.CodeInterpreterTool,
    agents.FileSearchTool,
    agents.HostedMCPTool,
    agents.ImageGenerationTool,
    agents.ProgrammaticToolCallingTool,
    agents.ToolSearchTool,
    agents.WebSearchTool,
)


def with_options(*, record: bool = True, **options: Any) -> Callable[[FunctionTool], FunctionTool]:
    """Overrides the runner's `tool_options`. Without `record`, the tool runs in every replay."""
    check(options)
    if options and not record:
        raise TypeError(f"'{min(options)}' has no effect with record=False")

    def decorate(tool: FunctionTool) -> FunctionTool:
        if not isinstance(tool, FunctionTool) or hasattr(tool, SUB_AGENT):
            raise TypeError("put @with_options above @function_tool")
        setattr(tool := copy.copy(tool), _OPTIONS, options if record else None)
        return tool

    return decorate


def recorded_tool(tool: Tool) -> Tool:
    """A RunState keeps these tools for a later run, so they look their run up when called."""
    state = current.get()
    asks = state is not None and state.settings.approval_options is not False
    if isinstance(tool, agents.HostedMCPTool) and (policy := tool.on_approval_request):
        return replace(tool, on_approval_request=partial(_approvals.decide_hosted, policy))
    if isinstance(tool, agents.HostedMCPTool) and asks:
        return replace(tool, on_approval_request=_approvals.ask_hosted)
    if isinstance(tool, _HOSTED) or (isinstance(tool, agents.ShellTool) and not tool.executor):
        return tool
    if not isinstance(tool, FunctionTool):
        raise rejection(
            f"the calls of a {type(tool).__name__} cannot be recorded. Use a function tool"
        )
    origin = framework.get_function_tool_origin(tool)
    if origin and origin.agent_name and not hasattr(tool, SUB_AGENT):
        raise rejection(unrecorded_agent(origin.agent_name))

    async def needs_approval(wrapper: Any, args: dict[str, Any], id: str) -> bool:
        return await _approvals.is_needed(running(), tool, wrapper, json.dumps(args), id)

    async def invoke(context: ToolContext[Any], arguments: str) -> Any:
        state = running()
        try:
            with setting(witnesses, state.follows), setting(in_tool, True):
                return await _invoke(state, tool, context, arguments)
        finally:
            if state.run._live.ended.done:
                state.await_answer("")

    outer = copy.copy(tool)
    outer.on_invoke_tool, outer.timeout_seconds = invoke, None
    outer.tool_input_guardrails = recorded_guardrails(tool.tool_input_guardrails)
    outer.tool_output_guardrails = recorded_guardrails(tool.tool_output_guardrails)
    if asks and tool.needs_approval is not False:
        gate = partial(_gate, tool, [*outer.tool_input_guardrails])
        outer.tool_input_guardrails.insert(0, agents.ToolInputGuardrail(gate, "caxton_approval"))
        outer.needs_approval = False
    elif callable(tool.needs_approval):
        outer.needs_approval = needs_approval
    return outer


def unrecorded_agent(name: str) -> str:
    return f"agent '{name}' would not be recorded. Import Agent from caxton.openai_agents"


async def _gate(tool: FunctionTool, guardrails: list[Any], data: Any) -> Any:
    state, args, id = running(), data.context.tool_arguments, data.context.tool_call_id
    needed = await _approvals.is_needed(state, tool, data.context, args, id)
    execution = data.context.run_config.tool_execution
    if needed and execution and execution.pre_approval_tool_input_guardrails:
        for guardrail in guardrails:
            if (output := await guardrail.run(data)).behavior["type"] != "allow":
                return output
    if message := await _approvals.tool_denial(state, tool, data.context, needed):
        return ToolGuardrailFunctionOutput.reject_content(message)
    return ToolGuardrailFunctionOutput.allow()


async def _invoke(state: State, tool: FunctionTool, context: Any, arguments: str) -> Any:
    id, options = context.tool_call_id, getattr(tool, _OPTIONS, {})
    if tool.needs_approval is False and (
        message := await _approvals.tool_denial(state, tool, context, needed=False)
    ):
        return message
    # The framework repeats this check only for the original tool.
    if not await is_still_enabled(state, tool, context):
        raise agents.ModelBehaviorError(f"the model called '{tool.name}', which is now disabled")
    key = await state.key(tool.name, "tool", id)
    if hasattr(tool, SUB_AGENT) or options is None:
        inner = None if options is None else State(state.run, state.settings, AgentRun(key), state)
        timed = TimedTool(state.run._live, key)
        with (
            nullcontext() if tool.timeout_seconds is None else timed.running(),
            inner.entered() if inner else setting(current, None),
            nullcontext() if inner else _own_threads(),
        ):
            result = await _within_timeout(tool, context, arguments, timed)
        state.order.add(id, inner.order.resumes if inner else 0)
        return result
    return await _record(state, key, tool, context, arguments)


async def _within_timeout(
    tool: FunctionTool, context: Any, arguments: str, unrecorded: TimedTool | None = None
) -> Any:
    if (seconds := tool.timeout_seconds) is None:
        return await tool.on_invoke_tool(context, arguments)
    work = asyncio.ensure_future(tool.on_invoke_tool(context, arguments))
    try:
        return await asyncio.wait_for(work, seconds)
    except TimeoutError as cause:
        if not work.cancelled():  # The tool itself has raised it.
            return work.result()
        error = agents.ToolTimeoutError(tool.name, seconds)
        if tool.timeout_behavior == "raise_exception" or (not unrecorded and has_read_key()):
            raise error from cause
        if unrecorded:
            unrecorded.check_timeout()
        report = tool.timeout_error_function
        return await resolved(report(context, error)) if report else str(error)


async def _record(state: State, key: str, tool: FunctionTool, context: Any, arguments: str) -> Any:
    options = {**state.settings.tool_options, **getattr(tool, _OPTIONS, {})}
    reportable: list[Exception] = []

    def throw(_: object, error: Exception) -> str:
        reportable.append(error)
        raise error

    # Retries and holds need the exception, which the tool would turn into a message.
    raising = framework.set_function_tool_failure_error_function(copy.copy(tool), throw)
    if options.get("hold_for") is not None:
        raising.timeout_behavior = "raise_exception"

    async def call(own: Any) -> Record:
        with _own_threads():
            result = await _within_timeout(raising, own, arguments)
        # An MCP tool leaves its custom data on the context.
        left = {k: v for k, v in vars(own).items() if vars(context).get(k) is None}
        data = {k: freeze(v) for k, v in left.items() if isinstance(v, dict)}
        return {"result": _stored(tool, result)} | ({"attached": data} if data else {})

    async def message_for(error: Exception) -> str | None:
        return await framework.maybe_invoke_function_tool_failure_error_function(
            function_tool=tool, context=context, error=error
        )

    async def recover(error: Exception) -> Record | None:
        expired = options.get("timeout") is not None and isinstance(error, asyncio.TimeoutError)
        if not (reportable or expired) or isinstance(error, agents.ToolTimeoutError):
            return None
        log.warning("tool '%s' failed: %s", key, describe(error))
        message = await message_for(error)
        return None if message is None else {"result": freeze(message), "error": describe(error)}

    try:
        outcome = await record_with_context(state, key, context, call, options, tool, recover)
    except EffectFailed as failure:
        # Only an operator's verdict has no traceback.
        if failure.traceback or (message := await message_for(failure)) is None:
            raise
        return message
    if "error" in outcome and tool.output_json_schema:
        # Tells the framework, in a replay too, that the message need not match the schema.
        await message_for(RuntimeError(outcome["error"]))
    try:
        vars(context).update({k: thaw(v) for k, v in outcome.get("attached", {}).items()})
    except PayloadError as error:
        raise rejection(
            f"'{key}' attached data to its ToolContext, but {error}. Attach only plain data"
        ) from None
    try:
        return outcome["note"] if "note" in outcome else thaw(outcome["result"])
    except PayloadError as error:
        raise rejection(f"in the result of '{key}', {error}. Restore the class") from None


@contextmanager
def _own_threads() -> Iterator[None]:
    """Tools that wait or call `run_sync` would fill the loop's pool, which all tasks share."""
    pool = ThreadPoolExecutor(thread_name_prefix="caxton-tool")
    try:
        with setting(own_executor, pool):
            yield
    finally:
        pool.shutdown(wait=False)


def _stored(tool: FunctionTool, result: Any) -> Any:
    with suppress(Exception):
        thaw(frozen := freeze(result, strict=True))
        return frozen
    log.warning("the result of '%s' is not plain data, so it is recorded as text", tool.name)
    return str(result)
