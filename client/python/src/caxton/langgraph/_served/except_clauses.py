"""Tells from the user's source code what it does while an exception passes through it."""

import ast
import linecache
import sys
from collections.abc import Iterator
from functools import lru_cache
from inspect import getattr_static
from itertools import takewhile
from traceback import walk_stack, walk_tb
from types import CodeType, FrameType

_FRAMEWORKS = {"langgraph", "langchain", "langchain_core", "deepagents"}
_LIBRARIES = {"caxton", "langsmith", "opentelemetry", *_FRAMEWORKS, *sys.stdlib_module_names}
# The context managers of these packages only end a span or release a resource.
_QUIET_PACKAGES = {
    *(_LIBRARIES - {"builtins", "contextlib"}),
    *("aiohttp", "anthropic", "anyio", "httpx", "httpx2", "openai", "requests"),
}
_QUIET_CALLS = {"open", "timeout", "start_as_current_span"}
_CATCHING_MODULES = {"langchain_core.runnables.fallbacks", "langchain_core.runnables.retry"}
_TRIES = ast.Try, ast.TryStar
# These calls log or clean up, or count as reactions anyway.
_PRIVATE_CALLS = {
    *("str", "repr", "int", "len", "type", "isinstance", "getattr", "print"),
    *_QUIET_CALLS,
    *("getLogger", "debug", "info", "warning", "error", "exception", "critical"),
    *("get", "close", "aclose"),
    *("current_run", "effect", "call", "say", "sleep"),
}


def may_have_shared(error: BaseException) -> bool:
    """The code that still holds an error can do anything with it."""
    is_out = any(_package(frame) in _FRAMEWORKS for frame, _ in walk_tb(error.__traceback__))
    return not is_out or has_shared(error)


def has_left(error: BaseException, code: CodeType) -> bool:
    """A traceback starts at the frame that holds the error."""
    holder, *inner = (frame for frame, _ in walk_tb(error.__traceback__))
    return _package(holder) in _LIBRARIES and any(frame.f_code is code for frame in inner)


def will_leave(code: CodeType | None) -> bool:
    """Whether an error that is raised here leaves that function without meeting a clause."""
    is_inside = False
    for frame, line in walk_stack(sys._getframe()) if code else ():
        is_batch = "return_exceptions" in frame.f_code.co_freevars
        if is_batch or frame.f_globals.get("__name__") in _CATCHING_MODULES:
            return False
        around = () if _package(frame) in _LIBRARIES else _statements_around(frame.f_code, line)
        if _may_tell(frame, line) or any(isinstance(s, _TRIES) for s in around):
            return False
        is_inside |= frame.f_code is code
    return is_inside


def is_invoked() -> bool:
    """Whether the graph that starts here ends in this call. A stream may be read elsewhere."""
    frames = (frame for frame, _ in walk_stack(sys._getframe()))
    return any(
        frame.f_code.co_qualname in ("Pregel.invoke", "Pregel.ainvoke")
        for frame in takewhile(lambda frame: _package(frame) in _LIBRARIES, frames)
    )


def has_shared(error: BaseException, in_retry: bool = False) -> bool:
    """Whether it has passed a clause that can change something outside its function."""
    return any(_may_tell(frame, line, in_retry) for frame, line in walk_tb(error.__traceback__))


def is_cleaning_up() -> bool:
    """Whether the caller is in a `finally` clause, or leaves a `with` block."""
    for frame, line in walk_stack(sys._getframe()):
        if (package := _package(frame)) in _FRAMEWORKS:
            break
        if package in _LIBRARIES:
            continue
        if frame.f_code.co_name in ("__exit__", "__aexit__") or any(
            isinstance(each, _TRIES) and each.finalbody and each.finalbody[0].lineno <= line
            for each in _statements_around(frame.f_code, line)
        ):
            return True
    return False


def is_handling(error: BaseException) -> bool:
    """Whether the function that the error has reached is in an `except` clause."""
    frame = error.__traceback__ and error.__traceback__.tb_frame
    around = _statements_around(frame.f_code, frame.f_lineno) if frame else ()
    return any(isinstance(each, ast.ExceptHandler) for each in around)


