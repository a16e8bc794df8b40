"""Chooses the data that a tool captures and the pass has created, to record it with the context."""

import dis
from collections import deque
from functools import cache
from types import CodeType, FunctionType
from typing import Any, NamedTuple
from uuid import UUID

from caxton._agent_context.captured import (
    ELSEWHERE,
    Part,
    _is_record,
    is_framework,
    maker_of,
    reachable,
)
from caxton._agent_context.changes import containers
from caxton._agent_context.lifetime import defer, exempted, lasting, lasting_among, prepared
from caxton._agent_context.logins import hidden_in
from caxton._agent_context.snapshot import Snapshot
from caxton._agent_context.values import (
    _BUFFERS,
    Entry,
    _attributes,
    freeze_graph,
    is_constant,
)
from caxton._engine.invocation import Invocation

_MUTABLE = (dict, list, set, deque, *_BUFFERS)


class Captured(NamedTuple):
    roots: dict[str, object]
    # What a replay must leave alone within them, as `freeze` expects it.
    skip: frozenset[object]


def captured_by(
    live: Invocation, starts: list[tuple[str, object]], recorded: frozenset[int]
) -> Captured:
    parts = reachable(live, starts, recorded, contents=False)
    for part in parts.values():
        if type(part.value) is FunctionType:
            prepared(live, maker_of(part.value))
    if variables := [(k, v.get(None)) for k, v in prepared(live).variables.items()]:
        parts = reachable(live, starts := starts + variables, recorded, contents=False)
    if entries := _entries(live, parts, recorded):
        parts = reachable(live, starts + entries, recorded, contents=False)
    found = _chosen(live, parts, recorded)
    if found.roots:
        values = [p.value for p in parts.values() if p.content is not ELSEWHERE]
        values = [*found.roots.values(), *(each for each in values if _is_mutable(live, each))]
        if not _will_restore(live):
            defer(live, values)
        else:
            lasting_among(live, values)
    # Lasting data stays among the roots, which must not depend on whether a pass has searched.
    return found._replace(skip=found.skip.union(lasting(live).keys() - recorded))


def _entries(
    live: Invocation, parts: dict[str, Part], recorded: frozenset[int]
) -> list[tuple[str, object]]:
    """Returns the items of the handler's registries whose keys the tool has."""
    if not (registries := prepared(live).registries):
        return []
    keys: dict[str, Any] = {"<run>": live.grant.task_id}
    keys |= {k: p.value for k, p in parts.items() if p.content is not ELSEWHERE}
    for log in [*vars(live).get("context_logs", {}).values()]:
        if id(context := log._context.context) in recorded:
            keys["<context>"] = context
        elif type(context) in (str, int, UUID):
            keys[repr(context)] = context
    for name, value in [*keys.items()]:
        if (is_mapping := type(value) in (dict, frozendict)) or _is_record(live, value):
            fields = [*value.items()] if is_mapping else _attributes(value)
            keys |= {f"{name}.{k}": v for k, v in fields}
    reached = recorded | {id(p.value) for p in parts.values() if _is_mutable(live, p.value)}
    stores = prepared(live).keys
    known = vars(live).setdefault("registry_entries", {})
    # A key may differ between passes, so an item is named after the variable that holds its key.
    return [
        (f"{name}[{source}]", known.setdefault((id(registry), key), Entry(registry, key)))
        for name, registry in registries.items()
        for source, key in keys.items()
        if type(key) in (str, int, UUID) and id(registry) not in exempted(live)
        # Any other value could be the key of another customer's item.
        if source == "<run>"
        or (id(registry), source.rpartition(".")[2].partition("#")[0]) in stores
        if key in registry and id(registry.get(key)) not in reached
    ]


def _will_restore(live: Invocation) -> bool:
    """Restoring rewrites the captured data, which other tasks must then not be using."""
    if "will_restore" not in vars(live):
        entries = [*live.history.entries.values()]
        vars(live)["will_restore"] = any(b'"roots"' in each.result for each in entries)
    return bool(vars(live)["will_restore"])


def _chosen(live: Invocation, parts: dict[str, Part], recorded: frozenset[int]) -> Captured:
    data, assigned = set(recorded), set()
    hidden: set[object] = set(exempted(live))
    for holder, value, content, _ in parts.values():
        if content is ELSEWHERE:
            continue
        if type(value) is FunctionType:
            cells = zip(value.__code__.co_freevars, value.__closure__ or (), strict=True)
            assigned |= {id(cell) for k, cell in cells if k in _assigned(value.__code__)}
        elif _is_mutable(live, value) and not is_framework(type(holder)):
            data.add(id(value))
            hidden.update((id(value), each) for each in hidden_in(value))
    others = (p.value for p in parts.values() if id(p.value) not in data)
    skip = frozenset(hidden | {id(each) for each in others if not is_constant(each)})
    roots: dict[str, object] = {}
    covered = set(recorded)
    for name, part in parts.items():
        for label, each, wanted in (f"{name}=", part.holder, assigned), (name, part.value, data):
            if id(each) in wanted and id(each) not in covered:
                tree = freeze_graph(each, seen := Snapshot(), skip)
                inside = {id(v) for _, v in containers(each, tree)}
                if seen.tangled:
                    graph = [("", v) for v in seen.opaque if id(v) in seen.tangled]
                    rest = reachable(live, graph, recorded, contents=False)
                    covered |= {id(p.value) for p in rest.values()}
                covered |= inside
                roots |= {label: each} if inside else {}
    return Captured(roots, skip)


def _is_mutable(live: Invocation, value: Any) -> bool:
    return issubclass(type(value), _MUTABLE) or (_is_record(live, value) and not is_constant(value))


@cache
def _assigned(code: CodeType) -> set[str]:
    names = {each.argval for each in dis.get_instructions(code) if each.opname == "STORE_DEREF"}
    return names.union(*(_assigned(each) for each in code.co_consts if type(each) is CodeType))
