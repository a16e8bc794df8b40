"""Fits what a framework wants approved into the size limits of a question."""

import hashlib
import json

_BYTES_MAX = 16_000


def shortened(text: str) -> str:
    data = text.encode()
    if len(data) <= _BYTES_MAX:
        return text
    return f"{data[:_BYTES_MAX].decode(errors='ignore')} [{len(data) - _BYTES_MAX} bytes omitted]"


def permits_for(value: object) -> object:
    """A digest binds the approval to a value that is too large to store with it."""
    data = json.dumps(value, sort_keys=True).encode()
    return value if len(data) <= _BYTES_MAX else {"sha256": hashlib.sha256(data).hexdigest()}
