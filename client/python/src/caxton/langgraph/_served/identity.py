"""Describes values in a way that is the same in each process."""

import json
import re
import time
from contextlib import suppress
from dataclasses import is_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any
from uuid import UUID

from langchain_core.messages import BaseMessage
from pydantic import BaseModel
from pydantic_core import to_jsonable_python

from caxton.langgraph._records import digest

_TIME = re.compile(r"\d{4}-\d\d-\d\d[T ][\d:.]{7,}\d(Z|[+-]\d\d:\d\d)?|\b\d{10}(\d{3}|\.\d+)?\b")
_ID = re.compile(r"(?<![0-9A-Za-z])[0-9a-f]{8}[0-9a-f-]*(?![0-9A-Za-z])")
_NOW_SECONDS = 5
_TEXT_MAX, ITEMS_MAX = 1000, 100


def fingerprint(*parts: object) -> str:
    try:
        return digest(canonical(parts).encode())
    except ValueError, RecursionError:  # A task's argument can be any object.
        return ""


def lasting_parts(value: object) -> list[str]:
    """Digests the value without the current time, its ids, and the rest, if it has such parts."""
    with suppress(ValueError, RecursionError):
        timeless = without_now(text := canonical(value))
        parts = timeless, " ".join(_ID.findall(timeless)), _ID.sub("\0", timeless)
        return ["" if each in ("", text) else digest(each.encode())[:16] for each in parts]
    return ["", "", ""]


def canonical(value: Any) -> str:
    """Omits addresses, the order of sets and the ids of messages, and consumes no iterator."""
    if isinstance(value, str | int | float | None):
        return json.dumps(value)
    if isinstance(value, BaseMessage):
        value = {name: part for name, part in value if part and name != "id"}
    elif isinstance(value, BaseModel):
        value = dict(value)
    elif is_dataclass(value):
        value = {name: getattr(value, name, None) for name in value.__dataclass_fields__}
    if isinstance(value, dict | frozendict):
        return "{" + ",".join(sorted(map(canonical, value.items()))) + "}"
    if isinstance(value, list | tuple | set | frozenset):
        parts = [*map(canonical, value)]
        return "[" + ",".join(parts if isinstance(value, list | tuple) else sorted(parts)) + "]"
    if hasattr(value, "__next__"):
        return _text(value)
    return json.dumps(to_jsonable_python(value, fallback=_text, bytes_mode="base64"))


def outline(value: Any, depth: int = 3) -> str:
    """Digests the small plain parts of live data, which may be huge, shared or opaque."""
    kind = type(value)
    if issubclass(kind, str):
        return fingerprint(value[:_TEXT_MAX], value[-_TEXT_MAX:], len(value))[:16]
    if kind is int:
        return fingerprint(hex(value))[:16]  # Python refuses to print a very long decimal.
    if issubclass(kind, int | float | UUID | Decimal | date | PurePath | Enum):
        return fingerprint(str(value))[:16]
    if issubclass(kind, BaseModel) or is_dataclass(kind):
        names = getattr(kind, "model_fields", None) or getattr(kind, "__dataclass_fields__", ())
        value = {name: getattr(value, name, None) for name in names}
    elif not issubclass(kind, dict | frozendict | list | tuple):
        return kind.__name__
    if not depth or len(value) > ITEMS_MAX:
        return kind.__name__
    if not issubclass(type(value), dict | frozendict):
        return fingerprint([outline(each, depth - 1) for each in value])[:16]
    parts = (outline(key) + outline(each, depth - 1) for key, each in dict(value).items())
    return fingerprint(sorted(parts))[:16]


def without_ids(text: str) -> str:
    return _ID.sub("*", text)


def without_now(text: str) -> str:
    """Replaces the timestamps that say what time it is now."""

    def replace(match: re.Match[str]) -> str:
        with suppress(ValueError, OverflowError):
            if ":" in (found := match[0]):
                seconds = datetime.fromisoformat(found).timestamp()
            else:
                seconds = int(found[:10])
            if abs(seconds - time.time()) < _NOW_SECONDS:
                return "\0"
        return match[0]

    return _TIME.sub(replace, text)


def _text(value: object) -> str:
    return re.sub(" at 0x[0-9a-f]+", "", str(value))
