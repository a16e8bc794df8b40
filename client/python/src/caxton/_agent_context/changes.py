"""Differences between frozen values, which can be applied to a value that has changed since."""

from collections import deque
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from caxton._agent_context.snapshot import storage_of
from caxton._agent_context.values import freeze, thaw
from caxton.errors import PayloadError

MISSING = ["missing", "", None]
Path = tuple[str, ...]


class Change(NamedTuple):
    order: list[int]
    # False if it happened beside the call, in a thread or in a hook that a replay runs again.
    # None if no call can have made this change to captured data, which a replay so leaves out.
    own: bool | None
    path: list[str]
    kind: str
    value: Any
    # The names of the objects in the value, each after its path from there.
    names: Any = ()

    def place(self) -> str:
        """Returns the path as the user would write it."""
        root = self.path[0].partition(" @")[0].rstrip("=")
        below = [each for each in self.path[1:] if each != "cell_contents"]
        return ".".join([root, *below] if self.is_captured() else below)

    def is_captured(self) -> bool:
        return self.path[0].partition(" @")[0] not in ("context", "")

    def is_among(self, others: list[Change]) -> bool:
        same = [c for c in others if (c.order[0], c.path) == (self.order[0], self.path)]
        if self.is_captured() and all(each.kind == "append" for each in (self, *same)):
            return all(any(item in each.value[2] for each in same) for item in self.value[2])
        return bool(same)

    def check(self) -> None:
        """Raises a PayloadError if a replay could not make this change."""
        if self.kind == "append":
            thaw(["items", "builtins:list", self.value[2]])
        elif self.kind == "set" and self.value != MISSING:
            thaw(self.value)

    def is_data(self) -> bool:
        try:
            self.check()
        except PayloadError:
            return False
        return True


def are_same(old: Any, new: Any) -> bool:
    """Equality alone ignores the order of a dictionary's keys, and takes True for 1."""
    return old is new or (old == new and repr(old) == repr(new))


def _is_reordered(old: Any, new: Any) -> bool:
    return old[0] == "dict" and [key for key in old[2] | new[2] if key in new[2]] != [*new[2]]


def differences(
    old: Any, new: Any, path: list[str], stays: Callable[[Path], bool]
) -> Iterator[tuple[list[str], Any, Any]]:
    """An object that `stays` at its index has its own changes, which so omit a parallel call's."""
    if (
        kind_of(old) in ("dict", "object")
        and kind_of(new)
        and old[:2] == new[:2]
        and not _is_reordered(old, new)
    ):
        for key in {**old[2], **new[2]}:
            yield from differences(at(old, [key]), at(new, [key]), [*path, key], stays)
    elif not are_same(old, new):
        if (rows := _changed_rows(old, new)) and all(stays((*path, str(n))) for n in rows):
            for n in rows:
                yield from differences(old[2][n], new[2][n], [*path, str(n)], stays)
            old = [*old[:2], new[2][: len(old[2])]]
        if not rows or not are_same(old, new):
            yield path, old, new


def _changed_rows(old: Any, new: Any) -> list[int]:
    if kind_of(old) == kind_of(new) == "items" and old[1] == new[1] and len(old[2]) <= len(new[2]):
        return [n for n, each in enumerate(old[2]) if not are_same(each, new[2][n])]
    return []


def _is_index(tree: Any, key: str) -> bool:
    return kind_of(tree) == "items" and key.isdigit() and int(key) < len(tree[2])


def describe(old: Any, new: Any) -> tuple[str, Any]:
    if kind_of(old) == kind_of(new) == "items" and old[1] == new[1]:
        if are_same(new[2][: len(old[2])], old[2]):
            return "append", [*new[:2], new[2][len(old[2]) :]]
        if new[1] == "builtins:set" and all(each in new[2] for each in old[2]):
            return "append", [*new[:2], [each for each in new[2] if each not in old[2]]]
    if (
        kind_of(old) == "buffer" == kind_of(new)
        and old[1] == new[1]
        and new[2][0].startswith(old[2][0])
    ):
        return "write", [*new[:2], [new[2][0][len(old[2][0]) :], new[2][1]]]
    return ("add", [old, new]) if _is_number(old) and _is_number(new) else ("set", new)


def applied(change: Change, tree: Any) -> Any:
    if change.kind == "replace":
        return tree
    current, value = at(tree, change.path), change.value
    if change.kind == "append" and kind_of(current) == "items":
        items = current[2] + value[2]
        value = [*value[:2], sorted(items, key=repr) if value[1] == "builtins:set" else items]
    elif change.kind == "write" and kind_of(current) == "buffer":
        value = [*value[:2], [current[2][0] + value[2][0], value[2][1]]]
    elif change.kind == "add":
        old, value = value
        if current != old and _is_number(current):
            value = freeze(thaw(current) + thaw(value) - thaw(old))
    return replaced(tree, change.path, value)


def place_in(change: Change, place: Path, before: Any) -> list[str] | None:
    """Returns the path within the change's value, unless the place was there before an append."""
    below = list(place[len(change.path) :])
    if change.kind != "append":
        return below
    index = int(below[0]) - len(at(before, change.path)[2]) if below else -1
    return [str(index), *below[1:]] if index >= 0 else None


def at(tree: Any, path: list[str] | Path) -> Any:
    for key in path:
        if _is_index(tree, key):
            tree = tree[2][int(key)]
            continue
        tree = tree[2].get(key, MISSING) if kind_of(tree) in ("dict", "object") else MISSING
    return tree


def replaced(tree: Any, path: list[str], value: Any) -> Any:
    if not path:
        return value
    if _is_index(tree, path[0]):
        items = [*tree[2]]
        items[int(path[0])] = replaced(items[int(path[0])], path[1:], value)
        return [*tree[:2], items]
    if kind_of(tree) not in ("dict", "object"):
        # The call that created the parent has not been replayed.
        return replaced(freeze({}), path, value) if path[0].startswith('"') else tree
    content = {**tree[2], path[0]: replaced(at(tree, path[:1]), path[1:], value)}
    return [*tree[:2], {key: each for key, each in content.items() if each != MISSING}]


def containers(value: Any, tree: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yields the objects that a replay could change in place."""
    if kind_of(tree) in ("buffer", "alias") or (
        kind_of(tree) == "items" and isinstance(value, set)
    ):
        yield path, value
        return
    if kind_of(tree) == "items" and isinstance(value, list | deque | tuple):
        names, trees, parts = map(str, range(len(tree[2]))), tree[2], [*value]
    elif kind_of(tree) == "dict" and isinstance(value, dict):
        names, trees, parts = tree[2], tree[2].values(), [*storage_of(value).values(value)]
    elif kind_of(tree) == "object":
        names, trees, parts = tree[2], tree[2].values(), [getattr(value, k, 0) for k in tree[2]]
    else:
        return
    if not isinstance(value, tuple):
        yield path, value
    if list not in map(type, trees):
        return
    for name, part, below in zip(names, parts, trees, strict=False):
        if isinstance(below, list):
            yield from containers(part, below, (*path, name))


def kind_of(tree: Any) -> str:
    return tree[0] if isinstance(tree, list) else ""


def _is_number(tree: Any) -> bool:
    kind = kind_of(tree)
    return type(tree) is int or kind == "float" or (kind == "text" and "Decimal" in tree[1])
