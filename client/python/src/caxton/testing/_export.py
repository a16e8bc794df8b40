"""Reads the output of `caxton run export`."""

import json
import os
import warnings
from collections.abc import Iterable
from pathlib import Path

from google.protobuf import json_format

from caxton._envelopes import HEADER
from caxton._protocol import Message, pb
from caxton.store.references import References

_ADVICE = "Create it with 'caxton run export ID'"


def read_export(path: str | os.PathLike[str]) -> tuple[Message, list[Message]]:
    """Returns the run's summary, and the entries that a worker would load."""
    export = pb.GetRunResponse()
    try:
        # Protobuf reads standard Base64 with the URL-safe decoder, which warns in Python 3.15.
        with warnings.catch_warnings(action="ignore", category=FutureWarning):
            json_format.ParseDict(
                json.loads(Path(path).read_bytes()), export, ignore_unknown_fields=True
            )
    except (ValueError, TypeError, json_format.ParseError) as error:
        raise ValueError(f"{path} is not an exported run. {_ADVICE}") from error
    task, entries = export.run.task, [each for each in export.entries if not each.derived]
    if not task.id or export.next_page_token or any(each.truncated for each in entries):
        raise ValueError(f"{path} does not contain a run and its whole history. {_ADVICE}")
    values = (task.payload, task.result, *(each.result for each in entries))
    if any(map(References().is_reference, values)):
        raise ValueError(f"{path} refers to values in an object store. {_ADVICE} and --store")
    if any(map(HEADER.match, values)):
        raise ValueError(f"{path} is encrypted. {_ADVICE} and CAXTON_ENCRYPTION_KEY_FILE")
    _reopen_waits(export.run, entries)
    return export.run, entries


def last_turn(entries: Iterable[Message]) -> int:
    """The last turn in which the handler began something."""
    return max((each.origin.turn for each in entries if not each.origin.scope_length), default=0)


def _reopen_waits(run: Message, entries: list[Message]) -> None:
    """The end of a run cancels its open waits, which the handler never saw."""
    turn = last_turn(entries)
    for entry in entries:
        at_end = entry.cancelled and 0 < run.ended_wall_millis <= entry.ended_wall_millis
        if at_end and not 0 < entry.outcome < turn:
            entry.state, entry.cancelled, entry.outcome = pb.EFFECT_STATE_WAITING, False, 0
