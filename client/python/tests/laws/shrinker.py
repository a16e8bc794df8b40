"""Shrinks a failing program. A failure depends on timing, so each round tries many copies."""

import json
import time

from laws.programs import BODIES, GROUPS

REQUIRED = {"op", "id", "of", "sdk", "script", "tries", "ms", "times", "width"}
RUNS_PER_ROUND = 150


def size(program):
    return len(json.dumps(program))


def reductions(node):
    """Yields the valid programs that lack one node or option."""
    children = node["of"]
    for i, child in enumerate(children):
        replacements = [[smaller] for smaller in reductions(child)]
        if len(children) > 1 or node["op"] in BODIES:
            replacements.append([])
        if child["op"] != "child" and node["op"] not in GROUPS:
            replacements += [[inner] for inner in child["of"]]
        for replacement in replacements:
            yield {**node, "of": children[:i] + replacement + children[i + 1 :]}
    for smaller in reductions(node["next"]) if "next" in node else []:
        yield {**node, "next": smaller}
    for option in sorted(node.keys() - REQUIRED):
        yield {name: value for name, value in node.items() if name != option}
    if node.get("script", ["ok"]) != ["ok"]:
        yield {**node, "script": node["script"][1:] or ["ok"]}


def shrink(program, rule, run_batch, random, seconds):
    """Yields the batch and name of ever smaller programs that break the same rule."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline and (smaller := sorted(reductions(program), key=size)):
        candidates = {}
        for i in range(RUNS_PER_ROUND):
            candidate = smaller[i // 2 % len(smaller)]
            # A round takes seconds, so half of the candidates take several steps in one.
            for _ in range(i % 2 * random.randint(1, 10)):
                candidate = random.choice(list(reductions(candidate)) or [candidate])
            candidates[f"s{i}"] = candidate
        batch = run_batch(candidates)
        failing = [n for n, found in batch.violations.items() if any(v.rule == rule for v in found)]
        if not failing:
            return
        name = min(failing, key=lambda each: size(candidates[each]))
        program = candidates[name]
        yield batch, name, program
