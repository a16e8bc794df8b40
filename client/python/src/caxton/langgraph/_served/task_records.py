"""Tells a version marker which of a node's records belong to other concurrent tasks.

Those do not show that the marker's own task has passed it.
"""

import asyncio
import re
import sys
import time
from contextlib import suppress
from functools import lru_cache
from itertools import takewhile
from pathlib import Path
from traceback import walk_stack

from caxton._engine import places
from caxton._engine.branches import Branch
from caxton._engine.variables import is_library
from caxton.langgraph._served.calls import Calls
from caxton.langgraph._served.identity import fingerprint

_NOTE = "task/"
_STARTED = time.time()
_MARKER = re.compile(r"\.version\(")


def note_task(calls: Calls, key: str) -> None:
    """Saves which task has made a call, an operation or an interrupt, if its code has markers."""
    branch = places.place.get().branch
    if branch and branch.path and _NOTE + key not in calls.notes and (files := _marked_files()):
        calls.note(_NOTE + key, [_path(branch), files])
        calls.start_flush()


def of_other_tasks(calls: Calls) -> set[str]:
    """Changed code counts all records, because its tasks may have exchanged their items."""
    own = places.place.get().branch
    if not (own and own.path and asyncio._get_running_loop() and (files := {*_marked_files()})):
        return set()
    node, path = _node(own), _path(own)
    others = {
        tuple(other)
        for task in asyncio.all_tasks()
        if (branch := getattr(task, "_branch", None)) and _node(branch) is node
        if (other := _path(branch))[: len(path)] != path[: len(other)]
    }
    return {
        key.removeprefix(_NOTE)
        for key, note in list(calls.notes.items())
        if key.startswith(_NOTE) and files.issubset(note[1])
        if any(tuple(note[0][: end + 1]) in others for end in range(len(note[0])))
    }


def _path(branch: Branch) -> list[str]:
    return [f"{function} {number}" for function, number in branch.path]


def _node(branch: Branch) -> Branch | None:
    return next((each for each in branch.lineage() if not each.path), None)


def _marked_files() -> list[str]:
    """Returns digests of the user's files on the calling task's stack that contain a marker."""
    frames = (frame for frame, _ in walk_stack(sys._getframe()))
    own = takewhile(lambda frame: frame.f_globals.get("__name__") != "asyncio.events", frames)
    files = {frame.f_code.co_filename for frame in own if not is_library(frame)}
    paths = [Path(file) for file in files if not file.startswith("<")]
    with suppress(OSError):
        # A file that has changed since the start may not be the code that this process runs.
        if all(path.stat().st_ctime < _STARTED for path in paths):
            return sorted(filter(None, map(_digest, paths)))
    return []


@lru_cache(maxsize=1024)
def _digest(path: Path) -> str:
    source = path.read_text(errors="replace")
    return fingerprint(source)[:8] if _MARKER.search(source) else ""
