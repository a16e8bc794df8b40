"""Rejects the model calls that each replay would pay for again."""

from typing import Any, cast

from agents import GenerationSpanData, tracing

from caxton.openai_agents._state import rejection
from caxton.run.run import current_run


def watch_model_calls() -> None:
    """Only the trace provider sees the calls of a plain agent, even if tracing is disabled."""
    tracing.set_trace_provider(cast(tracing.TraceProvider, _Watch(tracing.get_trace_provider())))


class _Watch:
    def __init__(self, provider: tracing.TraceProvider) -> None:
        self._wrapped = provider

    def __getattribute__(self, name: str) -> Any:
        if name in ("_wrapped", "create_span"):
            return super().__getattribute__(name)
        return getattr(self._wrapped, name)

    def create_span(self, span_data: Any, *args: Any, **kwargs: Any) -> Any:
        is_model_call = isinstance(span_data, GenerationSpanData | tracing.ResponseSpanData)
        if is_model_call and (run := current_run()) and run._live.key_space() is run._live.root:
            raise rejection(
                "each replay would repeat this model call. Import Agent and Runner from "
                "caxton.openai_agents, or make the call inside run.effect"
            )
        return self._wrapped.create_span(span_data, *args, **kwargs)