def _package(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def _may_tell(frame: FrameType, line: int, in_retry: bool = False) -> bool:
    if (package := _package(frame)) in _LIBRARIES:
        # A context manager that decorates a function leaves only this library's frame.
        return package == "contextlib" and not _is_quiet(frame, ast.Name("self"))
    # The program has asked for a retry, which a session or a rate limiter must not prevent.
    if (shares := _shares(frame.f_code, line)) or in_retry:
        return shares
    return not all(
        _is_quiet(frame, item.context_expr)
        for block in _statements_around(frame.f_code, line)
        if isinstance(block, ast.With | ast.AsyncWith)
        for item in block.items
    )


def _is_quiet(frame: FrameType, manager: ast.expr) -> bool:
    """A manager's exit leaves no frame in the traceback, so its type must decide."""
    if not isinstance(manager, ast.Call):
        kind: object = type(_value(frame, manager))
    elif _called_name(manager) in _QUIET_CALLS:
        return True
    else:
        kind = _value(frame, manager.func)
    return isinstance(kind, type) and kind.__module__.partition(".")[0] in _QUIET_PACKAGES


def _value(frame: FrameType, node: ast.expr) -> object:
    """Returns the value of a name, attribute or item without running the user's code, or None."""
    if isinstance(node, ast.Attribute):
        return getattr_static(_value(frame, node.value), node.attr, None)
    if isinstance(node, ast.Subscript):
        items, key = _value(frame, node.value), _value(frame, node.slice)
        # A proxy can pass isinstance without being a dictionary.
        is_plain = issubclass(type(items), dict) and type(key) in (str, int)
        return dict.get(items, key) if is_plain and isinstance(items, dict) else None
    if isinstance(node, ast.Constant):
        return node.value
    name, code = getattr(node, "id", ""), frame.f_code
    is_local = name in (*code.co_varnames, *code.co_cellvars, *code.co_freevars)
    return (frame.f_locals if is_local else frame.f_globals).get(name)


def _called_name(call: ast.Call) -> str:
    return str(getattr(call.func, "id", None) or getattr(call.func, "attr", ""))


@lru_cache(1024)
def _statements_around(code: CodeType, line: int) -> list[ast.AST]:
    module = _parse(code.co_filename)
    return [
        each
        for each in (ast.walk(module) if module else ())
        if isinstance(each, ast.stmt | ast.ExceptHandler)
        and code.co_firstlineno <= each.lineno <= line <= (each.end_lineno or line)
    ]


@lru_cache(1024)
def _shares(code: CodeType, line: int) -> bool:
    if not (around := _statements_around(code, line)):
        return True
    own = {*code.co_varnames, *code.co_cellvars}
    clauses: list[ast.AST] = []
    for block in around:
        if isinstance(block, _TRIES):
            clauses += *block.handlers, *block.finalbody
        elif isinstance(block, ast.With | ast.AsyncWith):
            clauses += block.items
    kinds = set(map(type, around))
    was_kept = ast.Raise in kinds and ast.ExceptHandler not in kinds
    return was_kept or any(_is_shared(node, own) for each in clauses for node in _nodes(each))


@lru_cache(16)
def _parse(file: str) -> ast.Module | None:
    source = "".join(linecache.getlines(file))
    try:
        return ast.parse(source) if source else None
    except SyntaxError:
        return None


def _nodes(node: ast.AST) -> Iterator[ast.AST]:
    yield node
    for child in () if isinstance(node, ast.Lambda) else ast.iter_child_nodes(node):
        yield from _nodes(child)


def _is_shared(node: ast.AST, own: set[str]) -> bool:
    if isinstance(node, ast.Call):
        name = _called_name(node)
        return name not in _PRIVATE_CALLS and not name[:1].isupper()
    stores = isinstance(getattr(node, "ctx", None), ast.Store | ast.Del)
    return stores and not isinstance(node, ast.Tuple) and getattr(node, "id", "") not in own
