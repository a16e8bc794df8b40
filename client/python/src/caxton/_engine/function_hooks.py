"""Wraps a function in place, because programs have already imported it by name."""

import inspect
from collections.abc import Callable
from functools import partial
from types import FunctionType
from typing import Any


def wrap_in_place(function: Any, hook: Callable[..., Any]) -> None:
    """Each call then goes to `hook`, which gets the original function as its first argument."""
    forward: Any = _forward_generator if inspect.isgeneratorfunction(function) else _forward
    forward = _forward_coroutine if inspect.iscoroutinefunction(function) else forward
    plain = FunctionType(function.__code__, function.__globals__, None, function.__defaults__)
    plain.__kwdefaults__ = function.__kwdefaults__
    vars(plain).update(vars(function))
    function.__wrapped__, function.__kwdefaults__ = plain, {"_hook": partial(hook, plain)}
    function.__code__ = forward.__code__


def _forward(*args: Any, _hook: Any, **options: Any) -> Any:
    return _hook(*args, **options)


def _forward_generator(*args: Any, _hook: Any, **options: Any) -> Any:
    yield from _hook(*args, **options)


async def _forward_coroutine(*args: Any, _hook: Any, **options: Any) -> Any:
    return await _hook(*args, **options)
