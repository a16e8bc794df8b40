"""Runs each of Pydantic AI's durable operations as an effect."""

from __future__ import annotations

import json
import re
from collections.abc import Awaitable, Callable, Mapping
from contextlib import nullcontext, suppress
from contextvars import ContextVar
from dataclasses import dataclass, replace
from typing import Any, Literal, cast

from pydantic_ai import ModelResponse, RunContext, RunUsage, TextPart, ToolsetTool
from pydantic_ai.durable_exec import (
    JSON_CODEC,
    BoundDurableOperation,
    CacheIdentity,
    DurableOperation,
    DurableOperationId,
    EventStreamHandlerId,
    JournalCallableOperationBackend,
    ModelCompactMessagesId,
    ModelRequestId,
    ResultCodec,
    RoleBasedOperationConfig,
    ToolsetCallToolId,
)

from caxton._agent_owner import missing_call
from caxton._agent_parts import joined, split
from caxton._engine.effect_call import EffectCall, WatchedCall, note_key
from caxton._engine.operations import call_local
from caxton._protocol import pb
from caxton.charge import Charge
from caxton.errors import EffectFailed
from caxton.pydantic_ai import _keys
from caxton.pydantic_ai._deps import ToolDeps
from caxton.pydantic_ai._errors import AgentEffect, as_original
from caxton.pydantic_ai._metering import Metering
from caxton.pydantic_ai._reruns import ToolRerun
from caxton.pydantic_ai._usage import ToolUsage
from caxton.run.options import EffectOptions, tries_for
from caxton.run.run import Run, current_run

Options = Mapping[str, Any]

METADATA_KEY = "caxton"
_SUCCEEDED = "The call succeeded."
_RETRIED: Options = {"tries": 5, "backoff": 1}
# A look-up would have to return Pydantic AI's private encoding of a result.
_OPTIONS = ("tries", "backoff", "timeout", "retry_if", "hold_for", "charges")

_call: ContextVar[EffectCall | None] = ContextVar("caxton_call", default=None)


def current_call() -> EffectCall:
    """Returns the running tool's call, which has its idempotency key."""
    if (call := _call.get()) is None:
        raise missing_call("current_call() needs an agent with CaxtonDurability, inside a task")
    return call


def checked(options: Options | None) -> Options:
    if unknown := set(options or ()).difference(_OPTIONS):
        raise TypeError(f"unknown option '{min(unknown)}'; use {', '.join(_OPTIONS)}")
    return options or {}


