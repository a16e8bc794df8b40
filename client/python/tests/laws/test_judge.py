"""Shows the judge ledgers that break each law, and similar ones that do not."""

from random import Random
from types import SimpleNamespace

import pytest

from laws.evidence import Fault
from laws.generator import generate
from laws.judge import Violation, judge
from laws.programs import walk
from laws.shrinker import shrink

MARKER = [{"id": "v", "op": "version", "of": []}]
NODES = {
    "step": {"op": "step", "tries": 2, "says": True},
    "pay": {"op": "effect", "tries": 1},
    "outer": {"op": "effect", "tries": 1, "of": MARKER},
    "held": {"op": "effect", "tries": 1, "hold": "repeat", "of": MARKER},
    "sought": {"op": "effect", "tries": 1, "look_up": "absent"},
    "now": {"op": "now"},
    "version": {"op": "version"},
    "signal": {"op": "signal"},
    "audit": {"op": "signal", "name": "signal"},
}
PROGRAM = {
    "op": "child",
    "id": "run",
    "of": [{"id": id, "of": [], **node} for id, node in NODES.items()],
}


class Story:
    """Builds the ledger of one run. Each pass is on a new worker."""

    def __init__(self):
        self.events, self.faults, self.pid, self.calls = [], [], 0, 0
        self.replay()

    def add(self, event, **fields):
        source = {"pid": self.pid, "pass": 1, "fence": self.pid, "digest": "", "ms": 0}
        self.events.append({"event": event, "at": len(self.events), **source, **fields})
        return self

    def replay(self, id="run", data=None):
        self.pid += 1
        return self.add("pass", id=id, data=data)

    def call(self, key, outcome="ok", **fields):
        self.calls += 1
        fields = {"key": key, "call": self.calls, "token": key, **fields}
        return self.add("start", **fields).add("end", outcome=outcome, **fields)

    def see(self, key, value=None, **fields):
        return self.add("see", key=key, scope="", call=0, value=value, **fields)

    def result(self, key, call, data=None, **fields):
        return self.see(key, {"call": call, "data": data}, **fields)

    def failure(self, key):
        return self.add("see", key=key, scope="", call=0, error=["EffectFailed"])

    def fault(self, kind, pid=1, events=0):
        now = len(self.events)
        self.faults.append(Fault(kind, pid, 0, now - 0.6, now - 0.5 + events))
        return self

    def receive(self, key, number):
        return self.add("send", key="signal", value={"number": number}).see(key, {"number": number})

    def output(self, text):
        return self.see("return").add("output", text=text)

    def verdict(self):
        found = judge("run", PROGRAM, {"run": self.events}, self.faults)
        return "; ".join(sorted({f"{each.law} {each.rule}" for each in found}))


def called(key, outcome="ok"):
    return Story().call(key, outcome)


def retried():
    return called("step", "fail").call("step").result("step", 2)


def answered(answer):
    return called("held", "lost").add("answer", key="held", answer=answer)


def old_in_repeat(key, fault):
    story = Story().add("ask", key=key).call(key, "lost").fault(fault).replay().add("ask", key=key)
    if key == "held":
        story.add("answer", key=key, answer="repeat")
    return story.call(key).see(f"{key}/v", 0)


