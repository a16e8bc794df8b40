"""Stores an agent's result that is too large for one entry, such as an image, as several values."""

import base64
import hashlib
import json
import zlib
from functools import partial
from typing import Any, TypeVar

from caxton.run.run import Run

T = TypeVar("T")

_FIELD = "caxton_parts"
_PART_BYTES = 900_000
# Each replay reads the whole history, so larger results belong in an object store.
_BYTES_MAX = 8 << 20


async def split(run: Run, result: T) -> T | dict[str, Any]:
    """Must be called inside the step or effect that returns the result."""
    if run._live.agent.references._store is not None:
        return result
    if not _PART_BYTES < len(data := json.dumps(result).encode()) <= _BYTES_MAX:
        return result
    text, keys = base64.b64encode(zlib.compress(data)).decode(), []
    for start in range(0, len(text), _PART_BYTES):
        part = text[start : start + _PART_BYTES]
        # An interrupted try may have left the parts of another result.
        key = hashlib.sha256(f"{start}{part}".encode()).hexdigest()[:12]
        keys.append((await run._value(key, partial(json.dumps, part), reacts=False)).key)
    return {_FIELD: keys}


def joined(run: Run, result: T) -> T:
    if not isinstance(result, dict) or not isinstance(result.get(_FIELD), list):
        return result
    text = "".join(json.loads(run._live.history.entries[key].result) for key in result[_FIELD])
    whole: T = json.loads(zlib.decompress(base64.b64decode(text)))
    return whole
