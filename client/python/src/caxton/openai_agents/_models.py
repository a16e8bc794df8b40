"""Records model calls, charges them to budgets and streams their text."""

import asyncio
import inspect
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import replace
from typing import Any

from agents import (
    HostedMCPTool,
    Model,
    ModelBehaviorError,
    ModelProvider,
    ModelResponse,
    ModelSettings,
)

from caxton._engine.keys import KeySpace
from caxton._log import log
from caxton.charge import Charge, _estimates
from caxton.errors import EffectFailed
from caxton.openai_agents import _responses
from caxton.openai_agents._calls import (
    Record,
    current_call,
    may_pass,
    may_pass_without_acting,
    record,
)
from caxton.openai_agents._mcp import is_withdrawn
from caxton.openai_agents._state import State, current, rejection

_TOKENS = {
    "tokens": "total_tokens",
    "input_tokens": "input_tokens",
    "output_tokens": "output_tokens",
}
_PARAMETERS = list(inspect.signature(Model.get_response).parameters)[1:]


class BrokenStream(ModelBehaviorError):
    """The stream ended without a response."""


def recorded_model(model: Any) -> Any:
    is_plain = isinstance(model, Model) and type(model) is not RecordedModel
    return RecordedModel(model) if is_plain else model


class RecordedProvider(ModelProvider):
    def __init__(self, provider: ModelProvider) -> None:
        self._provider = provider

    def get_model(self, model_name: str | None) -> Any:
        return recorded_model(self._provider.get_model(model_name))


class RecordedModel(Model):
    def __init__(self, model: Model) -> None:
        self._wrapped = model

    def __getattribute__(self, name: str) -> Any:
        """Forwards all but the calls, including whatever later versions add to `Model`."""
        if name in ("_wrapped", "get_response", "stream_response"):
            return super().__getattribute__(name)
        return getattr(self._wrapped, name)

    async def get_response(self, *args: Any, **kwargs: Any) -> ModelResponse:
        if (state := current.get()) is None:
            return await self._wrapped.get_response(*args, **kwargs)
        args, kwargs, request = _begin_turn(state, args, kwargs)

        async def call() -> Record:
            response = await self._wrapped.get_response(*args, **kwargs)
            _charge(state, response)
            return _responses.dump_response(response)

        outcome = await _record(state, await state.key("model"), call, request)
        if "events" in outcome:
            raise rejection("this task began with run_streamed, so it cannot continue with run")
        return _responses.load_response(outcome)

    def stream_response(self, *args: Any, **kwargs: Any) -> AsyncIterator[Any]:
        def start() -> AsyncIterator[Any]:
            return self._wrapped.stream_response(*args, **kwargs)

        if (state := current.get()) is None:
            return start()
        args, kwargs, request = _begin_turn(state, args, kwargs)
        return _stream(state, start, request)


def _begin_turn(state: State, args: tuple[Any, ...], kwargs: Record) -> tuple[Any, Record, Record]:
    """Returns the arguments that a plain run would pass, and also all of them by name."""
    state.order.begin_turn()
    request = dict(zip(_PARAMETERS, args, strict=False)) | kwargs
    if isinstance(request["input"], list):
        request["input"] = state.order.sorted(request["input"])
    request["tools"] = [tool for tool in request["tools"] if not is_withdrawn(tool)]
    if state.run._grant.capped_units and request["model_settings"].include_usage is None:
        # With another base URL than OpenAI's, a stream would not report its cost.
        request["model_settings"] = replace(request["model_settings"], include_usage=True)
    return tuple(request.values())[: len(args)], {name: request[name] for name in kwargs}, request


async def _stream(
    state: State, start: Callable[[], AsyncIterator[Any]], request: Record
) -> AsyncIterator[Any]:
    """The framework gets only recorded events, because it cannot take back a failed try's."""
    says = is_heard = state.settings.says and not state.parent and bool(state.run.id)

    async def call() -> Record:
        events, final = [], None
        try:
            async for event in start():
                current_call()._streamed = True
                events.append(_responses.dump_event(event))
                if says and event.type == "response.output_text.delta":
                    state.run.say(event.delta)
                if event.type in ("response.completed", "response.incomplete"):
                    final = event.response
                elif event.type == "response.failed":
                    _charge(state, _responses.streamed_response(event.response))
        except ModelBehaviorError:
            # A truncated response has been paid for, and its last event raises this error again.
            if not events or events[-1][0].get("type") != "response.incomplete":
                raise
        if final is None:
            raise BrokenStream("the model's stream ended without a response") from EOFError()
        _charge(state, _responses.streamed_response(final))
        return _responses.dump_stream(events)

    try:
        outcome = await _record(state, key := await state.key("model"), call, request)
    finally:
        # A call that a guardrail has cancelled still finishes, but must say no more.
        says = False
    if "output" in outcome:
        raise rejection("this task began with run, so it cannot continue with run_streamed")
    recorded, entry = _responses.load_stream(outcome), state.entry(key)
    # Nobody has streamed an operator's response, or one that a fork has inherited.
    if is_heard and entry and (entry.reused or "note" in outcome):
        deltas = (each.delta for each in recorded if each.type == "response.output_text.delta")
        output, speaker = state.run._live.output, KeySpace(entry.key + "/")
        output.say(speaker, outcome.get("note", "".join(deltas)).encode(errors="replace"))
        output.finish(speaker)
    for event in recorded:
        yield event


async def _record(
    state: State, key: str, call: Callable[[], Awaitable[Record]], request: Record
) -> Record:
    settings: ModelSettings = request["model_settings"]
    if settings.timeout is not None:
        raise rejection(
            "ModelSettings.timeout would include waits for budgets and retries. "
            "Use CaxtonRunner(model_options={'timeout': seconds})"
        )
    tries = 1 if settings.retry and settings.retry.max_retries is not None else 5
    # A hosted MCP tool acts inside the model call, and gets no idempotency key.
    acts = any(isinstance(tool, HostedMCPTool) for tool in request["tools"])
    retry_if = may_pass_without_acting if acts else may_pass
    options = {"tries": tries, "backoff": 1, "retry_if": retry_if, **state.settings.model_options}
    charges = state.settings.charges
    if callable(charges):
        assert state.wrapper
        charges = charges(state.wrapper)
    options["charges"] = [*_listed(charges), *_listed(options.get("charges", ()))]
    measured = {*_TOKENS, *state.settings.units}
    options["charges"] += _estimates(state.run._grant, measured, options["charges"])
    live = state.run._live
    state.await_answer(live.key_space().prefix + key)
    try:
        outcome = await record(state, key, call, options, is_model=True)
    except EffectFailed as error:
        vars(error)["_of_model"] = True
        if state.parent:
            state.parent.note_failure(error.key, state)
        raise
    except asyncio.CancelledError:
        # The handler has given up on this agent, and may do its work in another way.
        if not (live.ended.done or live.root.returned):
            state.forget_failures()
        raise
    state.forget_failures()
    return outcome


def _listed(charges: Any) -> list[Charge]:
    return [charges] if isinstance(charges, Charge) else list(charges)


def _charge(state: State, response: ModelResponse) -> None:
    call = current_call()
    for budget, unit in {each[:2] for each in call._reserved if response.usage.total_tokens}:
        try:
            if measure := state.settings.units.get(unit):
                call.spent(budget, unit, measure(response))
            elif unit in _TOKENS:
                call.spent(budget, unit, getattr(response.usage, _TOKENS[unit]))
        except Exception:
            # Failing the call would discard a response that has been paid for.
            log.exception("cannot compute '%s', so its reservation is charged", unit)
