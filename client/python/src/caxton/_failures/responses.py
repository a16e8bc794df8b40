"""Reads the response that an exception carries, without importing the client that raised it."""

import re
import time
from contextlib import suppress
from email.utils import mktime_tz, parsedate_tz
from traceback import walk_tb
from typing import Any

_DELAY_SECONDS_MAX = 365 * 86_400
_DELAY_UNITS_PER_SECOND = {"retry-after-ms": 1000, "grpc-retry-pushback-ms": 1000, "retry-after": 1}
_STATUS_PATHS = (
    "status_code",
    "http_status",
    "status",
    "response.status_code",
    "response.status",
    "response.ResponseMetadata.HTTPStatusCode",
)
_HEADER_PATHS = ("response.headers", "response.ResponseMetadata.HTTPHeaders", "headers")


def get(value: Any, path: str) -> Any:
    """Follows attributes and dict keys. Returns None if one is missing or raises."""
    try:
        for name in path.split("."):
            value = value[name] if isinstance(value, dict) else getattr(value, name)
    except Exception:
        return None
    return value


def message_of(error: BaseException) -> str:
    try:
        return str(error)
    except Exception:
        return ""


def members_of(error: BaseException) -> tuple[BaseException, ...]:
    return error.exceptions if isinstance(error, BaseExceptionGroup) else ()


def is_a(value: object, pattern: str) -> bool:
    """Whether the pattern matches the whole name of the value's class or of a base class."""
    return any(re.fullmatch(pattern, cls.__name__) for cls in type(value).__mro__)


def status_of(source: Any) -> int | None:
    with suppress(Exception):
        if is_a(source, "RpcError"):
            return int(source.code().value[0])
    for path in _STATUS_PATHS:
        if isinstance(status := get(source, path), int) and 100 <= status <= 599:
            return int(status)
    return None


def headers_of(source: Any) -> dict[str, str]:
    with suppress(Exception):
        if is_a(source, "RpcError"):
            return {name: str(value) for name, value in source.trailing_metadata()}
    for path in _HEADER_PATHS:
        with suppress(Exception):
            return {name.lower(): str(value) for name, value in get(source, path).items()}
    return {}


def retry_after_of(source: Any) -> float | None:
    headers = headers_of(source)
    for name, per_second in _DELAY_UNITS_PER_SECOND.items():
        text = headers.get(name, "").strip()
        with suppress(Exception):
            if re.fullmatch(r"\d+(\.\d+)?", text):
                delay = float(text) / per_second
            elif date := parsedate_tz(text):
                delay = max(0.0, mktime_tz(date) - time.time())
            else:
                continue
            if delay <= _DELAY_SECONDS_MAX:
                return delay
    return None


def decoded_response(error: BaseException) -> Any:
    """Finds the response in `response.json()` or `json.load(response)`, whose errors omit it."""
    for frame, _ in walk_tb(error.__traceback__):
        name = {"json": "self", "text": "self", "load": "fp"}.get(frame.f_code.co_name)
        if name and status_of(response := frame.f_locals.get(name)):
            return response
    return None
