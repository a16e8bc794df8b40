"""Runs each of Pydantic AI's durable operations as an effect."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from contextvars import ContextVar
from typing import Any, Literal

from pydantic_ai import ModelAPIError, ModelHTTPError, RunContext, ToolsetTool
from pydantic_ai.durable_exec import (
    DurableOperationId,
    EventStreamHandlerId,
    JournalCallableOperationBackend,
    ModelCompactMessagesId,
    ModelRequestId,
    RoleBasedOperationConfig,
    ToolsetCallToolId,
    is_non_retryable,
)

from caxton._engine.effect_call import EffectCall
from caxton._log import describe
from caxton.errors import EffectFailed, FinalFailure
from caxton.pydantic_ai._keys import handled_failure, next_key
from caxton.pydantic_ai._metering import Metering
from caxton.run.run import current_run

Options = Mapping[str, Any]

METADATA_KEY = "caxton"
_RETRIED: Options = {"tries": 5, "backoff": 1}
# A look-up would have to return Pydantic AI's private encoding of a result.
_OPTIONS = ("tries", "backoff", "timeout", "retry_if", "hold_for", "charges")

_call: ContextVar[EffectCall | None] = ContextVar("caxton_call", default=None)


class ModelCallFailed(EffectFailed, ModelAPIError):
    """A model call has used up its tries. As a ModelAPIError, it activates ModelFallback."""

    def __init__(self, key: str, failure: str, model_name: str = "") -> None:
        ModelAPIError.__init__(self, model_name, failure)
        self.key, self.failure = key, failure


def current_call() -> EffectCall:
    """Returns the running tool's call, which has its idempotency key."""
    if (call := _call.get()) is None:
        raise RuntimeError("current_call() needs an agent with CaxtonDurability, inside a task")
    return call


def checked(options: Options | None) -> Options:
    if unknown := set(options or ()).difference(_OPTIONS):
        raise TypeError(f"unknown option '{min(unknown)}'; use {', '.join(_OPTIONS)}")
    return options or {}


class EffectBackend(JournalCallableOperationBackend[Options]):
    def __init__(self, model: Options, tools: Options, metering: Metering) -> None:
        def for_tool(
            operation: DurableOperationId, tool: object, _: str
        ) -> Options | Literal[False]:
            metadata = tool.tool_def.metadata if isinstance(tool, ToolsetTool) else None
            if (own := (metadata or {}).get(METADATA_KEY)) is False:
                return False
            return (
                {**tools, **checked(own)} if isinstance(operation, ToolsetCallToolId) else _RETRIED
            )

        config = RoleBasedOperationConfig[Options](
            model={**_RETRIED, **model}, event={}, capability={}, tool=tools, resolve_tool=for_tool
        )
        super().__init__(agent_name="", config=config)
        self._metering = metering

    def execution_attempt(self) -> int:
        return current_call().number

    async def execute(
        self,
        *,
        operation_id: DurableOperationId,
        name: str,
        body: Callable[[], Awaitable[object]],
        cache_key: tuple[object, ...],
        config: Options,
    ) -> object:
        if (run := current_run()) is None:
            return await body()
        context = next((part for part in cache_key if isinstance(part, RunContext)), None)
        metered = isinstance(operation_id, ModelRequestId | ModelCompactMessagesId)
        reserved = self._metering.reservations(context) if metered and context else ()

        async def call_once(call: EffectCall) -> object:
            token = _call.set(call)
            try:
                payload = await body()
            except Exception as error:
                if _is_permanent(error):
                    raise FinalFailure(describe(error)) from error
                raise
            finally:
                _call.reset(token)
            if reserved:
                self._metering.report(call, reserved, payload)
            return payload

        options: Options = {**config, "charges": [*reserved, *config.get("charges", ())]}
        key = _key(operation_id, name, cache_key, context)
        try:
            if handled := handled_failure(key):
                run._live.handled.add(handled)
            return await run.effect(key, call_once, returns=Any, **options)
        except EffectFailed as failure:
            if isinstance(operation_id, ModelRequestId):
                error = ModelCallFailed(failure.key, failure.failure, operation_id.model_name)
                vars(error).update(vars(failure))
                raise error from failure.__cause__
            raise


def _key(
    operation: DurableOperationId,
    name: str,
    inputs: tuple[object, ...],
    context: RunContext[Any] | None,
) -> str:
    # Pydantic AI's cache key holds live objects and timestamps, so only ids are taken from it.
    tool_call = (context.run_step, context.tool_call_id) if context and context.tool_call_id else ()
    if isinstance(operation, ModelRequestId):
        return next_key("model", *tool_call)
    if isinstance(operation, ToolsetCallToolId):
        return next_key(str(inputs[0]), "tool", *tool_call)
    if isinstance(operation, EventStreamHandlerId):
        return next_key("event", type(inputs[0]).__name__, getattr(inputs[0], "tool_call_id", None))
    return next_key(name.rpartition(".")[2], name, *tool_call)


def _is_permanent(error: Exception) -> bool:
    if isinstance(error, ModelHTTPError):
        return 400 <= error.status_code < 500 and error.status_code not in (408, 409, 429)
    return is_non_retryable(error)
