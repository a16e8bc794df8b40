"""Builds keys from the user's names and the model's call ids, which no upgrade changes."""

from __future__ import annotations

import asyncio
import inspect
from contextvars import ContextVar
from typing import Any

from pydantic_ai import RunContext
from pydantic_ai import durable_exec as ops

from caxton._agent_keys import AgentRun, begin_agent_run, current_branch, numbered
from caxton._log import log
from caxton.run.run import Run

_NAMES: dict[type, str] = {
    ops.ModelCancelSuspendedResponseId: "cancel",
    ops.ModelCompactMessagesId: "compact",
    ops.ModelCountTokensId: "count-tokens",
    ops.ToolsetGetInstructionsId: "instructions",
    ops.ToolsetGetToolsId: "list-tools",
    ops.ToolsetValidateToolArgumentsId: "validate",
}
_BEFORE_RUN = AgentRun("agent", legacy=True)

agent_run: ContextVar[AgentRun] = ContextVar("caxton_agent_run", default=_BEFORE_RUN)
# A run's id is chosen in its caller's task, but its hooks run in another.
_caller: ContextVar[tuple[str, str, asyncio.Task[Any] | None, object]] = ContextVar(
    "caxton_agent_caller", default=("", "", None, None)
)


def next_run_id(run: Run, name: str) -> str:
    id = numbered(f"{run.id}:{run._live.key_space().prefix}{name}")
    _caller.set((id, current_branch(), asyncio.current_task(), _run_options()))
    return id


def _run_options() -> object:
    """Reads the arguments of `Agent.iter`, which no hook receives before the run's first call."""
    frame = inspect.currentframe()
    while frame := frame.f_back if frame else None:
        if (frame.f_globals.get("__name__"), frame.f_code.co_name) == ("pydantic_ai.agent", "iter"):
            return [frame.f_locals.get(name) for name in ("instructions", "model_settings")]
    log.warning("this version of Pydantic AI hides the instructions that tell equal runs apart")
    return None


async def begin(name: str, context: RunContext[Any]) -> AgentRun:
    id, branch, task, options = _caller.get()
    history = [getattr(part, "content", None) for each in context.messages for part in each.parts]
    input = context.prompt, history
    model = context.model.model_id
    if id != context.run_id:
        return await begin_agent_run(name, input, context=context.deps, options=model)
    return await begin_agent_run(name, input, branch, context.deps, task, (model, options))


def tool_call(step: int, id: str | None) -> tuple[object, ...]:
    if not id:
        return ()
    return (step, id) if agent_run.get().legacy else (id,)


def call_key(
    operation: ops.DurableOperationId, name: str, params: Any, context: RunContext[Any] | None
) -> str:
    run = agent_run.get()
    call = tool_call(context.run_step, context.tool_call_id) if context else ()
    if isinstance(operation, ops.ModelRequestId):
        return run.key("model", *call)
    if isinstance(operation, ops.ToolsetCallToolId):
        return run.key(params.name, "tool", *call)
    if isinstance(operation, ops.EventStreamHandlerId):
        # The kind is part of an event's public JSON form.
        kind = type(params.event).__name__ if run.legacy else params.event.event_kind
        return run.key("event", kind, getattr(params.event, "tool_call_id", None))
    if run.legacy:
        return run.key(name.rpartition(".")[2], name, *call)
    if isinstance(operation, ops.CapabilityOperationId):
        return run.key(operation.operation, "capability", operation.capability_id, *call)
    return run.key(_NAMES.get(type(operation), name), getattr(operation, "toolset_id", ""), *call)
