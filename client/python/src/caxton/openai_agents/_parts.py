"""Stores an outcome that is too large for one entry, such as an image, as several values."""

import hashlib
import json
from functools import partial
from typing import Any

from caxton.openai_agents._values import pack, unpack
from caxton.run.run import Run

_PART_BYTES = 900_000
# Each replay reads the whole history, so larger results belong in an object store.
_BYTES_MAX = 8 << 20


async def split(run: Run, outcome: dict[str, Any]) -> dict[str, Any]:
    if run._live.agent.references._store or not _PART_BYTES < len(json.dumps(outcome)) < _BYTES_MAX:
        return outcome
    text, keys = pack(outcome), []
    for start in range(0, len(text), _PART_BYTES):
        part = text[start : start + _PART_BYTES]
        # An interrupted try may have left the parts of another outcome.
        key = hashlib.sha256(f"{start}{part}".encode()).hexdigest()[:12]
        keys.append((await run._value(key, partial(json.dumps, part))).key)
    return {"parts": keys}


def joined(run: Run, outcome: dict[str, Any]) -> dict[str, Any]:
    parts = [json.loads(run._live.history.entries[key].result) for key in outcome.get("parts", ())]
    return unpack("".join(parts)) if parts else outcome
