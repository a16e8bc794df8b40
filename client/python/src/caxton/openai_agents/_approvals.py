"""Asks a person before a tool runs, while the other calls of the turn continue."""

import json
from dataclasses import replace
from typing import Any

from agents import (
    Agent,
    FunctionTool,
    MCPToolApprovalFunctionResult,
    MCPToolApprovalRequest,
    RunConfig,
    Runner,
    ToolErrorFormatterArgs,
    ToolInputGuardrail,
)

from caxton._approval_text import permits_for, shortened
from caxton._log import log
from caxton.openai_agents._calls import Record, record_with_context, resolved
from caxton.openai_agents._state import State, running
from caxton.run.questions import QuestionOptions

# The model reads the same text as without Caxton.
NOT_APPROVED = "Tool execution was not approved."


async def is_needed(state: State, tool: FunctionTool, wrapper: Any, args: str, id: str) -> bool:
    """Records the decision, so that a changed policy cannot run a call that was denied."""
    policy = tool.needs_approval
    if not callable(policy):
        return policy is not False

    async def decide(own: Any) -> Record:
        parsed = await _policy_arguments(tool, args)
        return {"needed": parsed is None or bool(await resolved(policy(own, parsed, id)))}

    key = await state.key("needs-approval", id)
    return bool((await record_with_context(state, key, wrapper, decide, {}, policy))["needed"])


async def _policy_arguments(tool: FunctionTool, args: str) -> dict[str, Any] | None:
    """None if the framework asks without consulting the policy, as it does for coerced values.

    Its rules are private, so a scripted run applies them and stops before the call.
    """
    from agents.testing import ScriptedModel, function_call

    seen = []

    def refuse(_data: Any) -> Any:
        raise RuntimeError(f"this version of openai-agents would run '{tool.name}' unapproved")

    async def stop(_wrapper: Any, parsed: dict[str, Any], _id: str) -> bool:
        seen.append(parsed)
        return True

    probe = FunctionTool("probe", "", {}, tool.on_invoke_tool, needs_approval=stop)
    probe.tool_input_guardrails = [ToolInputGuardrail(refuse)]
    model = ScriptedModel([[function_call("probe", args, call_id="probe")]])
    agent = Agent[None]("probe", model=model, tools=[probe])
    await Runner.run(agent, "", run_config=RunConfig(tracing_disabled=True))
    return seen[0] if seen else None


async def tool_denial(state: State, tool: FunctionTool, context: Any, needed: bool) -> str | None:
    """Returns the message for the model, unless the call is allowed."""
    name, id = tool.qualified_name, context.tool_call_id
    state.order.add(id, needed)
    message = await _denial(state, name, context.tool_arguments, id, needed)
    if message == NOT_APPROVED and (formatter := context.run_config.tool_error_formatter):
        args = ToolErrorFormatterArgs("approval_rejected", "function", name, id, message, context)
        try:
            if (own := await resolved(formatter(args))) and isinstance(own, str):
                return own
        except Exception:
            log.exception("tool_error_formatter failed")
    return message


async def _denial(state: State, name: str, args: str, id: str, needed: bool = True) -> str | None:
    key = await state.key("approve", id)
    # A question still counts after a deployment has removed `needs_approval`.
    if not needed and not state.entry(key):
        return None
    options = (state.settings.approval_options or QuestionOptions()).copy()
    options["permits"] = permits_for({"tool": name, "args": _parsed(args)})
    if options.get("timeout") is not None:
        options.setdefault("default", "no")
    text = shortened(f"Allow {name}({args})?")
    answer = await state.run.ask(key, text, choices=("yes", "no"), **options)
    if answer.lower() == "yes":
        return None
    return f"The call was denied. {answer.note}" if answer.note else NOT_APPROVED


async def ask_hosted(request: MCPToolApprovalRequest) -> MCPToolApprovalFunctionResult:
    call = request.data
    reason = await _denial(running(), f"{call.server_label}.{call.name}", call.arguments, call.id)
    return {"approve": False, "reason": reason} if reason else {"approve": True}


async def decide_hosted(policy: Any, request: MCPToolApprovalRequest) -> Any:
    async def decide(own: Any) -> Record:
        return {"decision": await resolved(policy(replace(request, ctx_wrapper=own)))}

    key = await (state := running()).key("mcp-approval", request.data.id)
    outcome = await record_with_context(state, key, request.ctx_wrapper, decide, {}, policy)
    return outcome["decision"]


def _parsed(args: str) -> Any:
    try:
        # `int` rejects NaN, which is not JSON.
        return json.loads(args, parse_constant=int)
    except ValueError:
        return args
