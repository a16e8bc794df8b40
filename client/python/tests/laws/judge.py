"""Judges a run by its ledger. Each check yields the broken rule and the details."""

import json
import re
from collections import Counter, defaultdict
from itertools import pairwise
from typing import NamedTuple

from laws.evidence import Evidence, pass_of
from laws.programs import BODIES, GROUPS, runs, walk

FAILURES = ("fail", "conflict")


class Violation(NamedTuple):
    law: str
    rule: str
    run: str
    detail: str


def judge(name, program, events, faults):
    """Returns the violations of a run and its children. `events` maps a run's name to a list."""
    family = {n: Evidence(n, p, events.get(n, []), faults) for n, p in runs(program, name)}
    return [
        Violation(law, rule, run.name, detail)
        for run in family.values()
        for law, found in [
            ("1", same_observations(run)),
            ("2", same_values(run, family)),
            ("3", no_repeats(run)),
            ("3", no_stray_work(run, events)),
            ("4", doubt_is_kept(run)),
            ("5", one_key(run)),
            ("6", progress(run)),
            ("7", output_stays(run)),
            ("signals", signals_arrive_once(run)),
        ]
        for rule, detail in found
    ]


def text(value):
    """Unlike ==, a comparison of these texts tells 1 from 1.0 and true."""
    return json.dumps(value, sort_keys=True)


def same_observations(run):
    first, lengths = {}, Counter()
    for see in run.find("see"):
        observer = pass_of(see), see["scope"], see["call"]
        lengths[observer] += 1
        earlier = first.setdefault((see["scope"], lengths[observer]), see)
        a, b = (text([e["key"], e.get("value"), e.get("error")]) for e in (earlier, see))
        if a != b:
            rule = "another outcome" if earlier["key"] == see["key"] else "another order"
            yield rule, f"@{earlier['at']} saw {a}, but @{see['at']} saw {b}"
            return
    for key, _ in run.having("effect"):
        if len({e["digest"] for e in run.find("start", key) + run.find("see", key)}) > 1:
            yield "another argument", f"passes reached {key} with different digests"
    for key, _ in run.having("version"):
        if any(value != 3 for value in run.values(key)):
            yield "old version in a new run", f"{key} returned {run.values(key)}"


def same_values(run, family):
    if any(text(e["data"]) != text(run.program.get("data")) for e in run.find("pass")):
        yield "changed input", "a pass received other data than was submitted"
    for result in run.find("result"):
        if text(result["value"]) not in map(text, run.values("return")):
            yield "changed result", f"no pass returned {result['value']}"
    for key, node in run.having(*BODIES, "signal", "question", "child"):
        produced = list(map(text, _produced(run, key, node, family)))
        for see in run.find("see", key):
            if "value" in see and text(see["value"]) not in produced:
                yield "changed value", f"{key} returned {see['value']}, not one of {produced}"
    for key, node, parent in walk(run.program):
        for see in run.find("see", key):
            if "error" in see and not _may_fail(run, key, node, parent, see["error"][0]):
                yield "failure without a cause", f"{key} raised {see['error'][:2]}"


def _produced(run, key, node, family):
    answers = [e["answer"] for e in run.find("answer", key) + run.find("look_up", key)]
    match node["op"]:
        case "signal":
            return [e["value"] for e in run.find("send", node.get("name", key))]
        case "question":
            return answers
        case "child":
            return [] if "fails" in node else family[f"{run.name}.{key}"].values("return")
    calls = [e["call"] for e in run.find("end", key) if e["outcome"] == "ok"]
    calls += [0 for answer in answers if answer in ("found", "done")]
    return [{"call": call, "data": node.get("data")} for call in calls]


def _may_fail(run, key, node, parent, error):
    if node["op"] in ("try", "pool"):
        return True
    if error == "WaitCancelled":
        # The cancellation of a step or a child run also reaches the waits inside it.
        inside = "." in run.name or any(key.startswith(k + "/") for k, _ in run.having("step"))
        return inside or (parent["op"] == "any" and "cancel" in parent)
    if node["op"] not in BODIES:
        return "timeout" in node or "fails" in node
    outcomes = [e["outcome"] for e in run.find("end", key) if e["outcome"] != "ok"]
    refused = any(e["answer"] == "failed" for e in run.find("answer", key))
    return refused or {"final", "conflict"} & {*outcomes} or len(outcomes) >= node["tries"]


def no_repeats(run):
    for key, node in run.having(*BODIES):
        starts, outcomes = run.starts(key), []
        for earlier, start in pairwise(starts):
            outcomes.append(outcome := run.outcome(earlier))
            at = start["at"]
            if any(see["at"] < at for see in run.find("see", key)):
                allowed = False
            elif outcome in FAILURES:
                tries_left = sum(each in FAILURES for each in outcomes) < node["tries"]
                in_doubt = node["op"] == "effect" and {"lost", "stopped"} & {*outcomes}
                allowed = tries_left or in_doubt or run.was_interrupted(key, at)
            else:
                allowed = (
                    outcome == "lost"
                    or run.may_be_unrecorded(earlier, at)
                    or (outcome == "stopped" and _encloses_lost_response(run, earlier, at))
                )
            if not allowed:
                yield f"repeat after '{outcome}'", f"{key} ran @{earlier['at']} and again @{at}"


