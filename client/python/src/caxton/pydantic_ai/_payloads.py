"""Converts between the results that are stored and those that Pydantic AI expects."""

import base64
import hashlib
import json
from functools import partial
from typing import Any

from pydantic_ai import ModelResponse, TextPart
from pydantic_ai.durable_exec import JSON_CODEC

from caxton.run.run import Run

_PARTS = "caxton_parts"
_WHOLE_BYTES_MAX = 1_000_000
_PART_BYTES = 512 << 10
# Each replay reads the whole history, so larger results belong in an object store.
_SPLIT_BYTES_MAX = 8 << 20


def from_person(note: Any, is_tool: bool, is_model: bool) -> Any:
    """Release 0.2.0 needed the framework's own encoding as the note, which remains valid."""
    kind = note.get("kind") if isinstance(note, dict) else None
    if is_tool and kind != "tool_return":
        return {"kind": "tool_return", "result": note}
    if is_model and kind != "response":
        text = note if isinstance(note, str) else "" if note is None else json.dumps(note)
        return JSON_CODEC.dump(ModelResponse, ModelResponse([TextPart(text)]))
    return note


async def split(run: Run, payload: object) -> object:
    """Inside an effect, stores a result that is too large for one entry, such as an image."""
    if run._live.agent.references._store is not None:
        return payload
    data = json.dumps(payload).encode()
    if not _WHOLE_BYTES_MAX < len(data) <= _SPLIT_BYTES_MAX:
        return payload
    # An interrupted try may have left the parts of another result.
    digest, keys = hashlib.sha256(data).hexdigest()[:8], []
    for index, start in enumerate(range(0, len(data), _PART_BYTES)):
        keys.append(f"{digest}.{index}")
        text = base64.b64encode(data[start : start + _PART_BYTES]).decode()
        await run._value(keys[-1], partial(json.dumps, text))
    return {_PARTS: keys}


def joined(run: Run, key: str, payload: Any) -> Any:
    if not isinstance(payload, dict) or not isinstance(payload.get(_PARTS), list):
        return payload
    parts = (run._live.history.entries[f"{key}/{part}"].result for part in payload[_PARTS])
    return json.loads(b"".join(base64.b64decode(json.loads(part)) for part in parts))
