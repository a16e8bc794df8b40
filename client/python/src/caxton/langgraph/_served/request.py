"""Separates a run's configuration from the graph's input."""

from dataclasses import dataclass, is_dataclass
from typing import Any, get_args

from langgraph.graph.state import CompiledStateGraph
from langgraph.pregel import Pregel
from pydantic import BaseModel, ConfigDict, Field, TypeAdapter, ValidationError

from caxton._log import log
from caxton.errors import FinalFailure

_INPUT = "__input__"
_EVENTS = ("messages", "updates", "custom")
# A submitted Command arrives as JSON, which LangGraph would take for new input.
_COMMAND_FIELDS = {"update", "resume", "goto"}
_RESERVED = ("thread_id", "checkpoint_id", "checkpoint_ns", "checkpoint_map", "run_id")


class _Config(BaseModel):
    model_config = ConfigDict(extra="forbid", title="config")

    configurable: dict[str, Any] = {}
    metadata: dict[str, Any] = {}
    tags: list[str] = []
    run_name: str = ""
    recursion_limit: int = Field(1, ge=1)
    max_concurrency: int = Field(1, ge=1)
    stream: str | list[str] = []


@dataclass
class Request:
    input: Any
    config: dict[str, Any]
    context: Any
    stream: list[str]


def stream_modes(stream: Any) -> list[str]:
    modes = [stream] if isinstance(stream, str | bool) else list(stream)
    if modes != ["text"] and not all(mode in _EVENTS for mode in modes):
        raise ValueError(f"stream is {stream!r}, but must be 'text' or a list of {_EVENTS}")
    return modes  # type: ignore[return-value]


def parse(graph: Pregel[Any, Any, Any, Any], input: Any, thread: str, stream: list[str]) -> Request:
    fields: dict[str, Any] = {}
    has_state = isinstance(graph, CompiledStateGraph)
    if isinstance(input, dict) and _INPUT in input:
        fields, input = input, input.pop(_INPUT)
    elif isinstance(input, dict) and has_state and "__root__" not in graph.channels:
        names = {"config", "context"} - graph.channels.keys()
        for name in names & input.keys():
            value = input[name]
            if isinstance(value, dict) and (
                name == "context" or not value or value.keys() & _Config.model_fields
            ):
                fields[name] = input.pop(name)
            else:
                log.warning("the graph ignores its input's '%s', which is not LangGraph's", name)
    if isinstance(input, dict) and input.keys() >= _COMMAND_FIELDS:
        raise FinalFailure(
            "a served graph does not take a Command. Resume it by answering its question, "
            "and edit its state with update_state"
        )
    try:
        if unknown := fields.keys() - {"config", "context"}:
            raise ValueError(f"'{min(unknown)}' cannot accompany {_INPUT}; use config or context")
        config = _Config.model_validate(fields.get("config") or {}).model_dump(exclude_unset=True)
        for part in ("configurable", "metadata"):
            for name, value in config.get(part, {}).items():
                reserved = name in _RESERVED or name.startswith(("__", "caxton_"))
                if reserved and (name, value) != ("thread_id", thread):
                    raise ValueError(
                        f"config.{part}.{name} is {value!r}, but Caxton sets it. "
                        "The run's ordering key names its thread"
                    )
        stream = stream_modes(config.pop("stream", stream))
        if not has_state and _has_class(graph.InputType):
            input = TypeAdapter(graph.InputType).validate_python(input)
        context = fields.get("context")
        if context is not None and _has_class(graph.context_schema):
            context = graph.context_schema(**context)  # type: ignore[misc]
    except (ValueError, TypeError, ValidationError) as error:
        raise FinalFailure(f"the input is invalid: {error}") from None
    return Request(input, config, context, stream)


def _has_class(annotation: Any) -> bool:
    is_model = hasattr(annotation, "model_validate") or is_dataclass(annotation)
    return is_model or any(map(_has_class, get_args(annotation)))
