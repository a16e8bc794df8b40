"""Shows which calls' threads may have changed shared data between two comparisons.

A thread counts from the moment that it has the data, except while it waits in a system call.
"""

import gc
import sys
import threading
import types
from asyncio import AbstractEventLoop
from collections.abc import Callable
from contextvars import Context
from functools import cache
from typing import Any

_WAITS = frozenset(
    {"sleep", "select", "waitpid", "getaddrinfo", "poll.poll", "epoll.poll", "kqueue.control"}
    | {"lock.acquire", "SimpleQueue.get", "BufferedReader.read", "TextIOWrapper.read"}
    | {"socket.connect", "socket.recv", "socket.recv_into", "socket.send", "socket.sendall"}
    | {"_SSLSocket.do_handshake", "_SSLSocket.read", "_SSLSocket.write"}
)
_NOT_DATA = (type, types.ModuleType, Context, AbstractEventLoop)
# These bound the cost. Beyond them, a thread counts as having the data and as never waiting.
_OBJECTS_MAX, _EVENTS_MAX, _EVENTS_PER_WAIT = 5_000, 200_000, 500
_local = threading.local()


class Job:
    """The work of a call in a thread. It calls `report` when it starts or stops counting."""

    def __init__(self, report: Callable[[bool], None]) -> None:
        self._report, self._events = report, 0
        self._has_data = self._waits = False

    def run(self, work: Callable[[], Any], has_data: bool) -> Any:
        _local.job = self
        try:
            if has_data:
                self.take_data()
            return work()
        finally:
            _local.job = None
            if sys.getprofile() == self._on_event:
                sys.setprofile(None)
            if self._has_data:
                self._report(False)

    def take_data(self) -> None:
        if not self._has_data:
            self._has_data = True
            self._report(True)
            if sys.getprofile() is None:
                sys.setprofile(self._on_event)

    def _on_event(self, _: object, event: str, function: Any) -> None:
        self._events += 1
        waits = event == "c_call" and getattr(function, "__qualname__", "") in _WAITS
        if waits != self._waits:
            self._waits, self._events = waits, self._events + _EVENTS_PER_WAIT
            self._report(not waits)
        if self._events > _EVENTS_MAX and not waits:
            sys.setprofile(None)


def reaches(work: object, is_data: Callable[[Any], bool]) -> bool:
    """Whether a job starts with the data. A framework's wrapper reports when it hands it out."""
    found: list[Any] = [work]
    seen = set()
    for each in found:
        if id(each) in seen or issubclass(cls := type(each), _NOT_DATA):
            continue
        seen.add(id(each))
        if is_data(each) or len(seen) > _OBJECTS_MAX:
            return True
        if _is_wrapper(cls):
            try:
                each.__class__ = _observed(each.__class__)
            except AttributeError, TypeError:
                return True
        elif cls is types.FunctionType:
            found += each.__closure__, each.__defaults__, each.__kwdefaults__
        else:
            found += gc.get_referents(each)
    return False


def _is_wrapper(cls: type) -> bool:
    return any(
        each.__name__ in ("RunContext", "RunContextWrapper")
        and each.__module__.startswith(("pydantic_ai.", "agents."))
        for each in cls.__mro__
    )


@cache
def _observed(cls: Any) -> Any:
    def get(self: Any, name: str) -> Any:
        if name in ("context", "deps") and (job := getattr(_local, "job", None)):
            job.take_data()
        return cls.__getattribute__(self, name)

    members = {"__getattribute__": get, "_caxton_observed": True}
    return cls if hasattr(cls, "_caxton_observed") else type(cls.__name__, (cls,), members)
