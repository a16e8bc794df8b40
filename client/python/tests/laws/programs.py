"""Programs as JSON trees. Every node has an `op`, an `id`, and its children in `of`."""

import json

BODIES = ("step", "effect")
GROUPS = ("any", "all")


def walk(parent, path=""):
    """Yields the key, node and parent of everything in one run, without entering child runs."""
    for node in parent["of"]:
        key = path + node["id"]
        yield key, node, parent
        if node["op"] == "loop":
            for i in range(node["times"]):
                yield from walk(node, f"{path}{i}/")
        elif node["op"] != "child":
            yield from walk(node, key + "/" if node["op"] in BODIES else path)


def runs(program, name):
    """Yields the name and program of a run and of all its descendants."""
    yield name, program
    for key, node, _ in walk(program):
        if node["op"] == "child":
            yield from runs(node, f"{name}.{key}")
    if "next" in program:
        yield from runs(program["next"], f"{name}.next")


def generations(program, name):
    """Returns the names of a run and of its continuations."""
    return [name, *(generations(program["next"], f"{name}.next") if "next" in program else [])]


def expand(node, inherited=()):
    """Adds the nodes that are only valid beside others, which the shrinker must not separate."""
    children = [expand(child) for child in node["of"]]
    if node.get("deadline"):
        children.append({"op": "sleep", "id": node["id"] + "d", "ms": 3_600_000, "of": []})
    if node["op"] == "child":
        # Each name gets two signals. A second receiver shows what became of the first signal.
        names = [key for key, each, _ in walk(node) if each.get("audit")]
        if "next" in node:
            # The second receiver is in the continuation, so the signals must stay buffered.
            node, names = {**node, "next": expand(node["next"], names)}, []
        audits = [
            {"op": "signal", "id": f"audit{i}", "name": name, "ms": 0, "of": []}
            for i, name in enumerate([*inherited, *names])
        ]
        main = {"op": "seq" if "unhandled" in node else "try", "id": "main", "of": children}
        children = [main, *audits]
    return {**node, "of": children}


def describe(node, indent=""):
    options = (
        f"{k}={json.dumps(v)}" for k, v in node.items() if k not in ("op", "id", "of", "next")
    )
    line = " ".join([indent + node["op"], node["id"], *options])
    lines = [line, *(describe(child, indent + "  ") for child in node["of"])]
    if "next" in node:
        lines += [indent + "continues as", describe(node["next"], indent)]
    return "\n".join(lines)
