"""Judges what resumes, pauses, moves and continuations did to a run."""

import math
from collections import defaultdict
from itertools import pairwise

from laws.evidence import WORKER_FAULTS, pass_of
from laws.programs import BODIES


def past_is_fixed(run, family):
    for repair in run.repairs:
        changed = run.changed_by(repair)
        fatal = run.fatal(repair)
        alerts = repeatable_steps(run, repair)
        for see in changed:
            key = see["key"]
            where = f"{key} was seen @{see['at']} and changed after @{repair}"
            later = _dependents(run, see, repair)
            if key not in alerts and not _can_be_retried(run, see):
                yield "result changed", where
            elif acted := [each for each in later if _has_acted(run, each, family, repair)]:
                yield "outcome changed after a call used it", f"{where}, despite {acted}"
            elif key not in alerts and not (fatal and key == fatal["key"]):
                seen = {e["key"] for e in run.find("see") if e["at"] < repair}
                repeated = alerts & {e["key"] for e in changed}
                if used := sorted((later & seen) - repeated - _never_reached(run, alerts, repair)):
                    yield "handled failure retried", f"{where}, despite {used}"


def repeatable_steps(run, repair):
    """The steps that followed the failure that ended the run, if that failure was retried."""
    fatal = run.fatal(repair)
    if fatal not in run.changed_by(repair):
        return set()
    return {key for key in _dependents(run, fatal, repair) if run.nodes[key]["op"] == "step"}


def _never_reached(run, keys, after):
    return keys - {e["key"] for e in run.find("see") if e["at"] > after}


def _can_be_retried(run, see):
    retriable = run.nodes[see["key"]]["op"] in (*BODIES, "child")
    if see.get("error", [""])[0] == "SignalTimeout":
        return True
    return retriable and "error" in see and see["error"][0] != "WaitCancelled"


def _dependents(run, see, before):
    """The operations that were asked for with a digest that covers this observation."""
    # For each pass, the threads that know the outcome. The handler's own thread has no name.
    informed, found = defaultdict(set), {}
    for e in run.events:
        if see["at"] <= e["at"] < before and e.get("scope") == see["scope"]:
            threads, thread = informed[pass_of(e)], e.get("speaker", "")
            if e["event"] == "see" and (threads or e["key"] == see["key"]):
                threads.add(thread)
            elif e["event"] == "ask" and threads & {"", thread}:
                found.setdefault(e["key"], e["at"])
    # A replay, or the next try of a step or effect, asks again for what is already recorded.
    kept = {
        key
        for key, asked in found.items()
        if run.find("ask", key)[0]["at"] < see["at"]
        and not any(asked < e["at"] < before for e in run.starts(key))
    }
    return (found.keys() - kept) & run.operations


def _has_acted(run, outer, family, before):
    for key, node in run.having("effect", "child"):
        if key == outer or key.startswith(outer + "/"):
            if node["op"] == "child":
                calls = family[f"{run.name}.{key}"].find("pass")
            else:
                calls = [e for e in run.find("end", key) if e["outcome"] == "ok"]
                calls += [e for e in run.find("see", key) if "value" in e]
            if any(e["at"] < before for e in calls):
                return True
    return False


def must_stay_failed(run, family):
    """Whether a resume may keep the failure that last ended the run."""
    if not run.repairs or not (fatal := run.fatal()):
        return False
    if not _can_be_retried(run, fatal):
        return True
    child = family.get(f"{run.name}.{fatal['key']}")
    if child and any(must_stay_failed(each, family) for each in child.generations(family)):
        return True
    for key, node in run.having("effect", "child"):
        # A child that is cancelled after the failure cannot run again.
        raced = any(each.get("cancel") and node in each["of"] for _, each in run.having("any"))
        running = run.find("ask", key) and all(e["at"] > fatal["at"] for e in run.find("see", key))
        if raced and running and node["op"] == "child":
            return True
        # An operation behind a shared limiter begins some time after it was asked for.
        begun = run.find("start", key) if "shared" in node else _effective_asks(run, key)
        failed = node["op"] == "effect" and any("error" in e for e in run.find("see", key)[-1:])
        # A retry can succeed after the handler has ended.
        failed = failed and not any(e["outcome"] == "ok" for e in run.find("end", key))
        # What followed an earlier failure may be its undo, and has now followed this one too.
        if begun and begun[0]["at"] > run.find("see", fatal["key"])[0]["at"]:
            begun = [e for e in run.find("start", key) if e["at"] > fatal["at"]] or begun
        if begun and begun[0]["at"] > fatal["at"] and not failed:
            return True
    return False


def _effective_asks(run, key):
    """A branch that outlives its handler begins nothing."""
    ends = {pass_of(e): e["at"] for e in run.find("raise")}
    started = {pass_of(e) for e in run.find("start", key)}
    asks = run.find("ask", key)
    # A pass that unwinds releases its permits. Only a lost worker leaves an intent without a call.
    other_end = 0 if started and not any(f.kind in WORKER_FAULTS for f in run.faults) else math.inf
    timely = [e for e in asks if pass_of(e) in started or e["at"] < ends.get(pass_of(e), other_end)]
    return timely or asks


def pause_holds(run):
    for paused in run.find("paused"):
        begin = paused["at"]
        end = next((e["at"] for e in run.find("resume") if e["at"] > begin), begin)
        # A repair that overlaps the request may have ended the pause already.
        for key, _ in [] if run.find("resumed") else run.having("effect"):
            asks, starts = run.find("ask", key), run.find("start", key)
            if starts and not asks[0]["scope"] and begin < asks[0]["at"] < starts[0]["at"] < end:
                yield "effect in a paused run", f"{key} @{starts[0]['at']}"
    # A restored cluster's fences begin at its time in microseconds. Lower ones were granted before.
    restored = max(
        (1000 * each.ms for each in run.faults if each.kind == "safe_restore"), default=0
    )
    for fault in run.faults:
        if fault.kind == "held" and any(
            fault.begin < e["at"] < fault.end and e["fence"] > restored for e in run.find("pass")
        ):
            yield "pass in a paused cluster", f"after @{fault.begin}"


def version_is_kept(run):
    passes = [e for e in run.find("pass") if e.get("version")]
    moves = run.find("move")
    for submit in run.find("submit"):
        if passes and passes[0]["version"] < submit["version"]:
            yield "new run on an old version", f"@{passes[0]['at']}"
    for a, b in pairwise(passes):
        earlier = [e for e in moves if e["at"] < b["at"]]
        if b["version"] not in {e["version"] for e in [a, *earlier]}:
            yield "version changed without a move", f"@{a['at']} and @{b['at']}"
        # The first pass after a move may have been granted before it.
        elif (
            earlier
            # A continuation starts on the current version.
            and earlier[-1]["at"] > passes[0]["at"]
            and earlier[-1]["version"] != b["version"]
            and any(earlier[-1]["at"] < e["at"] < a["at"] for e in run.find("moved"))
        ):
            yield "move ignored", f"@{b['at']}"


def continues_once(run, family):
    for successor in run.generations(family)[1:2]:
        for first in successor.find("pass")[:1]:
            if first["id"] != run.find("pass")[0]["id"]:
                yield "continuation with another id", first["id"]
            if any(e["fence"] > first["fence"] for e in run.find("pass")):
                yield "pass after its continuation", f"after @{first['at']}"
