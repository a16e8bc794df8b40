"""Reads the output of `caxton run export`."""

import json
import os
from pathlib import Path

from google.protobuf import json_format

from caxton._protocol import Message, pb
from caxton.store.references import References

_ADVICE = "Create it with 'caxton run export ID'"


def read_export(path: str | os.PathLike[str]) -> tuple[Message, list[Message]]:
    """Returns the run's summary, and the entries that a worker would load."""
    export = pb.GetRunResponse()
    try:
        json_format.ParseDict(
            json.loads(Path(path).read_bytes()), export, ignore_unknown_fields=True
        )
    except (ValueError, TypeError, json_format.ParseError) as error:
        raise ValueError(f"{path} is not an exported run. {_ADVICE}") from error
    task, signal = export.run.task, pb.ENTRY_KIND_BUFFERED_SIGNAL
    entries = [each for each in export.entries if not each.derived and each.kind != signal]
    if not task.id or export.next_page_token or any(each.truncated for each in entries):
        raise ValueError(f"{path} does not contain a run and its whole history. {_ADVICE}")
    values = (task.payload, task.result, *(each.result for each in entries))
    if any(map(References().is_reference, values)):
        raise ValueError(f"{path} refers to values in an object store. {_ADVICE} and --store")
    return export.run, entries
