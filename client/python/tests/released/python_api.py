"""Compares the public API of two versions of the package, without importing either."""

import builtins
from contextlib import suppress

import griffe

MODULES = ["", ".langgraph", ".pydantic_ai", ".store", ".testing"]
# Only the SDK creates these, so their constructors are not public.
CREATED_BY_THE_SDK = {
    "Pending",
    "Run",
    "State",
    "SyncPending",
    "SyncRun",
    "Turn",
    "Function",
    "KeyedMethod",
}
Kind = griffe.ParameterKind


def breaking_changes(old_path, new_path):
    old, new = _Api(old_path), _Api(new_path)
    return sorted(
        [f"no longer true: {fact}" for fact in old.facts - new.facts]
        + [
            f"{name} now requires {parameter}"
            for name, parameter in new.required - old.required
            if f"{name} exists" in old.facts
        ]
    )


class _Api:
    """The exported names, and the classes that their attributes and results lead to."""

    def __init__(self, path):
        self.facts, self.required, self._described = set(), set(), set()
        self._modules = griffe.load(
            "caxton", search_paths=[path], allow_inspection=False
        ).modules_collection
        exported = {
            f"{module.path}.{name}": module[name]
            for module in (self._modules[f"caxton{suffix}"] for suffix in MODULES)
            for name in module.exports
        }
        self._exported = {member.name for member in exported.values()}
        for name, member in exported.items():
            self._describe(name, member)

    def _describe(self, name, member):
        self.facts.add(f"{name} exists")
        if member.is_class:
            self._class(name, member)
        elif member.is_function:
            self._function(name, member)
            self._follow(member.returns)
        else:
            self._follow(member.annotation or getattr(member.value, "function", None))

    def _class(self, name, cls):
        for base in (cls, *cls.mro()):
            self.facts.update(
                f"{name} is a {parent}"
                for parent in map(str, base.bases)
                if parent in self._exported or hasattr(builtins, parent)
            )
        constructed = cls.name in self._exported - CREATED_BY_THE_SDK
        for key, member in cls.all_members.items():
            special = key.endswith("__") and key not in ("__post_init__", "__slots__")
            if constructed if key == "__init__" else special or not key.startswith("_"):
                self._describe(f"{name}.{key}", member)

    def _function(self, name, function):
        self.facts.add(f"{name} is {'async' if 'async' in function.labels else 'not async'}")
        for position, parameter in enumerate(function.parameters):
            label = position if parameter.kind is Kind.positional_only else parameter.name
            if parameter.kind in (Kind.positional_only, Kind.positional_or_keyword):
                self.facts.add(f"{name} takes {label} at position {position}")
            if parameter.kind is Kind.var_keyword and (
                options := self._classes(parameter.annotation)
            ):
                self.facts.update(f"{name} takes {key}" for key in options[0].all_members)
            elif parameter.kind in (Kind.var_keyword, Kind.var_positional):
                self.facts.add(f"{name} takes {parameter.kind.value} arguments")
            else:
                self.facts.add(f"{name} takes {label}")
                if parameter.required:
                    self.required.add((name, label))

    def _follow(self, expression):
        for cls in self._classes(expression):
            if cls.name not in self._exported | self._described:
                self._described.add(cls.name)
                self._class(cls.name, cls)

    def _classes(self, expression):
        parts = expression.iterate() if isinstance(expression, griffe.Expr) else []
        paths = [part.canonical_path for part in parts if isinstance(part, griffe.ExprName)]
        found = []
        for path in paths:
            # Names from other packages are not loaded.
            with suppress(KeyError, griffe.AliasResolutionError):
                if self._modules[path].is_class:
                    found.append(self._modules[path])
        return found
