"""Judges a run by its ledger. Each check yields the broken rule and the details."""

import re
from collections import Counter, defaultdict
from itertools import pairwise
from typing import NamedTuple

from laws import repair_laws
from laws.evidence import WORKER_FAULTS, Evidence, observation, pass_of, text
from laws.programs import BODIES, GROUPS, runs, walk
from laws.timelines import timelines

FAILURES = ("fail", "conflict")


class Violation(NamedTuple):
    law: str
    rule: str
    run: str
    detail: str


def judge(name, program, events, faults):
    """Returns the violations of a run and its children. `events` maps a run's name to a list."""
    programs = dict(runs(program, name))
    own = {run: events.get(run, []) for run in programs}

    def evidence(events, faults):
        return {run: Evidence(run, programs[run], events[run], faults, events) for run in programs}

    # Only the keys must also agree between a lost history and the one that replaced it.
    whole = evidence(own, faults)
    checks = [(run, "5", one_key(run, whole)) for run in whole.values()]
    for timeline in timelines(own, faults):
        family = evidence(*timeline)
        checks += [(run, *each) for run in family.values() for each in _laws(run, family, events)]
    return [
        Violation(law, rule, run.name, detail)
        for run, law, found in checks
        for rule, detail in found
    ]


def _laws(run, family, events):
    yield "1", same_observations(run)
    yield "2", same_values(run, family)
    yield "3", no_repeats(run)
    yield "3", no_stray_work(run, events)
    yield "3", repair_laws.continues_once(run, family)
    yield "4", doubt_is_kept(run)
    yield "6", progress(run, family)
    yield "7", output_stays(run)
    yield "8", repair_laws.past_is_fixed(run, family)
    yield "signals", signals_arrive_once(run, family)
    yield "pauses", repair_laws.pause_holds(run)
    yield "versions", repair_laws.version_is_kept(run)


def same_observations(run):
    expected, lengths, repairs = defaultdict(list), Counter(), list(run.repairs)
    for see in run.find("see"):
        while repairs and repairs[0] < see["at"]:
            # Law 8 judges what follows the first outcome that a repair has changed.
            changed = {e["key"] for e in run.changed_by(repairs.pop(0))}
            # The members of a join are read together, so they all wait for one that is retried.
            for key, node in run.having("all"):
                members = {key.removesuffix(node["id"]) + each["id"] for each in node["of"]}
                changed |= members if members & changed else set()
            for sees in expected.values():
                del sees[next((i for i, e in enumerate(sees) if e["key"] in changed), len(sees)) :]
        observer, sees = (pass_of(see), see["scope"], see["call"]), expected[see["scope"]]
        if lengths[observer] >= len(sees):
            sees.append(see)
        earlier = sees[min(lengths[observer], len(sees) - 1)]
        lengths[observer] += 1
        a, b = observation(earlier), observation(see)
        if a != b:
            rule = "another outcome" if earlier["key"] == see["key"] else "another order"
            yield rule, f"@{earlier['at']} saw {a}, but @{see['at']} saw {b}"
            return
    for key, _ in run.having("effect"):
        uses = sorted(run.find("start", key) + run.find("see", key), key=lambda e: e["at"])
        for a, b in pairwise(uses):
            failed = "error" in a or (a["event"] == "start" and _has_failed(run, a, b["at"]))
            if a["digest"] != b["digest"] and not (failed and run.repaired(a["at"], b["at"])):
                yield "another argument", f"{key} has different digests @{a['at']} and @{b['at']}"
    for key, _ in run.having("version"):
        if any(value != 3 for value in run.values(key)) and not _follows_lost_try(run, key):
            yield "old version in a new run", f"{key} returned {run.values(key)}"


def _follows_lost_try(run, marker):
    """A try that is lost with its worker can look like one of code without the marker."""
    seen = min(e["at"] for e in run.find("see", marker))
    for key, node in run.having("effect"):
        if marker.startswith(key + "/") and not {"hold", "look_up"} & node.keys():
            starts = [e for e in run.find("start", key) if e["at"] < seen]
            asks = [e for e in run.find("ask", key) if e["at"] < seen]
            if starts and any(pass_of(e) != pass_of(starts[-1]) for e in asks):
                return any(f.kind in WORKER_FAULTS and f.begin < seen for f in run.faults)
    return False


