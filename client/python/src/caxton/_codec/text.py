"""The types that are stored as JSON strings."""

import base64
import re
from collections.abc import Callable
from datetime import date, datetime, time, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from caxton._codec.types import Mismatch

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
    """Python does not parse the name of a zone, which Java appends."""
    return text.partition("[")[0]


def _write_datetime(value: datetime) -> str:
    # Java writes whole milliseconds with three digits, and equal values must have equal bytes.
    return re.sub(r"(\.\d{3})000", r"\1", value.isoformat()).replace("+00:00", "Z")


def zone_of(value: datetime | time) -> str:
    """Names a zone of zoneinfo or dateutil, unless its offset says everything about it."""
    name = getattr(value.tzinfo, "key", None) or getattr(value.tzinfo, "_filename", "")
    name = str(name).rpartition("zoneinfo/")[2]
    return "" if name in ("UTC", "Etc/UTC", "GMT") or name.startswith("/") else name


def write_zoned(value: datetime) -> str:
    """Appends the zone as RFC 9557 and Java's ZonedDateTime do."""
    return _write_datetime(value) + (f"[{zone}]" if (zone := zone_of(value)) else "")


def _read_datetime(text: str) -> datetime:
    value = datetime.fromisoformat(_normalize(text))
    name = text.partition("[")[2].removesuffix("]")
    # Java also gives names to fixed offsets, such as GMT+02:00.
    if not name or not value.tzinfo or re.fullmatch(r"(UTC?|GMT)([+-]\d\d:.*)?", name):
        return value
    try:
        zone = ZoneInfo(name)
    except ZoneInfoNotFoundError:
        raise Mismatch(f"the time zone {name} is unknown. Install the tzdata package") from None
    for fold in (0, 1):
        if (local := value.replace(tzinfo=zone, fold=fold)).utcoffset() == value.utcoffset():
            return local
    return value.astimezone(zone)


FORMATS: dict[type, tuple[Callable[[Any], str], Callable[[str], Any]]] = {
    datetime: (_write_datetime, _read_datetime),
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
