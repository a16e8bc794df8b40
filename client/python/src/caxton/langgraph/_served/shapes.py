"""Describes a compiled graph, so that a run can notice when new code has changed it."""

from collections import defaultdict
from typing import Any

from caxton.langgraph._served.identity import without_ids


def traits(graph: Any) -> list[Any]:
    """Returns its name and tools, because all agents have the same nodes."""
    nodes = graph.nodes.values()
    tools = {name for node in nodes for name in getattr(node.bound, "tools_by_name", ())}
    return ["" if graph.name == "LangGraph" else without_ids(graph.name), sorted(tools)]


def is_another(own: list[Any], recorded: list[Any]) -> bool:
    (name, tools), (old_name, old_tools) = own, recorded
    is_renamed = bool(name and old_name) and name != old_name
    return is_renamed or (bool(tools or old_tools) and {*tools}.isdisjoint(old_tools))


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
