"""Shows the judge lawful and unlawful repairs, restores, pauses, moves and continuations."""

import pytest

from laws.evidence import Fault
from laws.judge import judge
from laws.test_judge import PROGRAM, REPEAT, UNGUARDED, Story
from laws.timelines import timelines

AUDIT = {"op": "signal", "id": "audit", "name": "signal", "of": []}
PAY = {"op": "effect", "id": "pay", "tries": 1, "of": []}
FAMILY = {
    **PROGRAM,
    "of": [*PROGRAM["of"], {"op": "child", "id": "child", "of": [PAY]}],
    "next": {"op": "child", "id": "next", "of": [PAY, AUDIT]},
}


class Incident(Story):
    """Builds the ledger of a run, its child and its continuation."""

    run = "run"

    def add(self, event, **fields):
        return super().add(event, run=self.run, **fields)

    def enter(self, run, id="run"):
        self.run = run
        return self.replay(id)

    def ask(self, key, **fields):
        return self.add("ask", key=key, scope="", **fields)

    def ok(self, key, **fields):
        return self.ask(key).call(key, **fields).result(key, self.calls)

    def fails(self, key):
        return self.ask(key).call(key, "final").failure(key)

    def failure(self, key):
        return self.add("see", key=key, scope="", call=0, error=["EffectFailed", key])

    def resume(self, key):
        return self.add("raise", failure=key).replay()

    def fails_again(self, key):
        return self.resume(key).failure(key).add("raise", failure=key).add("failed", failure=key)

    def backup(self):
        return self.fault("backup", None)

    def restore(self, kind="restore"):
        return self.fault(kind, None).enter("run")

    def on(self, version):
        self.replay().events[-1]["version"] = version
        return self

    def moved(self, version):
        return self.add("move", version=version).add("moved", version=version)

    def verdict(self):
        events = {e["run"]: [f for f in self.events if f["run"] == e["run"]] for e in self.events}
        found = judge("run", FAMILY, events, self.faults)
        return "; ".join(sorted({f"{each.law} {each.rule}" for each in found}))


def declined():
    return Incident().fails("pay")


def fallback(key):
    return declined().ok(key).fails("sought").resume("sought")


def lost(key, kind="restore"):
    return Incident().backup().ok(key).restore(kind)


def lost_child(id):
    return Incident().backup().enter("run.child", "c").ok("pay").restore().enter("run.child", id)


def continued(story, id="run"):
    for number in (1, 2):
        story.add("send", key="signal", value={"number": number})
    return story.see("return").enter("run.next", id)


def declined_anew(story):
    """The retry fails with another message, and then the retry of another call succeeds."""
    story.resume("pay").ask("held").fails("pay").events[-1]["error"][1] = "anew"
    return story.call("held").add("raise", failure="anew").add("failed", failure="anew")


def overlapping():
    return Incident().ask("held").fails("pay")