REPEAT, UNGUARDED = "3 repeat after 'ok'", "4 repeat without its look-up or person"
CASES = [
    ("", Story().see("now", 1).replay().see("now", 1).see("version", 3)),
    ("1 another outcome", Story().see("now", 1).replay().see("now", 1.0)),
    ("1 another order", Story().see("now").see("version", 3).replay().see("version", 3)),
    ("1 another argument", called("pay").replay().result("pay", 1, digest="other")),
    ("1 old version in a new run", Story().see("version", 0)),
    ("", old_in_repeat("outer", "kill")),
    ("1 old version in a new run", old_in_repeat("outer", "quota")),
    ("1 old version in a new run", old_in_repeat("held", "kill")),
    ("2 changed value", called("step").result("step", 1, data=0)),
    ("2 changed value", Story().result("pay", 1)),
    ("2 changed input", Story().replay(data=1)),
    ("2 changed result", Story().see("return", 1).add("result", value=2)),
    ("2 failure without a cause", called("step", "fail").failure("step")),
    ("", called("step").fault("kill").replay().call("step").result("step", 2)),
    ("", called("step", "stopped").fault("sigterm").replay().call("step")),
    ("", Story().fault("lease", events=9).replay().call("step").call("step", pid=1, fence=1)),
    (REPEAT, Story().replay().call("step").call("step", pid=1, fence=1)),
    (REPEAT, called("step").replay().call("step")),
    (REPEAT, called("step").fault("kill", pid=9).replay().call("step")),
    (REPEAT, called("step").fault("quota", pid=None).replay().call("step")),
    (REPEAT, called("step").fault("sigterm").replay().call("step")),
    (REPEAT, called("step").replay().fault("kill").call("step")),
    (REPEAT, Story().fault("lease").call("step").replay().call("step")),
    (REPEAT, called("step").result("step", 1).fault("kill").replay().call("step")),
    (REPEAT, called("step").fault("kill").replay().call("step").result("step", 1)),
    (REPEAT, called("step").fault("kill").replay().call("step").call("step")),
    ("3 repeat after 'stopped'", called("step", "stopped").replay().call("step")),
    ("3 repeat after 'fail'", called("pay", "fail").call("pay")),
    ("3 effect cut short", called("pay", "stopped").see("return").add("result", value=None)),
    ("", answered("repeat").call("held", "fail").failure("held")),
    ("", called("pay", "lost").call("pay", "conflict").call("pay", "final").failure("pay")),
    (UNGUARDED, called("sought", "lost").call("sought")),
    (UNGUARDED, called("held").fault("kill").replay().call("held")),
    (UNGUARDED, answered("repeat").call("held", "lost").call("held")),
    ("4 repeat of a settled effect", answered("done").call("held")),
    ("4 doubt reported as a failure", called("pay", "lost").call("pay", "conflict").failure("pay")),
    ("4 doubt without a fault", called("held").add("answer", key="held", answer="done")),
    ("5 two keys for one effect", called("pay", "lost").call("pay", token="other")),
    ("5 one key for two effects", called("pay").call("held", token="pay")),
    ("5 child started twice", Story().replay(id="other")),
    ("6 run is stuck", Story().add("stuck")),
    ("6 run failed", Story().add("failed", failure="")),
    ("", retried().output("[step#2a][step#2b]")),
    ("7 erased text", retried().output("[step#2b]")),
    ("7 erased text", Story().add("say", key="hello", speaker="").output("")),
    ("7 repeated text", retried().output("[step#2a][step#2b][step#2b]")),
    ("7 reordered text", retried().output("[step#2b][step#2a]")),
    ("7 text of a failed try", retried().output("[step#1a][step#2a][step#2b]")),
    ("7 garbled text", retried().output("[st[step#2a][step#2b]")),
    ("", Story().receive("signal", 1).receive("audit", 2).see("return")),
    ("", Story().receive("audit", 1).see("return")),
    ("signals lost signal", Story().receive("audit", 2).see("return")),
    ("signals duplicated signal", Story().receive("signal", 1).receive("audit", 1)),
]


@pytest.mark.parametrize(("expected", "story"), CASES)
def test_the_judge_names_exactly_the_broken_rule(expected, story):
    assert story.verdict() == expected


def test_the_shrinker_keeps_only_what_the_failure_needs():
    def operations(program):
        return [node["op"] for _, node, _ in walk(program)]

    def run_batch(programs):
        failing = [name for name, each in programs.items() if "effect" in operations(each)]
        return SimpleNamespace(violations={n: [Violation("3", "rule", n, "")] for n in failing})

    *_, (_, _, smallest) = shrink(generate(1, ["python"]), "rule", run_batch, Random(1), 60)
    assert operations(smallest) == ["effect"]
