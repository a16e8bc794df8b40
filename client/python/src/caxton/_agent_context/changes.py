"""Differences between frozen values, which can be applied to a value that has changed since."""

import copy
import json
from collections import deque
from collections.abc import Iterator
from typing import Any, NamedTuple

from caxton._agent_context.values import assign, freeze, thaw

MISSING = ["missing", "", None]
Path = tuple[str, ...]


class Change(NamedTuple):
    order: list[int]
    # False if it happened beside the call, in a thread or in a hook that a replay runs again.
    own: bool
    path: list[str]
    kind: str
    value: Any


def differences(old: Any, new: Any, path: list[str]) -> Iterator[tuple[list[str], Any, Any]]:
    if _kind(old) in ("dict", "object") and _kind(new) and old[:2] == new[:2]:
        for key in {**old[2], **new[2]}:
            yield from differences(at(old, [key]), at(new, [key]), [*path, key])
    elif old != new or type(old) is not type(new):
        yield path, old, new


def describe(old: Any, new: Any) -> tuple[str, Any]:
    if _kind(old) == _kind(new) == "items" and old[1] == new[1]:
        if new[2][: len(old[2])] == old[2]:
            return "append", [*new[:2], new[2][len(old[2]) :]]
        if new[1] == "builtins:set" and all(each in new[2] for each in old[2]):
            return "append", [*new[:2], [each for each in new[2] if each not in old[2]]]
    return ("add", [old, new]) if _is_number(old) and _is_number(new) else ("set", new)


def applied(change: Change, tree: Any) -> Any:
    if change.kind == "replace":
        return tree
    current, value = at(tree, change.path), change.value
    if change.kind == "append" and _kind(current) == "items":
        items = current[2] + value[2]
        value = [*value[:2], sorted(items, key=repr) if value[1] == "builtins:set" else items]
    elif change.kind == "add":
        old, value = value
        if current != old and _is_number(current):
            value = freeze(thaw(current) + thaw(value) - thaw(old))
    return replaced(tree, change.path, value)


def at(tree: Any, path: list[str]) -> Any:
    for key in path:
        tree = tree[2].get(key, MISSING) if _kind(tree) in ("dict", "object") else MISSING
    return tree


def replaced(tree: Any, path: list[str], value: Any) -> Any:
    if not path:
        return value
    if _kind(tree) not in ("dict", "object"):
        # The call that created the parent has not been replayed.
        return replaced(freeze({}), path, value) if path[0].startswith('"') else tree
    content = {**tree[2], path[0]: replaced(at(tree, path[:1]), path[1:], value)}
    return [*tree[:2], {key: each for key, each in content.items() if each != MISSING}]


def containers(value: Any, tree: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yields the objects that `patch` could change in place."""
    if _kind(tree) == "items" and isinstance(value, list | deque | set):
        names, trees, parts = map(str, range(len(tree[2]))), tree[2], [*value]
    elif _kind(tree) == "dict" and isinstance(value, dict):
        names, trees, parts = tree[2], tree[2].values(), [*value.values()]
    elif _kind(tree) == "object":
        names, trees, parts = tree[2], tree[2].values(), [getattr(value, k, 0) for k in tree[2]]
    else:
        return
    yield path, value
    for name, part, below in zip(names, parts, trees, strict=False):
        yield from containers(part, below, (*path, name))


def patch(target: Any, old: Any, new: Any, keep: set[int], done: dict[int, Any]) -> Any:
    """Changes containers in place, because other code may refer to them, except those to `keep`."""
    if _kind(old) not in ("items", "dict", "object") or not _kind(new) or old[:2] != new[:2]:
        return thaw(new)
    target = copy.copy(target) if id(target) in keep else target
    if id(target) in done:
        # Another path has led to the same object.
        return target if freeze(target) == new else thaw(new)
    done[id(target)] = target
    if isinstance(target, list | deque) and len(new[2]) >= len(old[2]):
        for index, (before, after) in enumerate(zip(old[2], new[2], strict=False)):
            if before != after:
                target[index] = patch(target[index], before, after, keep, done)
        target.extend(map(thaw, new[2][len(old[2]) :]))
    elif isinstance(target, list | deque | set):
        target.clear()
        (target.update if isinstance(target, set) else target.extend)(thaw(new))
    elif old[0] in ("dict", "object"):
        for name in dict.fromkeys(path[0] for path, _, _ in differences(old, new, [])):
            before, after = at(old, [name]), at(new, [name])
            if old[0] == "object" and after == MISSING:
                delattr(target, name)
            elif old[0] == "object":
                assign(target, name, patch(getattr(target, name, None), before, after, keep, done))
            elif after == MISSING:
                del target[thaw(json.loads(name))]
            else:
                key = thaw(json.loads(name))
                target[key] = patch(target.get(key), before, after, keep, done)
        for name in new[2] if old[0] == "dict" and list(old[2]) != list(new[2]) else ():
            key = thaw(json.loads(name))
            target[key] = target.pop(key)
    else:
        return thaw(new)
    return target


def _kind(tree: Any) -> str:
    return tree[0] if isinstance(tree, list) else ""


def _is_number(tree: Any) -> bool:
    kind = _kind(tree)
    return type(tree) is int or kind == "float" or (kind == "text" and "Decimal" in tree[1])
