"""Captures an exception as data, and builds an equivalent one without calling its constructor."""

from contextlib import suppress
from inspect import ismemberdescriptor
from typing import Any

from caxton._failures import attributes, classes
from caxton._failures.responses import get, is_a, members_of, message_of, status_of

_MEMBERS_MAX = 16
# gRPC errors have methods where other exceptions have attributes.
_GRPC_METHODS = ("code", "details")


def capture(error: BaseException, size: int, depth: int) -> dict[str, Any]:
    """Keeps values of up to `size` bytes, and `depth` levels of causes and group members.

    With a negative depth, it keeps only the class.
    """
    names = [classes.name_of(cls) for cls in type(error).__mro__ if issubclass(cls, BaseException)]
    if depth < 0:
        return {"classes": names, "args": []}
    values = _values(error)
    if status_of(error) and get(error, "headers") is not None:
        values["headers"] = attributes.safe_headers(error)
    args = attributes.encode_all({str(i): arg for i, arg in enumerate(error.args)}, size)
    data: dict[str, Any] = {
        "classes": names,
        "args": [args.get(str(i)) for i in range(len(error.args))],
        "attributes": attributes.encode_all(values, size),
    }
    if is_a(error, "RpcError"):
        with suppress(Exception):
            results = {name: get(error, name)() for name in _GRPC_METHODS}
            data["methods"] = attributes.encode_all(results, size)

    def nested(inner: BaseException) -> list[Any]:
        half = size // 2
        return [type(inner).__name__, message_of(inner)[:half], capture(inner, half, depth - 1)]

    if depth and error.__cause__ is not None:
        data["cause"] = nested(error.__cause__)
    if depth and (members := members_of(error)):
        data["members"] = list(map(nested, members[:_MEMBERS_MAX]))
    return data


def rebuild(name: str, message: str, data: Any) -> BaseException:
    """Uses the nearest recorded class that this process can instantiate."""
    plain = {"classes": [f"builtins:{name}", "builtins:Exception"], "args": [message]}
    for source in (data, plain):
        with suppress(Exception):
            bases = [cls for each in source["classes"] for cls in classes.find(each, BaseException)]
            for first in range(len(bases)):
                with suppress(Exception):
                    return _build(name or "Exception", message, source, bases[first:])
    return Exception(message)


def extended(error: BaseException, name: str, extra: type[BaseException]) -> BaseException:
    """Copies an exception, so that it is also an instance of `extra`."""
    cls, members = type(error), members_of(error)
    bases = (extra,) if issubclass(extra, cls) else (cls, extra)
    texts = {"__str__": lambda _: str(error), "__repr__": lambda _: repr(error)}
    both = type(name, bases, {"__module__": __name__, **texts})
    both.__name__ = name  # A base class may have renamed it.
    copy: BaseException = _native(cls).__new__(both, *(error.args if members else ()))
    for attribute, value in {**_values(error), "args": error.args}.items():
        with suppress(Exception):
            object.__setattr__(copy, attribute, value)
    return copy


def _values(error: BaseException) -> dict[str, Any]:
    values = {name: value for name, value in vars(error).items() if not name.startswith("__")}
    for name in dir(type(error)):
        stored = ismemberdescriptor(get(type(error), name))
        # AttributeError.obj and UnicodeError.object hold arbitrary data of the program.
        if stored and not name.startswith(("__", "obj")) and get(error, name) is not None:
            values[name] = get(error, name)
    return values


def _native(cls: Any) -> Any:
    while cls.__module__ != "builtins":
        cls = cls.__base__
    return cls


def _build(name: str, message: str, data: Any, bases: list[Any]) -> BaseException:
    cls = bases[0]
    # These hooks would use state that only the constructor creates.
    hooks = hasattr(cls, "__getattr__") or hasattr(cls, "__del__") or "methods" in data
    if cls.__name__ == name and not hooks and all(issubclass(cls, base) for base in bases):
        with suppress(Exception):
            error = _instantiate(cls, data)
            if str(error) == message and repr(error):
                return error
    namespace: dict[str, Any] = {
        "__module__": __name__,
        "__str__": lambda self: message,
        "__repr__": lambda self: f"{name}({message!r})",
        "__getattr__": object.__getattribute__,
        "__del__": lambda self: None,
    }
    if "methods" in data:
        for method in _GRPC_METHODS:
            result = attributes.decode(data["methods"].get(method))
            namespace[method] = lambda self, result=result: result
    return _instantiate(type(name, tuple(bases), namespace), data)


def _instantiate(cls: Any, data: Any) -> BaseException:
    args = tuple(map(attributes.decode, data["args"]))
    if "members" in data:
        args = (str(args[0]), [rebuild(*member) for member in data["members"]])
    error: BaseException = _native(cls).__new__(cls, *(args if "members" in data else ()))
    values = attributes.decode(data.get("attributes", {}))
    for name, value in {**values, "args": args}.items():
        with suppress(Exception):
            if not name.startswith("__"):
                object.__setattr__(error, name, value)
    if "cause" in data:
        object.__setattr__(error, "__cause__", rebuild(*data["cause"]))
    return error
