"""Names the objects in a context, so that a replay moves and shares the same ones."""

import json
from collections import deque
from itertools import repeat
from operator import is_
from typing import Any

from caxton._agent_context.changes import (
    MISSING,
    Change,
    Path,
    applied,
    at,
    containers,
    kind_of,
    replaced,
)
from caxton._agent_context.rejection import accept_loss
from caxton._agent_context.snapshot import storage_of
from caxton._agent_context.values import assign, freeze, freeze_graph, refilled, thaw
from caxton.errors import PayloadError


class Objects:
    """An object is named after its place in the base, or after the change that brought it."""

    def __init__(self, base: Any, objects: dict[Path, Any]) -> None:
        self._base = base
        self.named: dict[str, Any] = {}
        self._names: dict[int, str] = {}
        # A hook creates these again in each pass, under another name.
        self._beside: set[int] = set()
        self._places = {path: self.name(each, "/".join(path)) for path, each in objects.items()}

    def extend(self, slot: str, tree: Any, objects: dict[Path, Any]) -> None:
        """Adds a root to the base."""
        self._base = replaced(self._base, [slot], at(tree, [slot]))
        self._places |= {p: self.name(v, "/".join(p)) for p, v in objects.items() if p[0] == slot}

    def originals(self) -> dict[int, Any]:
        """Returns the frozen form that each object had in the base."""
        places = self._places.items()
        return _definitions(self._base, [(path, self.named[name]) for path, name in places])

    def was_at(self, path: Path, value: object) -> bool:
        return value is not None and self.named.get(self._places.get(path, "")) is value

    def name(self, value: Any, new_name: str, own: bool = True) -> str:
        if id(value) not in self._names:
            self._names[id(value)], self.named[new_name] = new_name, value
            if not own:
                self._beside.add(id(value))
        return self._names[id(value)]

    def rename(self, name: str, recorded: str) -> str:
        """Gives an object that was made again the name by which recorded changes know it."""
        if name == recorded or not name[:1] == recorded[:1] == "#":
            return name
        # Keeping the displaced object keeps its id from being reused.
        self.named[f"-{name}"] = self.named.get(recorded)
        value = self.named[recorded] = self.named[name]
        self._names[id(value)] = recorded
        return recorded

    def restore(self, context: Any, changes: list[Change]) -> None:
        tree, places = self._base, dict(self._places)
        for change in changes:
            # The items of an interrupted call are missing, so an appended item may have moved.
            old = at(tree, change.path)
            offset = len(old[2]) if kind_of(old) == "items" else 0
            for below, name in change.names:
                if change.kind == "append":
                    below = [str(int(below[0]) + offset), *below[1:]]
                places[(*change.path, *below)] = name
            tree = applied(change, tree)
        self._wanted, self._used = places, set(places.values())
        self._done: dict[int, Any] = {}
        self._parents: dict[Path, Any] = {}
        old = freeze(context)
        held = [*containers(context, old)]
        self._frozen = _definitions(old, held)
        self._patched(context, old, tree, ())

    def _patched(self, current: Any, old: Any, new: Any, path: Path) -> Any:
        if kind_of(new) == "parent":
            return self._parents[path[: -new[2]]]
        if kind_of(new) == "alias":
            if self._wanted.get(path) not in self.named:
                raise PayloadError(
                    f"a link to a {new[1]} that another call made cannot be restored"
                )
            return self.named[self._wanted[path]]
        if kind_of(new) == "opaque" and new[2] == id(current):
            return current
        same = old == new and type(old) is type(new)
        if kind_of(new) not in ("items", "dict", "object", "buffer"):
            return current if same else thaw(new)
        if new[0] == "items" and issubclass(cls := _class_of(current, old, new), tuple):
            return self._tuple(cls, current, old, new, path)
        name = self._wanted.get(path)
        spare = id(current) in self._beside and self._names[id(current)] not in self._used
        target = current if name is None else self.named.get(name, current if spare else None)
        if same and isinstance(current, frozenset):
            return current
        if id(target) in self._done:
            # Another path has led to the same object. A cycle looks different from each path.
            done = self._done[id(target)]
            return target if done == new or _has_cycle(done) or _has_cycle(new) else thaw(new)
        old = self._frozen.get(id(target)) or freeze_graph(target)
        if not kind_of(old) or old[:2] != new[:2] or isinstance(target, tuple | frozenset):
            target, old = thaw(new), new
            if isinstance(target, dict | set | frozenset):
                _check_keys(target)
        if name is not None and name not in self.named:
            self._names[id(target)], self.named[name] = name, target
        self._done[id(target)], self._parents[path] = new, target
        self._fill(target, old[2], new, path)
        return target

    def _tuple(self, cls: Any, current: Any, old: Any, new: Any, path: Path) -> Any:
        """Its members may be objects that other code holds."""
        fits = type(current) is cls and kind_of(old) == "items" and len(current) == len(new[2])
        before = zip(current, old[2], strict=True) if fits else repeat((None, MISSING))
        items = [
            self._patched(*next(before), each, (*path, str(n))) for n, each in enumerate(new[2])
        ]
        return (
            current
            if fits and all(map(is_, items, current, strict=False))
            else tuple.__new__(cls, items)
        )

    def _fill(self, target: Any, old: Any, tree: Any, path: Path) -> None:
        """Changes `target` in place, because other code may refer to it."""
        kind, _, new = tree
        if kind == "object":
            for name in old.keys() - new.keys():
                delattr(target, name)
            for name, after in new.items():
                part = getattr(target, name, None) if name in old else None
                try:
                    value = self._patched(part, old.get(name, MISSING), after, (*path, name))
                except PayloadError as error:
                    _leave_out(error)
                    continue
                if value is not part or name not in old:
                    assign(target, name, value)
        elif kind == "buffer" and old != new:
            refilled(target, *new)
        elif kind == "dict":
            keys = {json.dumps(freeze(key)): key for key in list(target)}
            for name in old.keys() - new.keys():
                del target[keys[name]]
            storage = storage_of(target)
            reordered = list(old) != list(new)[: len(old)]
            for name, after in new.items():
                try:
                    key = keys[name] if name in keys else _check_keys([thaw(json.loads(name))])[0]
                    part = storage.get(target, key)
                    value = self._patched(part, old.get(name, MISSING), after, (*path, name))
                except PayloadError as error:
                    _leave_out(error)
                    continue
                if reordered:
                    target.pop(key, None)
                if value is not part or not storage.__contains__(target, key):
                    target[key] = value
                    # A subclass has converted the recorded value already.
                    if storage is not type(target) and storage.__contains__(target, key):
                        storage.__setitem__(target, key, value)
        elif isinstance(target, list | deque):
            for _ in old[len(new) :]:
                target.pop()
            for index, after in enumerate(new):
                place = (*path, str(index))
                if index < len(old):
                    target[index] = self._patched(target[index], old[index], after, place)
                else:
                    target.append(self._patched(None, MISSING, after, place))
        elif isinstance(target, set) and old != new:
            members = _check_keys(thaw(tree))
            target.clear()
            target.update(members)


def _leave_out(error: PayloadError) -> None:
    if not accept_loss(str(error)):
        raise error


def _definitions(tree: Any, objects: list[tuple[Path, Any]]) -> dict[int, Any]:
    return {id(each): part for path, each in objects if (part := at(tree, path))[0] != "alias"}


def _class_of(current: Any, old: Any, new: Any) -> type:
    return type(current if kind_of(old) and old[:2] == new[:2] else thaw([*new[:2], []]))


def _check_keys(keys: Any) -> Any:
    """The handler could not find the copy of a key that is compared by identity."""
    for key in keys:
        if kind_of(frozen := freeze_graph(key)) in ("object", "items") and thaw(frozen) != key:
            raise PayloadError(
                f"a set or dictionary with a {type(key).__name__} as a key cannot be restored. "
                "Use its id as the key"
            )
    return keys


def _has_cycle(tree: Any) -> bool:
    if (kind := kind_of(tree)) in ("items", "dict", "object"):
        return any(map(_has_cycle, tree[2] if kind == "items" else tree[2].values()))
    return kind in ("parent", "alias")
