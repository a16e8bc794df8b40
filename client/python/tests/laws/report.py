"""Counts violations and coverage, and writes a dump of each failure."""

import json
import math
from collections import Counter, defaultdict

from laws.evidence import Evidence
from laws.programs import GROUPS, describe, runs, walk


class Report:
    def __init__(self):
        self.programs = 0
        # Maps a law and one of its rules to the names of the programs that broke it.
        self.broken = defaultdict(set)
        self.coverage = defaultdict(Counter)

    @property
    def laws(self):
        """The number of programs that broke each law."""
        pairs = {(law, name) for (law, _), names in self.broken.items() for name in names}
        return dict(sorted(Counter(law for law, _ in pairs).items()))

    def add(self, batch):
        self.programs += len(batch.programs)
        for root, program in batch.programs.items():
            for violation in batch.violations.get(root, []):
                self.broken[violation.law, violation.rule].add(root)
            for name, each in runs(program, root):
                self._cover(Evidence(name, each, batch.events[name], batch.faults, batch.events))

    def _cover(self, run):
        """Counts the operations that were in progress at each kind of interruption."""
        changed = {see["key"] for repair in run.repairs for see in run.changed_by(repair)}
        for key, node, parent in walk(run.program):
            if not (asks := run.find("ask", key)):
                continue
            end = (run.find("see", key) or run.events[-1:])[0]["at"]
            kinds = {"total"}
            for fault in run.faults:
                earlier = [e for e in asks if e["at"] < (fault.begin if fault.pid else fault.end)]
                if earlier and fault.begin < end and fault.pid in (None, earlier[-1]["pid"]):
                    kinds.add(fault.kind)
            if any(asks[0]["at"] < e["at"] < end for e in run.find("pass")):
                kinds.add("resumed")
            if run.repaired(asks[0]["at"], end) or key in changed:
                kinds.add("repaired")
            if "next" in run.program and not run.find("see", key):
                kinds.add("continue")
            if len(run.find("see", key)) > 1:
                kinds.add("replayed")
            if any(
                asks[0]["at"] < e["at"] < end and e.get("outcome") == "lost" for e in run.events
            ):
                kinds.add("provider")
            row = ("start_" if parent["op"] in GROUPS else "") + node["op"]
            options = ("look_up", "hold", "charge", "write", "says", "shared", "pause", "wait_for")
            for each in [
                row,
                f"~ in {parent['op']}",
                *(f"~ with {o}" for o in options if o in node),
            ]:
                self.coverage[each].update(kinds)

    def table(self):
        columns = [kind for kind, _ in sum(self.coverage.values(), Counter()).most_common()]
        rows = [("", columns)]
        rows += [(op, [n[kind] for kind in columns]) for op, n in sorted(self.coverage.items())]
        return "\n".join(f"{op:18}" + "".join(f" {cell:>8}" for cell in row) for op, row in rows)

    def __str__(self):
        failed = len(set().union(*self.broken.values()))
        lines = [f"{failed} of {self.programs} programs broke a law. By law: {self.laws}"]
        for (law, rule), names in sorted(self.broken.items()):
            lines.append(f"  law {law}, {rule}: {len(names)} ({' '.join(sorted(names)[:5])})")
        return "\n".join(lines)


def dump(path, batch, name, program):
    """Writes the program to PATH.json, and everything known about its run to PATH.txt."""
    lines = [f"law {v.law}, {v.rule}, in {v.run}: {v.detail}" for v in batch.violations[name]]
    lines += ["", f"Program, under {'+'.join(batch.kinds)}:", describe(batch.programs[name])]
    for run, _ in runs(batch.programs[name], name):
        if events := batch.events[run]:
            lines += ["", f"Ledger of {run}:", *_timeline(events, batch.faults)]
        if run in batch.histories:
            lines += ["", f"History of {run}:"]
            for e in batch.histories[run]:
                ended = f"{e.ended.timestamp() * 1000 - events[0]['ms']:.0f}ms" if e.ended else "-"
                outcome = e.failure or e.result.decode(errors="replace")
                lines.append(
                    f"  {e.kind} {e.key} {e.state} tries={e.tries} ended={ended} {outcome}"
                )
    path.with_suffix(".txt").write_text("\n".join(lines) + "\n")
    path.with_suffix(".json").write_text(json.dumps(program))


def _timeline(events, faults):
    lines = {}
    for fault in faults:
        if fault.begin < events[-1]["at"] and events[0]["at"] < fault.end:
            lines[fault.begin] = f"FAULT {fault.kind} {fault.pid or ''}"
            lines[fault.end] = f"HEALED {fault.kind}"
    for e in events:
        shown = ("event", "at", "ms", "run", "pid", "pass", "key")
        fields = (
            f"{k}={json.dumps(v)}" for k, v in e.items() if k not in shown and v not in ("", 0)
        )
        source = f"{e['pid']}:{e['pass']}" if "pid" in e else "driver"
        head = f"{e['ms'] - events[0]['ms']:>6}ms {source:12} {e['event']:7} {e.get('key', '')}"
        lines[e["at"]] = " ".join([head, *fields])
    return [f"  @{at:<6} {line}" for at, line in sorted(lines.items()) if at < math.inf]
