"""Describes a compiled graph, so that a run can notice when new code has changed it."""

from collections import defaultdict
from typing import Any


def parts(graph: Any) -> list[str]:
    """Two versions of a graph share one of these. Agents differ in their tools, not their nodes."""
    nodes = graph.nodes.values()
    tools = {name for node in nodes for name in getattr(node.bound, "tools_by_name", ())}
    return sorted(f"{graph.name}/{name}" for name in tools or graph.nodes if name != "__start__")


def successors(graph: Any) -> dict[str, set[str]]:
    """Returns the declared edges. An entrypoint has none."""
    found: dict[str, set[str]] = defaultdict(set)
    if builder := getattr(graph, "builder", None):
        for source, target in builder.edges:
            found[source].add(target)
        for source, branches in builder.branches.items():
            for branch in branches.values():
                found[source].update((branch.ends or {}).values())
    return found
