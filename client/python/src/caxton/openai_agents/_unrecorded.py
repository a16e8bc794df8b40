"""Rejects the model calls that each replay would pay for again."""

from typing import Any, cast

from agents import GenerationSpanData, tracing

from caxton._log import log
from caxton.openai_agents._state import rejection
from caxton.run.run import Run, current_run

_PROBLEM = (
    "each replay would repeat a model call. Import Agent and Runner from "
    "caxton.openai_agents, or make the call inside run.effect"
)


def watch_model_calls() -> None:
    """Only the trace provider sees the calls of a plain agent, even if tracing is disabled."""
    provider: Any = tracing.get_trace_provider()
    if type(provider) is not _Watch:
        tracing.set_trace_provider(cast(tracing.TraceProvider, _Watch(provider)))


def note_use(run: Run, recorded: bool) -> None:
    """A task that never uses the adapter gets only a warning."""
    watch_model_calls()
    uses = vars(run._live).setdefault("openai_agents_uses", set())
    if not uses and not recorded:
        log.warning(_PROBLEM)
    uses.add(recorded)
    if len(uses) > 1:
        raise rejection(_PROBLEM)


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
            note_use(run, recorded=False)
        return self._wrapped.create_span(span_data, *args, **kwargs)
