"""What the ledger says about one run, and which of its work a fault may have destroyed."""

import json
import math
from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise

from laws.generator import OPERATIONS
from laws.programs import generations, walk

GRACE_SECONDS = 3
# Only these faults take runs away from a worker. The others excuse nothing.
WORKER_FAULTS = ("kill", "sigterm", "lease")


@dataclass
class Fault:
    """`begin` and `end` are positions in the ledger. `pid` is the worker that was hit, if any."""

    kind: str
    pid: int | None
    ms: int
    begin: int
    end: float = math.inf


def pass_of(event):
    return event["pid"], event["pass"]


def text(value):
    """Unlike ==, a comparison of these texts tells 1 from 1.0 and true."""
    return json.dumps(value, sort_keys=True)


def observation(see):
    return text([see["key"], see.get("value"), see.get("error")])


class Evidence:
    def __init__(self, name, program, events, faults, ledger):
        self._ledger = ledger
        self.name, self.program, self.events, self.faults = name, program, events, faults
        self.nodes = {key: node for key, node, _ in walk(program)}
        self._index = defaultdict(list)
        for event in events:
            self._index[event["event"], None].append(event)
            if "key" in event:
                self._index[event["event"], event["key"]].append(event)
        self.operations = {key for key, _ in self.having(*OPERATIONS)}
        turns = [e for e in events if e["event"] in ("pass", "raise")]
        # The position of each pass that follows an unhandled failure.
        self.repairs = [b["at"] for a, b in pairwise(turns) if "failure" in a and "id" in b]

    def generations(self, family):
        return [family[name] for name in generations(self.program, self.name)]

    def repaired(self, after, before):
        return any(after < at < before for at in self.repairs)

    def fatal(self, before=math.inf):
        """Returns the first observation of the failure that had last ended the handler."""
        failure = [e["failure"] for e in self.find("raise") if e["at"] < before][-1]
        return next((e for e in self.find("see") if failure in e.get("error", [])[1:2]), None)

    def changed_by(self, repair):
        """Returns the first observation of each outcome that did not survive this repair."""
        changed = []
        for key in self.operations:
            sees = self.find("see", key)
            old = [e for e in sees if e["at"] < repair]
            if not old or self.repaired(old[-1]["at"], repair):
                continue
            was = observation(old[-1])
            later = [e for e in sees + self.starts(key) if e["at"] > repair]
            new = min(later, key=lambda e: e["at"], default=None)
            if new:
                differs = new["event"] == "start" or observation(new) != was
            else:
                # A failure that is retried may lose its race before it has started again.
                differs = "error" in old[-1] and self._is_first_difference(old[-1], repair)
            # A signal that is awaited again may time out again.
            differs |= (
                was == observation(self.fatal(repair) or {"key": ""})
                and "SignalTimeout" in was
                and self._is_first_difference(old[-1], repair)
            )
            if differs or self._child_ran_again(old[-1], new["at"] if new else math.inf):
                changed.append(next(e for e in old if observation(e) == was))
        return sorted(changed, key=lambda e: e["at"])

    def _is_first_difference(self, see, repair):
        observers = defaultdict(list)
        for e in self.find("see"):
            if e["scope"] == see["scope"]:
                observers[pass_of(e), e["call"]].append(e)
        for sees in observers.values():
            pairs = zip(observers[pass_of(see), see["call"]], sees, strict=False)
            first = next((a for a, b in pairs if observation(a) != observation(b)), None)
            if first is see and sees[0]["at"] > repair:
                return True
        return False

    def _child_ran_again(self, see, before):
        """A resumed child may fail with the same message."""
        return see.get("error", [])[:1] == ["ChildFailed"] and any(
            e["event"] == "pass" and see["at"] < e["at"] < before
            for name in generations(self.nodes[see["key"]], f"{self.name}.{see['key']}")
            for e in self._ledger.get(name, [])
        )

    def find(self, event, key=None):
        return self._index[event, key]

    def having(self, *ops):
        return [(key, node) for key, node in self.nodes.items() if node["op"] in ops]

    def values(self, key):
        return [see["value"] for see in self.find("see", key) if "value" in see]

    def end(self, start):
        ends = self.find("end", start["key"])
        same = (e for e in ends if (e["call"], e["pid"]) == (start["call"], start["pid"]))
        return next(same, {"outcome": "stopped", "ms": math.inf, "at": math.inf})

    def outcome(self, start):
        return self.end(start)["outcome"]

    def recorded_call(self, key):
        """Returns the number of the call whose result a handler last saw, if there is one."""
        return next((v.get("call") for v in self.values(key)[::-1] if isinstance(v, dict)), None)

    def hits(self, event, before=math.inf):
        """Returns the faults that hit the event's worker before another pass took the run over."""
        later = (e for e in self.find("pass") if e["at"] > event["at"] and not self.is_stale(e))
        before = min(before, next((e["at"] for e in later), math.inf))
        return [
            fault
            for fault in self.faults
            if fault.pid == event["pid"] and event["at"] < fault.end and fault.begin < before
        ]

    def was_interrupted(self, key, before):
        """Whether a fault may have left an intent without an outcome, or lost a count of tries."""
        events = self.find("ask", key) + self.find("start", key)
        return any(self.hits(event, before) for event in events if event["at"] < before)

    def may_be_unrecorded(self, start, before=math.inf):
        """Whether a fault hit while the outcome of this call could still be lost."""
        if self.recorded_call(start["key"]) == start["call"]:
            return False
        end = self.end(start)
        return any(
            # A draining worker must record a result that it has early in its grace period.
            fault.kind != "sigterm"
            or end["outcome"] != "ok"
            or end["ms"] > fault.ms + GRACE_SECONDS * 1000 / 3
            for fault in self.hits(start, before)
        )

    def is_stale(self, event):
        """Whether a frozen worker woke up and did this after another had taken the run over."""
        at = event["at"]
        return any(
            fault.kind == "lease" and fault.pid == event["pid"] and fault.begin < at < fault.end
            for fault in self.faults
        ) and any(e["at"] < at and e.get("fence", 0) > event["fence"] for e in self.events)

    def starts(self, key):
        return [start for start in self.find("start", key) if not self.is_stale(start)]