def _has_failed(run, start, before):
    answers = [
        e["answer"] for e in run.find("answer", start["key"]) if start["at"] < e["at"] < before
    ]
    return run.outcome(start) in (*FAILURES, "final") or "failed" in answers


def same_values(run, family):
    if any(text(e["data"]) != text(run.program.get("data")) for e in run.find("pass")):
        yield "changed input", "a pass received other data than was submitted"
    for result in run.find("result"):
        if text(result["value"]) not in map(text, run.generations(family)[-1].values("return")):
            yield "changed result", f"no pass returned {result['value']}"
    for key, node in run.having(*BODIES, "signal", "question", "child"):
        produced = list(map(text, _produced(run, key, node, family)))
        for see in run.find("see", key):
            if "value" in see and text(see["value"]) not in produced:
                yield "changed value", f"{key} returned {see['value']}, not one of {produced}"
    for key, node, parent in walk(run.program):
        for see in run.find("see", key):
            child = family.get(f"{run.name}.{key}")
            if child and any(each.find("raise") for each in child.generations(family)):
                continue
            if "error" in see and not _may_fail(run, key, node, parent, see["error"][0]):
                yield "failure without a cause", f"{key} raised {see['error'][:2]}"


def _produced(run, key, node, family):
    answers = [e["answer"] for e in run.find("answer", key) + run.find("look_up", key)]
    match node["op"]:
        case "signal":
            name = node.get("name", key)
            addressee = run if name in run.nodes else family[run.name.removesuffix(".next")]
            return [e["value"] for e in addressee.find("send", name)]
        case "question":
            return answers
        case "child":
            last = family[f"{run.name}.{key}"].generations(family)[-1]
            return [] if "fails" in node else last.values("return")
    calls = [e["call"] for e in run.find("end", key) if e["outcome"] == "ok"]
    calls += [0 for answer in answers if answer in ("found", "done")]
    return [{"call": call, "data": node.get("data")} for call in calls]


def _may_fail(run, key, node, parent, error):
    if node["op"] in ("try", "pool"):
        return True
    if error == "WaitCancelled":
        # The cancellation of a step or a child run also reaches the waits inside it.
        is_child = "." in run.name.replace(".next", "")
        inside = is_child or any(key.startswith(k + "/") for k, _ in run.having("step"))
        return inside or (parent["op"] == "any" and "cancel" in parent)
    if node["op"] not in BODIES:
        return "timeout" in node or "fails" in node
    outcomes = [e["outcome"] for e in run.find("end", key) if e["outcome"] != "ok"]
    refused = any(e["answer"] == "failed" for e in run.find("answer", key))
    return refused or {"final", "conflict"} & {*outcomes} or len(outcomes) >= node["tries"]


def no_repeats(run):
    for key, node in run.having(*BODIES):
        starts, outcomes, since = run.starts(key), [], -1
        for earlier, start in pairwise(starts):
            outcomes.append(outcome := run.outcome(earlier))
            at = start["at"]
            seen = [see["at"] for see in run.find("see", key) if since < see["at"] < at]
            # Law 8 decides whether a repair may replace an outcome that the handler has seen.
            if run.repaired(max([earlier["at"], *seen]), at) and (
                seen
                or _has_failed(run, earlier, at)
                or _was_abandoned(run, node, earlier)
                or any(
                    key in repair_laws.repeatable_steps(run, repair)
                    for repair in run.repairs
                    if earlier["at"] < repair < at
                )
            ):
                allowed, since = True, at
                outcomes = [each for each in outcomes if each not in FAILURES]
            elif seen:
                allowed = False
            elif outcome in FAILURES:
                tries_left = sum(each in FAILURES for each in outcomes) < node["tries"]
                in_doubt = node["op"] == "effect" and (
                    {"lost", "stopped"} & {*outcomes}
                    or any(e["at"] < at for e in run.find("doubt"))
                )
                allowed = tries_left or in_doubt or run.was_interrupted(key, at)
            else:
                allowed = (
                    outcome == "lost"
                    or run.may_be_unrecorded(earlier, at)
                    or (outcome == "stopped" and _encloses_lost_response(run, earlier, at))
                )
            if not allowed:
                yield f"repeat after '{outcome}'", f"{key} ran @{earlier['at']} and again @{at}"


