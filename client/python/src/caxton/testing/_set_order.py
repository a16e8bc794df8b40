"""Gives a replay the other order of a set that it would have in another process.

The hash of a string is fixed within a process, and the user's fakes exist only in this one. The
functions that iterate are therefore compiled again, with a call around each iterable.
"""

import ast
import contextlib
import functools
import linecache
import os
import sysconfig
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import CodeType, FunctionType, LazyImportType, MethodType, ModuleType
from typing import Any

from caxton import KeyedAgent
from caxton._engine.invocation import current_invocation
from caxton.function import Handler
from caxton.testing._trial import Pass

_HOOK = "__caxton_reorder__"
_ITERATING_FUNCTIONS = {"list", "tuple", "enumerate", "zip", "iter", "deque"}
_ITERATING_METHODS = {"join", "extend", "fromkeys"}
_LIBRARIES = (
    *(sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib")),
    f"{Path(__file__).parents[1]}{os.sep}",
)


@contextlib.contextmanager
def reordering_sets(handlers: Iterable[Any]) -> Iterator[None]:
    with contextlib.ExitStack() as undo:
        for function in _reachable(list(handlers)):
            old = function.__code__
            source = "".join(linecache.getlines(old.co_filename))
            new = _rewritten(old.co_filename, source).get(_identity(old))
            if new and _HOOK in _names(new) - _names(old):
                function.__globals__[_HOOK] = _reorder
                function.__code__ = new
                undo.callback(setattr, function, "__code__", old)
        yield


def _reorder(items: Any) -> Any:
    if type(items) not in (set, frozenset) or not (live := current_invocation.get()):
        return items
    # The order of numbers is the same in every process.
    if not isinstance(live.observer, Pass) or len(items) < 2 or all(map(_is_numeric, items)):
        return items
    if not live.observer.reverses_sets():
        return items
    return _ReversedSet(items)


class _ReversedSet(frozenset[Any]):
    """Remains a set, because a user's function can have the name of one that only iterates."""

    def __init__(self, items: Iterable[Any]) -> None:
        self._items: list[Any] = list(items)

    def __iter__(self) -> Iterator[Any]:
        yield from reversed(self._items)


def _is_numeric(item: Any) -> bool:
    return all(map(_is_numeric, item)) if isinstance(item, tuple) else isinstance(item, int | float)


def _reachable(pending: list[Any]) -> Iterator[FunctionType]:
    """Yields the handlers, and the user's functions and methods that their code names."""
    seen = {}
    while pending:
        if id(value := pending.pop()) in seen:
            continue
        seen[id(value)], cls = value, type(value)
        if cls is FunctionType:
            for cell in value.__closure__ or ():
                with contextlib.suppress(ValueError):
                    pending.append(cell.cell_contents)
            if not value.__code__.co_filename.startswith(_LIBRARIES):
                yield value
                names = _names(value.__code__)
                named = [_resolved(value.__globals__.get(name)) for name in names]
                modules = [vars(each) for each in named if type(each) is ModuleType]
                pending += named + [
                    _resolved(module.get(name)) for module in modules for name in names
                ]
        elif cls is MethodType:
            pending += [value.__func__, value.__self__]
        elif cls is KeyedAgent:
            pending += [handler for handler, _ in value._methods.values()]
        elif cls is Handler:
            pending.append(value._function)
        else:
            owner = value if issubclass(cls, type) else cls
            pending += [each for each in vars(owner).values() if type(each) is FunctionType]


def _resolved(value: Any) -> Any:
    # The handler may never use an import that fails.
    with contextlib.suppress(Exception):
        return value.resolve() if type(value) is LazyImportType else value
    return None


@functools.lru_cache(maxsize=64)
def _rewritten(path: str, source: str) -> dict[object, CodeType]:
    def hooked(node: ast.expr) -> ast.expr:
        call = ast.copy_location(ast.Call(ast.Name(_HOOK, ast.Load()), [node], []), node)
        return node if isinstance(node, ast.Starred) else call

    try:
        tree = ast.parse(source)
        for node in list(ast.walk(tree)):
            match node:
                case ast.For() | ast.comprehension():
                    node.iter = hooked(node.iter)
                case ast.Starred(ctx=ast.Load()):
                    node.value = hooked(node.value)
                case ast.Call(ast.Name(name)) if name in _ITERATING_FUNCTIONS:
                    node.args = list(map(hooked, node.args))
                case ast.Call(ast.Attribute(attr=name), [first, *_]) if name in _ITERATING_METHODS:
                    node.args[0] = hooked(first)
        module = compile(ast.fix_missing_locations(tree), path, "exec", dont_inherit=True)
    except SyntaxError:
        return {}
    # Two lambdas on one line cannot be told apart.
    return {_identity(code): code for code in _nested(module) if code.co_name != "<lambda>"}


def _identity(code: CodeType) -> object:
    return code.co_name, code.co_firstlineno, code.co_freevars


def _names(code: CodeType) -> set[str]:
    return {name for each in _nested(code) for name in each.co_names}


def _nested(code: CodeType) -> Iterator[CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _nested(constant)
