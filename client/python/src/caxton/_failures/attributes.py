"""Stores the plain data in an exception's attributes, and leaves out credentials."""

import json
import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

from caxton._failures import classes
from caxton._failures.responses import get, headers_of, status_of

_DEPTH_MAX = 6
_SECRET = re.compile(
    r"headers?$|^_*(request|config|env|auth|pwd)$|authorization|cookie|credential|passw|passphrase"
    r"|secret|token$|bearer|jwt|signature|(api|access|private).?key",
    re.I,
)
_URL_SECRETS = re.compile(r"(?<=://)[^/]*@|\?.*")
_SAFE_HEADER = re.compile(r"^retry-after|^content-type$|ratelimit|request-?id$")
_FROM_TEXT: dict[type, Callable[[str], Any]] = {
    float: float,
    bytes: bytes.fromhex,
    Decimal: Decimal,
    UUID: UUID,
    date: date.fromisoformat,
    datetime: datetime.fromisoformat,
}


class RecordedHeaders(dict[str, str]):
    def __getitem__(self, name: str) -> str:
        return super().__getitem__(name.lower())

    def __contains__(self, name: object) -> bool:
        return super().__contains__(str(name).lower())

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(name.lower(), default)


@dataclass
class RecordedResponse:
    """Replaces an HTTP client's response object."""

    status_code: int
    headers: RecordedHeaders
    text: str

    def __post_init__(self) -> None:
        self.status = self.status_code
        self.content = self.text.encode(errors="replace")

    def json(self) -> Any:
        return json.loads(self.text)


def safe_headers(source: Any) -> RecordedHeaders:
    return RecordedHeaders(
        each for each in headers_of(source).items() if _SAFE_HEADER.search(each[0])
    )


def encode_all(values: Mapping[Any, Any], size: int, depth: int = 0) -> dict[str, Any]:
    """Skips values that may be secret, are not plain data or need more than `size` bytes."""
    kept = {}
    for name, value in values.items():
        with suppress(Exception):
            if isinstance(value, RecordedHeaders | None) or not _SECRET.search(name):
                encoded = _encode(value, size, depth + 1)
                if len(json.dumps(encoded)) <= size:
                    kept[name] = encoded
    return kept


def _encode(value: Any, size: int, depth: int) -> Any:
    cls = type(value)
    if cls is str:
        return _URL_SECRETS.sub("", value) if re.match(r"[\w+]+://", value) else value
    if value is None or cls in (bool, int):
        return value
    if cls in _FROM_TEXT:
        return [cls.__name__, value.hex() if cls is bytes else str(value)]
    if isinstance(value, Enum):
        return ["enum", classes.name_of(cls), value.name]
    if cls is RecordedHeaders:
        return ["headers", value]
    if cls in (dict, list, tuple):
        if depth > _DEPTH_MAX or len(value) > size:
            raise ValueError("too large")
        if cls is dict:
            return encode_all(value, size, depth)
        return [cls.__name__, *(_encode(each, size, depth + 1) for each in value)]
    if cls.__name__.endswith("Response") and (status := status_of(value)):
        # The public accessors would read a streamed body from the network.
        body = get(value, "_content")
        text = body[: size // 2].decode(errors="replace") if isinstance(body, bytes) else ""
        while len(json.dumps(text)) > size * 3 // 4:
            text = text[: len(text) // 2]
        return ["response", status, safe_headers(value), text]
    raise ValueError("not plain data")


def decode(value: Any) -> Any:
    match value:
        case dict():
            return {name: decode(each) for name, each in value.items()}
        case ["list", *items]:
            return list(map(decode, items))
        case ["tuple", *items]:
            return tuple(map(decode, items))
        case ["enum", cls, name]:
            found = classes.find(cls, Enum)
            return found[-1].__members__.get(name, name) if found else name
        case ["headers", headers]:
            return RecordedHeaders(headers)
        case ["response", status, headers, text]:
            return RecordedResponse(status, RecordedHeaders(headers), text)
        case [name, text]:
            return next(parse(text) for cls, parse in _FROM_TEXT.items() if cls.__name__ == name)
    return value
