"""Lets a served graph choose what `wait` and `as_completed` report to the code of its nodes."""

import asyncio
import sys
from collections import deque
from collections.abc import Awaitable, Callable, Iterator
from concurrent import futures
from functools import cache
from typing import Any

from caxton._engine.completions import watch_completions
from caxton._engine.function_hooks import wrap_in_place
from caxton._engine.invocation import calling_invocation
from caxton._engine.job_order import RankedSet
from caxton._runtime import run_sync
from caxton.langgraph._served.hooks import host
from caxton.langgraph._served.host import Choose

# These wait for their own tasks, in ways that differ from pass to pass.
_FRAMEWORKS = {"langgraph", "langchain_core", "anyio", "caxton"}


@cache
def install() -> None:
    # These hooks look at their callers, so they must be the outermost.
    watch_completions(calling_invocation)
    wrap_in_place(asyncio.wait, _wait)
    wrap_in_place(asyncio.as_completed, _as_completed)
    wrap_in_place(futures.wait, _wait_on_thread)
    wrap_in_place(futures.as_completed, _as_completed_on_thread)


def _racing() -> Callable[[Any], Choose] | None:
    """Only a hook may call this, because it looks at the hook's caller."""
    if not (served := host.get()) or not (caller := sys._getframe(2).f_back):
        return None
    is_framework = caller.f_globals.get("__name__", "").partition(".")[0] in _FRAMEWORKS
    is_batch = caller.f_code.co_name.endswith("batch_as_completed")
    return served.racing() if is_batch or not is_framework else None


async def _wait(plain: Any, *args: Any, **options: Any) -> Any:
    racing = options.get("return_when") == asyncio.FIRST_COMPLETED and _racing()
    done, pending = await plain(*args, **options)
    return await _split(racing, done, pending) if racing else (done, pending)


def _wait_on_thread(
    plain: Any, fs: Any, timeout: float | None = None, return_when: str = futures.ALL_COMPLETED
) -> Any:
    racing = return_when == futures.FIRST_COMPLETED and _racing()
    result = plain(fs, timeout, return_when)
    return result._make(run_sync(_split(racing, *result))) if racing else result


async def _split(racing: Callable[[Any], Choose], done: set[Any], pending: set[Any]) -> Any:
    members = done | pending
    winners = RankedSet(await racing(members)(done))
    return winners, type(pending)(members - winners)


class _Order:
    """For each member that finishes, reports the one whose turn it is."""

    def __init__(self, choose: Choose) -> None:
        self._choose = choose
        self._finished, self._due, self._chosen = deque[Any](), deque[Any](), set[Any]()

    async def next(self, member: Any) -> Any:
        self._finished.append(member)
        while not self._due:
            if self._finished[0] in self._chosen:
                self._finished.popleft()
            else:
                winners = await self._choose([self._finished[0]])
                self._due += (each for each in winners if each not in self._chosen)
                self._chosen.update(self._due)
        return self._due.popleft()


def _as_completed_on_thread(plain: Any, fs: Any, timeout: float | None = None) -> Any:
    if not (racing := _racing()):
        return plain(fs, timeout)
    order = _Order(racing(members := list(fs)))
    return (run_sync(order.next(member)) for member in plain(members, timeout))


def _as_completed(plain: Any, fs: Any, **options: Any) -> Any:
    is_valid = asyncio._get_running_loop() and not (asyncio.isfuture(fs) or asyncio.iscoroutine(fs))
    if not is_valid or not (racing := _racing()):
        return plain(fs, **options)
    members = [asyncio.ensure_future(each) for each in dict.fromkeys(fs)]
    # asyncio returns results, so each member becomes the result of another future.
    arrivals = [asyncio.Future[Any]() for _ in members]
    for member, arrival in zip(members, arrivals, strict=True):
        member.add_done_callback(arrival.set_result)
    return _Completions(plain(arrivals, **options), _Order(racing(members)))


class _Completions:
    """As in asyncio, `for` yields awaitable results, and `async for` the members."""

    def __init__(self, arrivals: Iterator[Awaitable[Any]], order: _Order) -> None:
        self._arrivals, self._order, self._lock = arrivals, order, asyncio.Lock()

    def __iter__(self) -> _Completions:
        return self

    def __aiter__(self) -> _Completions:
        return self

    def __next__(self) -> Awaitable[Any]:
        return self._result(next(self._arrivals))

    async def __anext__(self) -> Any:
        if not (arrival := next(self._arrivals, None)):
            raise StopAsyncIteration
        return await self._member(arrival)

    async def _result(self, arrival: Awaitable[Any]) -> Any:
        return (await self._member(arrival)).result()

    async def _member(self, arrival: Awaitable[Any]) -> Any:
        member = await arrival
        async with self._lock:
            return await self._order.next(member)