class EffectBackend(JournalCallableOperationBackend[Options]):
    def __init__(
        self, model: Options, tools: Options, metering: Metering, on_events: object
    ) -> None:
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
        self._metering, self._on_events = metering, on_events

    def bind(
        self, operation: DurableOperation[Any, Any, Any]
    ) -> BoundDurableOperation[Any, Any, Any]:
        return super().bind(replace(operation, cache_identity=_Parameters(operation.result_codec)))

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
        params, codec = cast(tuple[Any, ResultCodec[Any]], cache_key)
        context = getattr(params, "ctx", None) or getattr(params, "run_context", None)
        is_tool = isinstance(operation_id, ToolsetCallToolId)
        is_model = isinstance(operation_id, ModelRequestId | ModelCompactMessagesId)
        reserved = self._metering.reservations(context) if is_model and context else ()
        measured = []
        if is_model:
            own = [*reserved, *config.get("charges", ())]
            reserved = [*reserved, *self._metering.estimates(run, own)]
            fixed = map(Charge._make, config.get("charges", ()))
            measured = [*reserved, *(c for c in fixed if c.unit in run._grant.capped_units)]
        key = _keys.call_key(operation_id, name, params, context)

        async def metered() -> object:
            payload = await body()
            if measured:
                self._metering.report(current_call(), measured, codec.load(payload))
            return payload

        config = {**config, "charges": [*reserved, *config.get("charges", ())]}
        model = operation_id.model_name if isinstance(operation_id, ModelRequestId) else None
        _keys.agent_run.get().keep_handled_failure(key)
        tool = context if is_tool else None
        # The handler receives a model's events inside the model call.
        handles = self._on_events and isinstance(
            operation_id, EventStreamHandlerId | ModelRequestId
        )
        data = context.deps if context and (is_tool or handles) else None
        code = _function_of(params) if tool else self._on_events if handles else None
        deps = ToolDeps(run, key, data, code, is_tool)
        # Only the event that reports a tool's failure can react to it.
        predetermined = isinstance(operation_id, EventStreamHandlerId) and getattr(
            params.event, "tool_call_id", ""
        ) not in _failed_tools(run)
        return await self._record(
            run, key, metered, config, tool, deps, is_model, model, predetermined
        )

    async def _record(
        self,
        run: Run,
        key: str,
        body: Callable[[], Awaitable[object]],
        config: Options,
        tool: RunContext[Any] | None,
        deps: ToolDeps,
        is_model: bool,
        model: str | None,
        predetermined: bool,
    ) -> Any:
        """Runs `body` as an effect, with its changes to the usage and deps of a `tool`."""
        is_tool = tool is not None
        usage = ToolUsage(tool.usage if tool else RunUsage())

        async def checked_body() -> object:
            payload, call = await body(), current_call()
            may_have_acted = hold_for is not None or live.history.entries[operation.key].unknowns
            # The framework would tell the model, which would call again with a new key.
            if is_tool and _is_timeout(payload) and (may_have_acted or "_read_key" in vars(call)):
                raise TimeoutError("the tool has exceeded its timeout")
            return rerun.added_to(payload) if rerun else payload

        async def call_once(call: EffectCall) -> object:
            call.__class__ = WatchedCall
            if is_tool and hold_for is not None:
                note_key(operation.scope)
            token = _call.set(call)
            try:
                with usage.counting(), rerun.trying() if rerun else nullcontext():
                    payload = await deps.watch(checked_body)
            finally:
                _call.reset(token)
            return await split(run, deps.added_to(usage.added_to(payload)))

        live, tries = run._live, tries_for(call_once, (), config, EffectOptions)
        operation = run._begin(key, pb.ENTRY_KIND_EFFECT, call_once)
        operation.origin.predetermined = predetermined
        rerun = ToolRerun(live, operation.key, tool) if tool else None
        charges, hold_for = config.get("charges", ()), config.get("hold_for")
        effect = AgentEffect(live, operation, tries, Any, charges, None, hold_for, False)
        effect.is_tool, effect.usage, effect.deps = is_tool, usage, deps
        with deps.call():
            try:
                payload = await call_local(live, operation, effect.run)
            except EffectFailed as failure:
                if tool:
                    _failed_tools(run).add(tool.tool_call_id)
                with suppress(ValueError):  # Not every failure has a record.
                    record = json.loads(live.history.entries[operation.key].result)
                    deps.restore(usage.restore(record))
                raise as_original(failure, model) from failure.__cause__
            settled = live.history.entries[operation.key].settled
            if settled.startswith("done") and settled != "done, says the kept result":
                payload = _from_person(payload, is_tool, is_model)
            payload = deps.restore(usage.restore(joined(run, payload)))
            return rerun.restore(payload) if rerun else payload


def _is_timeout(payload: object) -> bool:
    if not isinstance(payload, dict) or payload.get("kind") != "model_retry":
        return False
    return reports_timeout(payload["message"])


def reports_timeout(message: object) -> bool:
    """The framework has no exception type for a tool's timeout."""
    return bool(re.fullmatch(r"Timed out after \S+ seconds\.", str(message)))


def _failed_tools(run: Run) -> set[str | None]:
    ids: set[str | None] = vars(run._live).setdefault("failed_tool_calls", set())
    return ids


def _function_of(params: Any) -> object:
    with suppress(AttributeError):
        return params.tool.call_func.__self__.function
    return None


def _from_person(note: Any, is_tool: bool, is_model: bool) -> Any:
    """Release 0.2.0 needed the framework's own encoding as the note, which remains valid."""
    kind = note.get("kind") if isinstance(note, dict) else None
    if is_tool and kind != "tool_return":
        return {"kind": "tool_return", "result": _SUCCEEDED if note in (None, "") else note}
    if is_model and kind != "response":
        text = note if isinstance(note, str) else "" if note is None else json.dumps(note)
        return JSON_CODEC.dump(ModelResponse, ModelResponse([TextPart(text)]))
    return note


@dataclass
class _Parameters(CacheIdentity[Any]):
    """Gives `execute` an operation's public parameters, instead of their private projection."""

    codec: ResultCodec[Any]

    def project(self, params: Any) -> tuple[object, ...]:
        return params, self.codec
