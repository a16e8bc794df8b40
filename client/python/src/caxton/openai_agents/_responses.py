"""JSON for a model's responses and stream events, in the format of the Responses API."""

from contextlib import suppress
from dataclasses import fields
from typing import Any

import openai
from agents import ModelResponse, Usage
from openai.types.responses import ResponseOutputItem, ResponseStreamEvent

from caxton._agent_context.values import freeze, pack, thaw, unpack
from caxton.errors import PayloadError
from caxton.openai_agents._calls import USAGE, Record


class _Parsed(openai.BaseModel):
    """Its `construct` is as lenient as the client, so that no paid response is rejected."""

    output: list[ResponseOutputItem] | None = None
    event: ResponseStreamEvent | None = None


def dump_response(response: ModelResponse) -> Record:
    others = {k: v for k, v in vars(response).items() if k not in ("output", "usage")}
    return {
        "output": list(map(_json, response.output)),
        "usage": USAGE.dump_python(response.usage, mode="json", warnings=False),
        "attributes": {k: freeze(v) for k, v in others.items() if v or v is False},
    }


def load_response(record: Record) -> ModelResponse:
    response = ModelResponse([], USAGE.validate_python(record.get("usage", {})), None)
    output = [_message(record["note"])] if "note" in record else record["output"]
    response.output = _Parsed.construct(output=output).output or []
    _restore(response, record.get("attributes", {}))
    return response


def dump_event(event: Any) -> list[Any]:
    """Models attach attributes that are not fields, such as whether the turn has ended."""
    attached = (
        {k: freeze(v) for k, v in vars(part).items() if k.startswith("_")} for part in _parts(event)
    )
    return [_json(event), *attached]


def dump_stream(events: list[list[Any]]) -> Record:
    return {"events": pack(events)}


def load_stream(record: Record) -> list[Any]:
    if "note" in record:
        response = {"output": [_message(record["note"])]}
        return [_event({"type": "response.completed", "response": response})]
    return [_event(*each) for each in unpack(record["events"])]


def streamed_response(final: Any) -> ModelResponse:
    names = {each.name for each in fields(Usage)}
    counts = {k: v for k, v in final.usage or () if v and k in names}
    response = ModelResponse([], Usage(), None)
    response.usage = Usage(**{"requests": 1, **counts})
    response.output, response.response_id = final.output, final.id
    return response


def _event(data: Any, *attached: Record) -> Any:
    event = _Parsed.construct(event=data).event
    for part, attributes in zip(_parts(event), attached, strict=False):
        _restore(part, attributes)
    return event


def _parts(event: Any) -> list[Any]:
    response = getattr(event, "response", None)
    parts = (event, response, getattr(response, "usage", None))
    return [part for part in parts if hasattr(part, "__dict__")]


def _restore(target: object, attributes: Record) -> None:
    for name, value in attributes.items():
        # Another version of the framework may not have the class.
        with suppress(PayloadError):
            object.__setattr__(target, name, thaw(value))


def _json(item: Any) -> Any:
    if isinstance(item, dict):
        return item
    return item.model_dump(mode="json", by_alias=True, exclude_unset=True, warnings=False)


def _message(text: str) -> Record:
    content = [{"type": "output_text", "text": text, "annotations": []}]
    return {"type": "message", "role": "assistant", "status": "completed", "content": content}
