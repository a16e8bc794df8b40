"""Divides the ledger of a restored cluster into the lost history and the one that replaced it."""

from laws.evidence import Fault, pass_of

# A restore raises the fencing tokens by much more than this, and a batch by much less.
_FENCE_JUMP_MIN = 100_000


def timelines(events, faults):
    """Yields the events by run and the faults of each history. Each must keep the laws."""
    restore = next((f for f in faults if f.kind in ("restore", "safe_restore")), None)
    if not restore:
        yield events, faults
        return
    backup = next(fault for fault in faults if fault.kind == "backup")
    yield {run: [e for e in events[run] if e["at"] < restore.begin] for run in events}, faults
    # To the restored cluster, it looks as if all workers had been killed during the backup.
    pids = {e["pid"] for each in events.values() for e in each if "pid" in e}
    kills = [Fault("kill", pid, backup.ms, backup.begin, backup.end) for pid in pids]
    fences = (e.get("fence", 0) for each in events.values() for e in each)
    first_new = max(fences, default=0) - _FENCE_JUMP_MIN
    yield (
        {run: _restored(events[run], backup, restore, first_new) for run in events},
        faults + kills,
    )


def _restored(events, backup, restore, first_new):
    # A grant of the lost history can begin its pass late, when it has read the restored one.
    old = {
        pass_of(e)
        for e in events
        if e["event"] == "pass" and (e["at"] < restore.end or e.get("fence", first_new) < first_new)
    }
    kept, acted = [], set()
    for e in events:
        if e["at"] < backup.end or (pass_of(e) not in old if "pid" in e else e["at"] > restore.end):
            kept.append(e)
        elif e["event"] == "end" and e["outcome"] in ("ok", "lost", "stopped"):
            acted.add(e["key"])
    if restore.kind == "safe_restore":
        kept.append({"event": "doubt", "at": restore.end, "acted": acted})
    return sorted(kept, key=lambda e: e["at"])