def _was_abandoned(run, node, start):
    """A handler's end stops its steps, and the effects that wait for nested operations."""
    ended = any(pass_of(e) == pass_of(start) for e in run.find("raise"))
    steps = [step for key, step in run.having("step") if f"{start['key']}/".startswith(f"{key}/")]
    raced = any(step in each["of"] for step in steps for _, each in run.having("any"))
    # The step of a race is stopped too, with its inner steps, but their code need not notice that.
    if ended and raced and node["op"] == "step":
        return (
            any(start["at"] < e["at"] < run.end(start)["at"] for e in run.find("raise"))
            or run.outcome(start) == "stopped"
        )
    return ended and run.outcome(start) == "stopped" and (node["op"] == "step" or node["of"])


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
        events = run.starts(key) + checks + run.find("doubt")
        events += {observation(see): see for see in run.find("see", key)[::-1]}.values()
        may_have_acted = had_doubt = False
        settled = None
        for event in sorted(events, key=lambda e: e["at"]):
            where = f"{key} @{event['at']}"
            if event["event"] == "start":
                if may_have_acted and guarded:
                    yield "repeat without its look-up or person", where
                if (
                    settled
                    and settled["answer"] == "failed"
                    and run.repaired(settled["at"], event["at"])
                ):
                    settled = None
                if settled and not ("pid" in settled and run.hits(settled, event["at"])):
                    yield "repeat of a settled effect", where
                outcome = run.outcome(event)
                had_doubt |= outcome in ("lost", "stopped")
                if outcome not in FAILURES:
                    may_have_acted = outcome != "final"
            elif event["event"] == "doubt":
                had_doubt = True
                may_have_acted |= key in event["acted"]
            elif event["event"] == "see":
                if "error" in event and may_have_acted:
                    yield "doubt reported as a failure", where
            else:
                if not had_doubt and not run.was_interrupted(key, event["at"]):
                    yield "doubt without a fault", where
                may_have_acted = False
                settled = event if event["answer"] in ("found", "done", "failed") else None


def one_key(run, family):
    pairs = {(e["key"], e["token"]) for e in run.events if e.get("token")}
    if len({key for key, _ in pairs}) < len(pairs):
        yield "two keys for one effect", str(sorted(pairs))
    if len({token for _, token in pairs}) < len(pairs):
        yield "one key for two effects", str(sorted(pairs))
    others = {e.get("token") for each in family.values() if each is not run for e in each.events}
    if shared := others & {token for _, token in pairs}:
        yield "one key in two runs", str(sorted(shared))
    if len(ids := {e["id"] for e in run.find("pass")}) > 1:
        yield "child started twice", str(sorted(ids))


def progress(run, family):
    for event in run.find("failed"):
        if not repair_laws.must_stay_failed(run, family):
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


def signals_arrive_once(run, family):
    def received(run, key):
        return {value.get("number") for value in run.values(key) if isinstance(value, dict)}

    auditor = run.generations(family)[:2][-1]
    audits = {node["name"]: key for key, node in auditor.having("signal") if "name" in node}
    for key, node, parent in walk(run.program):
        if node["op"] != "signal" or "name" in node:
            continue
        first = received(run, key)
        second = received(auditor, audits[key]) if key in audits else set()
        if first & second:
            yield "duplicated signal", f"{key} and {audits[key]} received {first & second}"
        # A group that was abandoned may have received a signal that the handler never read.
        group = key.removesuffix(node["id"]) + parent["id"]
        abandoned = parent["op"] in GROUPS and not run.find("see", group)
        if first | second == {2} and not abandoned and run.find("see", "return"):
            yield "lost signal", f"the second signal for {key} arrived, but the first did not"