USED, TWO_KEYS = "8 outcome changed after a call used it", "5 two keys for one effect"
CASES = [
    ("", declined().resume("pay").ok("pay")),
    ("", Incident().ask("held").replay().fails("pay").ok("held").fails_again("pay")),
    ("", declined().ok("step").resume("pay").ok("pay").ok("step")),
    ("", fallback("held").failure("pay").result("held", 2).ok("sought")),
    (
        "",
        Incident()
        .ask("held")
        .fails("pay")
        .call("held", "final")
        .resume("pay")
        .ok("held")
        .ok("pay"),
    ),
    (
        "",
        Incident().ask("held").fails("pay").call("held").resume("pay").result("held", 2).ok("pay"),
    ),
    ("", overlapping().call("held").ask("held").resume("pay").result("held", 2).ok("pay")),
    (USED, overlapping().ask("held").call("held").resume("pay").result("held", 2).ok("pay")),
    (USED, fallback("held").ok("pay")),
    (USED, declined().ok("held").resume("pay").ok("pay")),
    (USED, declined().ask("held").call("held").resume("pay").ok("pay")),
    (
        USED,
        declined()
        .ask("child")
        .add("raise", failure="pay")
        .enter("run.child")
        .enter("run")
        .ok("pay"),
    ),
    ("", Incident().ask("held").fails("pay").call("held").resume("pay").result("held", 2)),
    (USED, fallback("held").result("held", 2)),
    ("8 handled failure retried", fallback("step").ok("pay")),
    ("8 result changed", Incident().ok("step").fails("pay").resume("pay").ok("step")),
    ("8 result changed", Incident().see("now", 1).fails("pay").resume("pay").see("now", 2)),
    ("1 another order", Incident().see("now", 1).fails("pay").resume("pay").ok("pay")),
    ("1 another outcome; 3 repeat after 'final'", declined().replay().ok("pay")),
    (REPEAT, Incident().call("step").resume("pay").call("step").call("step")),
    (REPEAT, declined().resume("pay").call("pay").call("pay")),
    (TWO_KEYS, declined().resume("pay").ok("pay", token="other")),
    ("6 run failed", declined().fails_again("pay")),
    ("6 run failed", declined().ok("step").fails_again("pay")),
    ("", declined().ok("held").fails_again("pay")),
    ("6 run failed", declined().fails("held").fails_again("pay")),
    ("", declined().fails("held").resume("held").failure("pay").call("held").fails_again("pay")),
    ("6 run failed", Incident().ask("held").fails("pay").call("held").fails_again("pay")),
    ("", declined_anew(declined().fails("held"))),
    (
        "6 run failed",
        declined_anew(Incident().ask("held").fails("pay").call("held", "final").failure("held")),
    ),
    ("", lost("pay").ok("pay")),
    ("", lost("sought").ok("sought")),
    ("", lost("sought", "safe_restore").add("look_up", key="sought", answer="absent").ok("sought")),
    (UNGUARDED, lost("sought", "safe_restore").ok("sought")),
    (REPEAT, Incident().ok("pay").backup().restore().call("pay")),
    (REPEAT, lost("pay").call("pay").call("pay")),
    (TWO_KEYS, lost("pay").ok("pay", token="other")),
    ("", lost_child("c").ok("pay")),
    (TWO_KEYS, lost_child("c").ok("pay", token="other")),
    ("5 child started twice", lost_child("other")),
    ("pauses pass in a paused cluster", Incident().fault("held", None, events=1).replay()),
    ("", Incident().ask("pay").add("paused").call("pay").add("resume").ok("held")),
    ("pauses effect in a paused run", Incident().add("paused").ok("pay").add("resume")),
    ("", Incident().on(1).moved(2).on(1).on(2)),
    ("versions move ignored", Incident().on(1).moved(2).on(1).on(1)),
    ("versions version changed without a move", Incident().on(1).on(2)),
    ("versions new run on an old version", Incident().add("submit", version=2).on(1)),
    ("", continued(Incident().ok("pay")).ok("pay", token="new").see("audit", {"number": 1})),
    ("5 one key in two runs", continued(Incident().ok("pay")).ok("pay")),
    ("3 continuation with another id", continued(Incident(), "other")),
    ("3 pass after its continuation", continued(Incident()).enter("run")),
    ("signals lost signal", continued(Incident()).see("audit", {"number": 2})),
    (
        "signals duplicated signal",
        continued(Incident().receive("signal", 1)).see("audit", {"number": 1}),
    ),
]


@pytest.mark.parametrize(("expected", "story"), CASES)
def test_the_judge_names_exactly_the_broken_rule(expected, story):
    assert story.verdict() == expected


def test_only_a_grant_of_the_lost_history_is_left_out_of_the_restored_one():
    fences = [282, 10**15, 10**15 + 200]
    passes = [
        {"event": "pass", "at": 10 + n, "pid": 1, "pass": n, "fence": fence}
        for n, fence in enumerate(fences)
    ]
    faults = [Fault("backup", None, 0, 1, 2), Fault("restore", None, 0, 3, 4)]
    _, (restored, _) = timelines({"run": passes}, faults)
    assert restored == {"run": passes[1:]}
