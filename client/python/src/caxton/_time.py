"""Converts durations and times to and from the protocol's milliseconds."""

import math
from datetime import UTC, datetime, timedelta
from typing import TypeAlias

Duration: TypeAlias = float | timedelta

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def seconds(duration: Duration) -> float:
    if isinstance(duration, timedelta):
        return duration.total_seconds()
    if not isinstance(duration, int | float):
        raise TypeError(f"a duration must be a number of seconds or a timedelta, not {duration!r}")
    return duration


def limit(timeout: Duration | None) -> float | None:
    return None if timeout is None else seconds(timeout)


def millis(duration: Duration | None) -> int:
    """Rounds up, so that no wait ends early."""
    return 0 if duration is None else max(0, math.ceil(round(seconds(duration) * 1000, 4)))


def from_wall(wall_millis: int) -> datetime:
    return _EPOCH + timedelta(milliseconds=wall_millis)


def from_optional_wall(wall_millis: int) -> datetime | None:
    return from_wall(wall_millis) if wall_millis else None


def to_wall(time: datetime) -> int:
    if time.tzinfo is None:
        raise ValueError(f"{time} has no time zone; add one, such as tzinfo=timezone.utc")
    return millis(time - _EPOCH)
