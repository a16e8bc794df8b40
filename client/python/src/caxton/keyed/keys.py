"""Addresses one instance of a keyed agent. The Java SDK uses the same conventions."""

import hashlib
import re
from collections.abc import Mapping

from caxton.errors import FinalFailure

_PLAIN = re.compile(r"(?!sha256:)[A-Za-z0-9._:/-]{1,128}")


def checked_key(key: str) -> str:
    if not isinstance(key, str):
        raise TypeError(f"the key of a keyed agent must be a str, not {type(key).__name__}")
    if not 1 <= len(key.encode()) <= 256:
        raise ValueError(f"the key has {len(key.encode())} bytes, but must have 1 to 256")
    return key


def ordering_key(key: str) -> str:
    """Hashes a key that is not a valid ordering key."""
    if _PLAIN.fullmatch(checked_key(key)):
        return key
    return "sha256:" + hashlib.sha256(key.encode()).hexdigest()


def key_of(labels: Mapping[str, str], ordering: str) -> str:
    """Rejects a wrong ordering key, with which calls to one instance could overlap."""
    key = labels.get("key", ordering if _PLAIN.fullmatch(ordering) else "")
    if not key:
        raise FinalFailure(
            "a call to a keyed agent needs a key. Set the task's ordering key, or its label 'key'"
        )
    if ordering not in ("", ordering_key(key)):
        raise FinalFailure(
            f"the ordering key is {ordering!r}, but for the key {key!r} it must be"
            f" {ordering_key(key)!r} or empty"
        )
    return key
