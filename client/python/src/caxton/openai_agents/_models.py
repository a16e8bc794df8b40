"""Records model calls, charges them to budgets and streams their text."""

from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

from agents import Model, ModelBehaviorError, ModelProvider, ModelResponse, ModelSettings

from caxton._log import log
from caxton.charge import Charge
from caxton.openai_agents import _responses
from caxton.openai_agents._calls import Record, current_call, may_pass, record
from caxton.openai_agents._state import State, current, rejection

_TOKENS = {
    "tokens": "total_tokens",
    "input_tokens": "input_tokens",
    "output_tokens": "output_tokens",
}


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

        async def call() -> Record:
            response = await self._wrapped.get_response(*args, **kwargs)
            _charge(state, response)
            return _responses.dump_response(response)

        outcome = await _record(state, call, kwargs.get("model_settings") or args[2])
        if "events" in outcome:
            raise rejection("this task began with run_streamed, so it cannot continue with run")
        return _responses.load_response(outcome)

    def stream_response(self, *args: Any, **kwargs: Any) -> AsyncIterator[Any]:
        def start() -> AsyncIterator[Any]:
            return self._wrapped.stream_response(*args, **kwargs)

        state = current.get()
        return _stream(state, start, kwargs.get("model_settings") or args[2]) if state else start()


async def _stream(
    state: State, start: Callable[[], AsyncIterator[Any]], settings: ModelSettings
) -> AsyncIterator[Any]:
    """The framework gets only recorded events, because it cannot take back a failed try's."""
    says = state.settings.says and not state.parent and bool(state.run.id)

    async def call() -> Record:
        events, final = [], None
        async for event in start():
            events.append(_responses.dump_event(event))
            if says and event.type == "response.output_text.delta":
                state.run.say(event.delta)
            if event.type in ("response.completed", "response.incomplete"):
                final = event.response
        if final is None:
            raise BrokenStream("the model's stream ended without a response") from EOFError()
        _charge(state, _responses.streamed_response(final))
        return _responses.dump_stream(events)

    try:
        outcome = await _record(state, call, settings)
    finally:
        # A call that a guardrail has cancelled still finishes, but must say no more.
        says = False
    if "output" in outcome:
        raise rejection("this task began with run, so it cannot continue with run_streamed")
    for event in _responses.load_stream(outcome):
        yield event


async def _record(
    state: State, call: Callable[[], Awaitable[Record]], settings: ModelSettings
) -> Record:
    if settings.timeout is not None:
        raise rejection(
            "ModelSettings.timeout would include waits for budgets and retries. "
            "Use CaxtonRunner(model_options={'timeout': seconds})"
        )
    tries = 1 if settings.retry and settings.retry.max_retries is not None else 5
    options = {"tries": tries, "backoff": 1, "retry_if": may_pass, **state.settings.model_options}
    charges = state.settings.charges
    if callable(charges):
        assert state.wrapper
        charges = charges(state.wrapper)
    options["charges"] = [*_listed(charges), *_listed(options.get("charges", ()))]
    return await record(state, await state.key("model"), call, options)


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
