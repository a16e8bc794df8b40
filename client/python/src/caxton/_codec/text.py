"""The types that are stored as JSON strings."""

import base64
import re
from collections.abc import Callable
from datetime import date, datetime, time, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID

_DURATION = re.compile(r"(-?)P(?=.)(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?")


def _write_duration(value: timedelta) -> str:
    sign = "-" if value < timedelta() else ""
    hours, rest = divmod(abs(value), timedelta(hours=1))
    minutes, rest = divmod(rest, timedelta(minutes=1))
    seconds = f"{rest.total_seconds():f}".rstrip("0").rstrip(".")
    parts = zip((str(hours), str(minutes), seconds), "HMS", strict=True)
    return "PT" + ("".join(sign + count + unit for count, unit in parts if count != "0") or "0S")


def _read_duration(text: str) -> timedelta:
    match = _DURATION.fullmatch(text)
    if not match:
        raise ValueError(text)
    days, hours, minutes, seconds = (float(part or 0) for part in match.groups()[1:])
    value = timedelta(days=days, hours=hours, minutes=minutes, seconds=seconds)
    return -value if match[1] else value


def _normalize(text: str) -> str:
    """Python 3.10 parses neither "Z" nor Java's nanoseconds and zone names."""
    text = text.partition("[")[0].replace("Z", "+00:00")
    return re.sub(r"\.\d+", lambda fraction: fraction[0].ljust(7, "0")[:7], text)


def _write_datetime(value: datetime) -> str:
    # Java writes whole milliseconds with three digits, and equal values must have equal bytes.
    return re.sub(r"(\.\d{3})000", r"\1", value.isoformat()).replace("+00:00", "Z")


FORMATS: dict[type, tuple[Callable[[Any], str], Callable[[str], Any]]] = {
    datetime: (_write_datetime, lambda text: datetime.fromisoformat(_normalize(text))),
    date: (date.isoformat, date.fromisoformat),
    time: (time.isoformat, lambda text: time.fromisoformat(_normalize(text))),
    timedelta: (_write_duration, _read_duration),
    UUID: (str, UUID),
    Path: (str, Path),
    bytes: (
        lambda value: base64.b64encode(value).decode(),
        lambda text: base64.b64decode(text, validate=True),
    ),
}
