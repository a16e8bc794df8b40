"""Finds what a restarted call had changed, which the changes of other calls may build on."""

import json
import os
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from caxton._agent_context.changes import Change
from caxton._agent_context.rejection import report_loss
from caxton._agent_parts import joined
from caxton._protocol import pb
from caxton.run.run import Run

DEPS_FIELD = "caxton_deps"


@dataclass
class Earlier:
    """The changes of a call's earlier tries."""

    key: str
    # The call's own code makes these again. Calls that finished meanwhile have recorded them.
    drafts: list[Change] = field(default_factory=list)
    # The finished tools of its sub-agents restore these.
    nested: list[Change] = field(default_factory=list)
    index: tuple[dict[str, Any], dict[str, Any]] | None = None

    def of(self, key: str) -> Earlier:
        drafts, nested = self.index or ({}, {})
        return Earlier(key, sorted(drafts.get(key, {}).values()), nested.get(key, []), self.index)


def earlier_tries(run: Run, key: str) -> Earlier:
    live = run._live
    entry = live.history.entries.get(key)
    if not entry or entry.state == pb.EFFECT_STATE_DONE:
        return Earlier(key)
    if "earlier_changes" not in vars(live):
        vars(live)["earlier_changes"] = _index(run)
    return Earlier(key, index=vars(live)["earlier_changes"]).of(key)


def check_repeat(run: Run, key: str) -> None:
    """Fails before a call runs again, if another's record may hold a change that it has made."""
    place, id = vars(run._live).get("suspects", {}).get(key), run._live.history.run_id
    if place is not None and id not in os.environ.get("CAXTON_REPEAT_THREADS", "").split(","):
        report_loss(
            f"'{key}' was interrupted while parallel calls used shared data in threads, so "
            f"repeating it may change '{place}' twice. Change shared data in 'async def' tools, "
            "outside threads. To repeat the call with the data as recorded, start the workers "
            f"with CAXTON_REPEAT_THREADS={id} and resume the run"
        )


def _index(run: Run) -> tuple[dict[str, Any], dict[str, Any]]:
    drafts: dict[str, dict[object, Change]] = defaultdict(dict)
    nested: dict[str, list[Change]] = defaultdict(list)
    suspects = vars(run._live).setdefault("suspects", {})
    for entry in [*run._live.history.entries.values()]:
        is_done = entry.kind == pb.ENTRY_KIND_EFFECT and entry.state == pb.EFFECT_STATE_DONE
        if b'"caxton_' in entry.result:
            with suppress(AttributeError, LookupError, TypeError, ValueError):
                record = joined(run, json.loads(entry.result))
                record = record.get(DEPS_FIELD, record)
                while record:
                    for key, place, fence in record.get("suspects", ()):
                        if fence != run.fence:
                            suspects[key] = place
                    for key, change in record.get("drafts", ()) if is_done else ():
                        drafts[key][tuple(change[0])] = Change(*change)
                    for key in record.get("callers", ()) if is_done else ():
                        nested[key] += (Change(*each) for each in record["context"])
                    record = record.get("host")
    return drafts, nested
