"""Differences between frozen values, which can be applied to a value that has changed since."""

import json
from collections import deque
from collections.abc import Iterator
from typing import Any, NamedTuple

from caxton.openai_agents._values import assign, freeze, thaw

MISSING = ["missing", "", None]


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


def patch(target: Any, old: Any, new: Any) -> Any:
    """Changes containers in place, because other code may refer to them."""
    if not _kind(old) or not _kind(new) or old[:2] != new[:2]:
        return thaw(new)
    if isinstance(target, list | deque) and len(new[2]) >= len(old[2]):
        for index, (before, after) in enumerate(zip(old[2], new[2], strict=False)):
            if before != after:
                target[index] = patch(target[index], before, after)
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
                assign(target, name, patch(getattr(target, name, None), before, after))
            elif after == MISSING:
                del target[thaw(json.loads(name))]
            else:
                key = thaw(json.loads(name))
                target[key] = patch(target.get(key), before, after)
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
