"""The JSON record of a failure. All SDKs share its fields, except `python`."""

import json
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from traceback import format_exception
from typing import Any

from caxton._failures.causes import capture, rebuild
from caxton._failures.classifier import classify, was_turned_away
from caxton._failures.failed_entries import failed_entries
from caxton._failures.responses import get, members_of, message_of
from caxton.errors import OperationFailed

_RECORD_BYTES_MAX = 32 * 1024
_TEXT = re.compile(
    r"(?:failed, says the \w+: )?(?:(?:[\w.$]+[.$])?(_?[A-Z]\w*)(?:: |$))?(.*)", re.S
)


@dataclass(frozen=True)
class Failure:
    """A recorded failure, which is the same in every pass of a handler."""

    type: str
    """The exception's class name without its module, or empty if there was no exception."""
    message: str
    status: int | None
    retry_after: float | None
    traceback: str
    cause: BaseException = field(compare=False)
    entries: tuple[str, ...] = ()
    """The keys of the recorded failures that caused this one."""
    unread: tuple[tuple[str, str], ...] = ()
    outage: bool = False


def inner_outage(error: BaseException | None, depth: int = 8) -> OperationFailed | None:
    """Returns the recorded failure of a call that was turned away, which may be wrapped."""
    if error is None or not depth:
        return None
    if isinstance(error, OperationFailed):
        return error if error._outage else None
    found = [inner_outage(each, depth - 1) for each in members_of(error) or [error.__cause__]]
    return found[-1] if all(found) else None


def record(error: BaseException, unread: Sequence[tuple[str, str]] = ()) -> bytes:
    """Returns at most 32 KiB, and never raises."""
    found = classify(error)
    delay, trace, entries, outage = found.retry_after, "", [], False
    with suppress(Exception):
        trace = "".join(format_exception(error))
        entries = [each.key for each in failed_entries(error, {})]
        outage = bool(inner_outage(error)) or was_turned_away(error)
    for size, depth in ((8192, 3), (4096, 2), (2048, 1), (512, 0), (256, -1)):
        fields = {
            "type": type(error).__name__[:256],
            "message": message_of(error)[:size],
            "status": found.status,
            "retry_after_millis": None if delay is None else round(delay * 1000),
            "entries": entries or None,
            "unread": dict(unread[-100:]) if unread and size > 256 else None,
            "outage": outage or None,
            "traceback": trace[-2 * size :],
        }
        details = {}
        with suppress(Exception):
            details = {"python": capture(error, size, depth)}
        present = {name: value for name, value in fields.items() if value is not None}
        data = json.dumps(present | details, separators=(",", ":")).encode()
        if len(data) <= _RECORD_BYTES_MAX:
            return data
    return json.dumps(present).encode()


def read(data: bytes, failure_text: str) -> Failure:
    """Uses the entry's failure text if `data` is not a record. Never raises."""
    fields: Any = None
    with suppress(ValueError, RecursionError):
        fields = json.loads(data)
    if not all(isinstance(get(fields, name), str) for name in ("type", "message", "traceback")):
        name, message = _TEXT.findall(failure_text)[0]
        fields = {"type": name, "message": message, "traceback": ""}
    status, millis = fields.get("status"), fields.get("retry_after_millis")
    entries, unread = fields.get("entries"), fields.get("unread")
    return Failure(
        fields["type"],
        fields["message"],
        status if type(status) is int else None,
        millis / 1000 if type(millis) in (int, float) and 0 <= millis < 2**63 else None,
        fields["traceback"],
        rebuild(fields["type"], fields["message"], fields.get("python")),
        tuple(map(str, entries)) if type(entries) is list else (),
        tuple(unread.items()) if type(unread) is dict else (),
        fields.get("outage") is True,
    )