def _encloses_lost_response(run, start, before):
    return any(
        end["outcome"] in ("lost", "conflict") and end["key"].startswith(start["key"] + "/")
        for end in run.find("end")
        if start["at"] < end["at"] < before
    )


def no_stray_work(run, events):
    for key, _ in run.having("question"):
        if len(run.find("answer", key)) > 1:
            yield "question asked twice", key
    for result in run.find("result"):
        for key, _ in run.having("on_cancel"):
            if events.get(f"{run.name}.{key}"):
                yield "cleanup without a cancellation", key
        for key, node in run.having("effect"):
            # The nested operations of a race's loser cannot start after the handler's return.
            for start in [] if node["of"] else run.starts(key)[-1:]:
                finished = run.outcome(start) != "stopped" and run.end(start)["at"] < result["at"]
                if not finished and not run.may_be_unrecorded(start):
                    yield "effect cut short", f"{key} began @{start['at']} and did not finish"


def doubt_is_kept(run):
    for key, node in run.having("effect"):
        guarded = "look_up" in node or "hold" in node
        checks = run.find("look_up", key) + run.find("answer", key)
        events = run.starts(key) + checks + run.find("see", key)[:1]
        may_have_acted = had_doubt = False
        settled = None
        for event in sorted(events, key=lambda e: e["at"]):
            where = f"{key} @{event['at']}"
            if event["event"] == "start":
                if may_have_acted and guarded:
                    yield "repeat without its look-up or person", where
                if settled and not ("pid" in settled and run.hits(settled, event["at"])):
                    yield "repeat of a settled effect", where
                outcome = run.outcome(event)
                had_doubt |= outcome in ("lost", "stopped")
                if outcome not in FAILURES:
                    may_have_acted = outcome != "final"
            elif event["event"] == "see":
                if "error" in event and may_have_acted:
                    yield "doubt reported as a failure", where
            else:
                if not had_doubt and not run.was_interrupted(key, event["at"]):
                    yield "doubt without a fault", where
                may_have_acted = False
                settled = event if event["answer"] in ("found", "done", "failed") else None


def one_key(run):
    pairs = {(e["key"], e["token"]) for e in run.events if e.get("token")}
    if len({key for key, _ in pairs}) < len(pairs):
        yield "two keys for one effect", str(sorted(pairs))
    if len({token for _, token in pairs}) < len(pairs):
        yield "one key for two effects", str(sorted(pairs))
    if len(ids := {e["id"] for e in run.find("pass")}) > 1:
        yield "child started twice", str(sorted(ids))


def progress(run):
    for event in run.find("failed"):
        yield "run failed", event["failure"]
    if run.find("stuck"):
        waiting = {e["key"] for e in run.find("ask")} - {e["key"] for e in run.find("see")}
        yield "run is stuck", f"no outcome for {sorted(waiting)}"


def output_stays(run):
    if not run.find("output") or not run.find("see", "return"):
        return
    output = run.find("output")[0]["text"]
    words = re.findall(r"\[([^][]+)]", output)
    if "".join(f"[{word}]" for word in words) != output:
        yield "garbled text", output
    if len(set(words)) < len(words):
        yield "repeated text", output
    speakers = defaultdict(list)
    for say in run.find("say"):
        if pass_of(say) == pass_of(run.find("see", "return")[-1]):
            speakers["handler", say["speaker"]].append(say["key"])
    for key, node in run.having(*BODIES):
        if "says" not in node or not run.find("see", key):
            continue
        recorded = run.recorded_call(key)
        for start in run.find("start", key):
            said = [f"{key}#{start['call']}{part}" for part in "ab"]
            if start["call"] == recorded:
                speakers["body", key] = said
            elif {*said} & {*words} and (recorded or _was_retried(run, key, start)):
                yield "text of a failed try", f"{said} in {output!r}"
    for said in speakers.values():
        if (found := [word for word in dict.fromkeys(words) if word in said]) != said:
            rule = "erased text" if len(found) < len(said) else "reordered text"
            yield rule, f"{said} in {output!r}"


def _was_retried(run, key, start):
    """Whether a later try has certainly replaced this one's text."""
    last = run.starts(key)[-1]
    return (
        start["call"] != last["call"]
        and run.outcome(last) in (*FAILURES, "final")
        and not run.may_be_unrecorded(last)
    )


def signals_arrive_once(run):
    def received(key):
        return {value.get("number") for value in run.values(key) if isinstance(value, dict)}

    audits = {node["name"]: key for key, node in run.having("signal") if "name" in node}
    for key, node, parent in walk(run.program):
        if node["op"] != "signal" or "name" in node:
            continue
        first, second = received(key), received(audits[key]) if key in audits else set()
        if first & second:
            yield "duplicated signal", f"{key} and {audits[key]} received {first & second}"
        # A group that was abandoned may have received a signal that the handler never read.
        group = key.removesuffix(node["id"]) + parent["id"]
        abandoned = parent["op"] in GROUPS and not run.find("see", group)
        if first | second == {2} and not abandoned and run.find("see", "return"):
            yield "lost signal", f"the second signal for {key} arrived, but the first did not"
