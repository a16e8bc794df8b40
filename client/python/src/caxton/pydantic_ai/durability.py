"""The capability that makes a Pydantic AI agent durable."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping
from typing import Any, Literal

from pydantic_ai import (
    AgentRunResult,
    DeferredToolRequests,
    DeferredToolResults,
    ModelRetry,
    RunContext,
    ToolCallPart,
    ToolDefinition,
    ToolDenied,
    UsageLimitExceeded,
)
from pydantic_ai.agent import EventStreamHandler
from pydantic_ai.capabilities import WrapRunHandler, WrapToolExecuteHandler
from pydantic_ai.durable_exec import (
    BaseDurabilityCapability,
    DurabilityEngineSpec,
    conversation_id_from_run_id,
)
from pydantic_ai.exceptions import ToolRetryError
from pydantic_ai.models import Model
from pydantic_core import to_json

from caxton import _codec
from caxton._agent_owner import _handler, delaying_submitter, join_submitter
from caxton._approval_text import permits_for, shortened
from caxton._engine.spawns import reject_if_spawned
from caxton._engine.thread_hooks import starter
from caxton._engine.timed_tools import TimedTool
from caxton._failures.causes import extended
from caxton._log import log
from caxton.charge import Charge
from caxton.errors import FinalFailure, HandlerExit, PayloadError
from caxton.pydantic_ai import _keys
from caxton.pydantic_ai._backend import (
    METADATA_KEY,
    EffectBackend,
    Options,
    checked,
    reports_timeout,
)
from caxton.pydantic_ai._codec import AliasCodec
from caxton.pydantic_ai._events import SignalWaiter
from caxton.pydantic_ai._metering import Charges, Metering, Units
from caxton.pydantic_ai._reruns import tool_call, warn_of_open_requests
from caxton.run.questions import QuestionOptions
from caxton.run.run import Run, current_run


class CaxtonDurability(BaseDurabilityCapability[Any]):
    """Records an agent's model and tool calls whenever it runs inside a Caxton task.

    Each try of a model call reserves `charges`, and is then charged its tokens or what a function
    in `units` computes. `model_options` and `tool_options` are passed to
    `Run.effect`, and `approval_options` to `Run.ask`.
    """

    engine_spec = DurabilityEngineSpec(
        engine_name="Caxton",
        durable_unit_noun="effect",
        durable_container_noun="task",
        codec=AliasCodec(),
        serialization_failure=lambda error: PayloadError(f"the result is not JSON: {error}"),
        tool_config_key=METADATA_KEY,
        control_flow_error_types=(HandlerExit,),
        # These would run without being recorded.
        unsupported_runtime_toolset_kinds=frozenset({"function", "mcp", "dynamic"}),
    )

    def __init__(
        self,
        *,
        charges: Charges = (),
        units: Units | None = None,
        model_options: Options | None = None,
        tool_options: Options | None = None,
        approval_options: QuestionOptions | Literal[False] | None = None,
        name: str | None = None,
        models: Mapping[str, Model] | None = None,
        event_stream_handler: EventStreamHandler[Any] | None = None,
    ) -> None:
        super().__init__(name=name, models=models, event_stream_handler=event_stream_handler)
        metering = Metering([charges] if isinstance(charges, Charge) else charges, units or {})
        self._backend = EffectBackend(
            checked(model_options),
            checked(tool_options),
            metering,
            event_stream_handler,
        )
        self._approval_options = approval_options

    @property
    def in_durable_context(self) -> bool:
        return self._current_run() is not None

    def _current_run(self) -> Run | None:
        # An asyncio task has its own context, whereas that of a pool's thread outlives the job.
        if asyncio._get_running_loop():
            join_submitter(self.name)
        return current_run()

    def get_durable_operation_backend(self) -> EffectBackend:
        return self._backend

    def get_default_run_id(self) -> str | None:
        run = self._current_run()
        return _keys.next_run_id(run, self.name) if run and run.id else None

    def get_default_conversation_id(self, run_id: str) -> str | None:
        return conversation_id_from_run_id(run_id) if self.in_durable_context else None

    async def wrap_run(
        self, ctx: RunContext[Any], *, handler: WrapRunHandler
    ) -> AgentRunResult[Any]:
        if self._current_run() is None:
            reject_if_spawned(self.name)
            # Not an error, because any task may await this thread's reply in an effect.
            if _handler(starter()):
                log.warning("a replay repeats agent '%s', unless an effect awaits it", self.name)
            return await handler()
        with delaying_submitter():
            token = _keys.agent_run.set(await _keys.begin(self.name, ctx))
            try:
                return await super().wrap_run(ctx, handler=handler)
            finally:
                _keys.agent_run.reset(token)

    async def wrap_tool_execute(
        self,
        ctx: RunContext[Any],
        *,
        call: ToolCallPart,
        tool_def: ToolDefinition,
        args: dict[str, Any],
        handler: WrapToolExecuteHandler,
    ) -> Any:
        execute = super().wrap_tool_execute(
            ctx, call=call, tool_def=tool_def, args=args, handler=handler
        )
        if (tool_def.metadata or {}).get(METADATA_KEY) is not False or not (run := current_run()):
            with tool_call.set(call):
                return await execute
        place = _keys.agent_run.get().prefix, ctx.run_step, call.tool_name, call.tool_call_id
        with (tool := TimedTool(run._live, "/".join(map(str, place)))).running():
            try:
                return await execute
            except (ModelRetry, ToolRetryError) as error:
                message = error if isinstance(error, ModelRetry) else error.tool_retry.content
                if reports_timeout(message):
                    tool.check_timeout()
                raise

    async def on_run_error(
        self, ctx: RunContext[Any], *, error: BaseException
    ) -> AgentRunResult[Any]:
        if self.in_durable_context and type(error) is UsageLimitExceeded:
            # Another attempt would replay the same usage.
            raise extended(error, "UsageLimitExceeded", FinalFailure) from error
        raise error

    async def durable_sleep(self, seconds: float) -> None:
        run, agent_run = current_run(), _keys.agent_run.get()
        if run is None or agent_run.legacy:
            return await super().durable_sleep(seconds)
        await run.sleep(agent_run.key("sleep"), max(seconds, 0))

    def external_event_waiter(self) -> SignalWaiter | None:
        run = current_run()
        return SignalWaiter(run) if run and run.id else None

    async def handle_deferred_tool_calls(
        self, ctx: RunContext[Any], *, requests: DeferredToolRequests
    ) -> DeferredToolResults | None:
        run, calls = current_run(), requests.approvals
        if run and self._approval_options is False:
            warn_of_open_requests(run._live)
        if run is None or self._approval_options is False or not calls:
            return None
        decisions = await asyncio.gather(
            *(self._ask(run, ctx.run_step, call, requests) for call in calls)
        )
        ids = (call.tool_call_id for call in calls)
        return requests.build_results(approvals=dict(zip(ids, decisions, strict=True)))

    async def _ask(
        self, run: Run, step: int, call: ToolCallPart, requests: DeferredToolRequests
    ) -> bool | ToolDenied:
        options = (self._approval_options or QuestionOptions()).copy()
        agent_run = _keys.agent_run.get()
        permits = {"tool": call.tool_name, "args": call.args_as_dict()}
        # Other terms would ask the questions of release 0.2.0 again.
        if options.get("permits") is not None and not agent_run.legacy:
            permits["permits"] = json.loads(_codec.encode_bare(options["permits"], what="permits"))
        options["permits"] = permits_for(permits)
        if options.get("timeout") is not None:
            options.setdefault("default", "no")
        key = agent_run.key("approve", *_keys.tool_call(step, call.tool_call_id))
        text = f"Allow {call.tool_name}({call.args_as_json_str()})?"
        if (reason := requests.metadata.get(call.tool_call_id)) and not agent_run.legacy:
            text += f" {to_json(reason, serialize_unknown=True).decode()}"
        answer = await run.ask(key, shortened(text), choices=("yes", "no"), **options)
        return answer.lower() == "yes" or ToolDenied(f"The call was denied. {answer.note}".strip())
