"""Starts durable agent runs."""

import asyncio
from collections.abc import Coroutine
from contextvars import copy_context
from dataclasses import dataclass
from functools import partial
from typing import Any

import agents
from agents import RunContextWrapper, RunResult, RunResultStreaming

from caxton._agent_keys import AgentRun, begin_agent_run, current_branch
from caxton._agent_owner import delaying_submitter, join_submitter, reject_if_unrecorded
from caxton._runtime import invoke, is_blocking, run_sync
from caxton.openai_agents._calls import check
from caxton.openai_agents._state import Settings, State
from caxton.openai_agents._unrecorded import note_use
from caxton.openai_agents.agent import check_agent, recorded_options
from caxton.run.questions import new_question
from caxton.run.run import current_run


@dataclass(frozen=True, kw_only=True)
class CaxtonRunner(Settings):
    """Replaces `agents.Runner`, and behaves like it outside a Caxton task.

    Each try of a model call reserves `charges`, and is then charged its tokens or what a function
    in `units` computes. `model_options` and `tool_options` are passed to `Run.effect`, and
    `approval_options` to `Run.ask`. With `says`, `run_streamed` writes to the run's output.
    """

    def __post_init__(self) -> None:
        check(self.model_options)
        check(self.tool_options)
        if self.approval_options:
            new_question("", (), self.approval_options)
            if "permits" in self.approval_options:
                raise TypeError("'permits' cannot be set, because it is always the tool call")

    async def run(self, starting_agent: agents.Agent[Any], input: Any, **options: Any) -> RunResult:
        join_submitter(starting_agent.name)
        if (run := current_run()) is None:
            reject_if_unrecorded(starting_agent.name)
            return await agents.Runner.run(starting_agent, input, **options)
        note_use(run, recorded=True)
        options = _prepared(starting_agent, options)
        with delaying_submitter():
            keys = await _begin(starting_agent, input, options)
            with State(run, self, keys).entered():
                return await agents.Runner.run(starting_agent, input, **options)

    def run_sync(self, starting_agent: agents.Agent[Any], input: Any, **options: Any) -> RunResult:
        if current_run() is None:
            (joined := copy_context()).run(join_submitter, starting_agent.name)
            if joined.run(current_run):
                return joined.run(self.run_sync, starting_agent, input, **options)
            reject_if_unrecorded(starting_agent.name)
            return agents.Runner.run_sync(starting_agent, input, **options)
        if not is_blocking():
            raise RuntimeError("run_sync would block the event loop; use 'await Runner.run(...)'")
        result: RunResult = run_sync(invoke(partial(self.run, starting_agent, input, **options)))
        return result

    def run_streamed(
        self, starting_agent: agents.Agent[Any], input: Any, context: Any = None, **options: Any
    ) -> RunResultStreaming:
        if asyncio.current_task():
            join_submitter(starting_agent.name)
        if (run := current_run()) is None:
            reject_if_unrecorded(starting_agent.name)
            return agents.Runner.run_streamed(starting_agent, input, context, **options)
        note_use(run, recorded=True)
        options = _prepared(starting_agent, options | {"context": context})
        keys = asyncio.create_task(_begin(starting_agent, input, options))
        with (state := State(run, self, keys)).entered():
            stream = agents.Runner.run_streamed(starting_agent, input, **options)
        return state.reveal(stream)


Runner = CaxtonRunner()


def _prepared(agent: agents.Agent[Any], options: dict[str, Any]) -> dict[str, Any]:
    check_agent(agent)
    return recorded_options(options | {"run_config": options.get("run_config") or {}})


def _begin(
    agent: agents.Agent[Any], input: Any, options: dict[str, Any]
) -> Coroutine[Any, Any, AgentRun]:
    context = options.get("context")
    context = context.context if isinstance(context, RunContextWrapper) else context
    identity = (
        None if isinstance(input, agents.RunState) else input,
        agent.instructions,
        options["session"] and options["session"].session_id,
        options.get("conversation_id") or options.get("previous_response_id"),
    )
    return begin_agent_run(agent.name, identity, current_branch(), context=context)
