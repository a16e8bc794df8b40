"""Defines a keyed agent and dispatches its calls."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import TYPE_CHECKING, Any, Generic, TypeVar, Unpack, get_args, get_origin, overload

from caxton._codec import hints
from caxton._protocol import Message
from caxton._runtime import blocking, blocking_iter
from caxton._state_codec import StateCodec
from caxton.errors import FinalFailure
from caxton.function import Function, Handler, TaskOptions
from caxton.keyed.keys import checked_key, key_of
from caxton.keyed.method import KeyedMethod
from caxton.keyed.state import State
from caxton.run.run import Run
from caxton.run.sync import SyncRun

if TYPE_CHECKING:
    from caxton.app import App

S = TypeVar("S")
In = TypeVar("In")
Out = TypeVar("Out")


class KeyedAgent(Generic[S]):
    """An agent with one instance per key, each of which handles one call at a time.

    Calls are tasks in the queue `name`, and a state is the document agents/NAME/KEY. Each key
    starts with a copy of `initial`. `state_type` defaults to the methods' State[...] annotation,
    or else to the class of `initial`.
    """

    def __init__(
        self,
        app: App,
        name: str,
        initial: S,
        *,
        state_type: Any = None,
        concurrency: int | None = None,
    ) -> None:
        self.name = _checked_name(name)
        self._app = app
        self._initial = initial
        self._state_type = state_type
        self._codec = StateCodec(initial, state_type, f"the state of keyed agent {name!r}")
        self._concurrency = concurrency
        self._prefix = f"agents/{name}/"
        self._methods: dict[str, tuple[Handler, KeyedMethod[Any, Any]]] = {}

    @overload
    def method(
        self, f: Callable[[Run, State[S], In], Awaitable[Out]], /
    ) -> KeyedMethod[In, Out]: ...
    @overload
    def method(self, f: Callable[[Run, State[S]], Awaitable[Out]], /) -> KeyedMethod[None, Out]: ...
    @overload
    def method(self, f: Callable[[SyncRun, State[S], In], Out], /) -> KeyedMethod[In, Out]: ...
    @overload
    def method(self, f: Callable[[SyncRun, State[S]], Out], /) -> KeyedMethod[None, Out]: ...
    @overload
    def method(
        self, /, *, name: str | None = None, **options: Unpack[TaskOptions]
    ) -> Callable[[Callable[..., Any]], KeyedMethod[Any, Any]]: ...

    def method(self, f: Any = None, /, *, name: str | None = None, **options: Any) -> Any:
        """Adds a method. It takes a run, the state and at most one input."""

        def define(f: Callable[..., Any]) -> KeyedMethod[Any, Any]:
            handler = Handler(f, skip=2)
            method = self.remote(
                name or f.__name__, input=handler.input_type, returns=handler.output_type, **options
            )
            if method.name in self._methods:
                raise ValueError(f"keyed agent {self.name!r} already has a method {method.name!r}")
            self._adopt_state_type(f)
            if not self._methods:
                self._app._serve(
                    self.name, self._handle, blocking=self._blocks, concurrency=self._concurrency
                )
            self._methods[method.name] = handler, method
            self._app._declare(method._function, keyed=True)
            return method

        return define if f is None else define(f)

    def remote(
        self, name: str, *, input: Any = Any, returns: Any = Any, **options: Unpack[TaskOptions]
    ) -> KeyedMethod[Any, Any]:
        """Refers to a method that another program serves, in any language."""
        function: Function[Any, Any] = Function(self._app, self.name, input, returns, options)
        return KeyedMethod(_checked_name(name), function)

    async def state(self, key: str) -> S | None:
        """Reads the last committed state without a worker. Returns None if none is stored."""
        stored = await self._app.client.documents.get(self._prefix + checked_key(key))
        return self._codec.decode(stored.data) if stored else None

    async def states(self, prefix: str = "") -> AsyncIterator[tuple[str, S]]:
        """Yields the keys that have the prefix, in order and with their states."""
        async for stored in self._app.client.documents.scan(self._prefix + prefix):
            yield stored.key.removeprefix(self._prefix), self._codec.decode(stored.data)

    async def delete_state(self, key: str) -> bool:
        """Deletes a state immediately. To delete it in order with calls, use `State.clear`."""
        return await self._app.client.documents.delete(self._prefix + checked_key(key))

    state_sync = blocking(state)
    states_sync = blocking_iter(states)
    delete_state_sync = blocking(delete_state)

    def _adopt_state_type(self, f: Callable[..., Any]) -> None:
        for hint in hints(f).values():
            if self._state_type is None and get_origin(hint) is State and get_args(hint) != (Any,):
                (self._state_type,) = get_args(hint)
                self._codec = StateCodec(self._initial, self._state_type, self._codec.what)

    def _blocks(self, grant: Message) -> bool:
        name = next((label.value for label in grant.labels if label.key == "method"), "")
        return name in self._methods and self._methods[name][0].blocking

    async def _handle(self, run: Run) -> bytes:
        name = run.labels.get("method", "")
        if name not in self._methods:
            raise FinalFailure(
                f"keyed agent {self.name!r} has no method {name!r} in this worker."
                f" The task's label 'method' must be one of {sorted(self._methods)}"
            )
        handler, method = self._methods[name]
        key = key_of(run.labels, run.ordering_key)
        if not run.ordering_key:
            return await _forward(run, method.for_key(key))
        stored = await run._lease.retry(lambda: run.client.documents.get(self._prefix + key))
        run._live.arguments.state_revision = stored.revision if stored else 0
        state = State(key, self._codec, stored, run._live)
        result = await handler(run, state)
        run._commit(documents=[await state._write(self._prefix + key)])
        return result


async def _forward(run: Run, target: Function[Any, Any]) -> bytes:
    """Adds the ordering key, which a cleanup cannot have and a script need not compute."""
    input = None
    if run._grant.payload not in (b"", b"null"):
        input = await run.client._unpack(run._grant.payload, target._input_type, "the input", True)
    result = await run.call("forward", target, input)
    return await run.client._pack(result, target._output_type, "the result")


def _checked_name(name: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9._-]{1,128}", name):
        raise ValueError(f"the name {name!r} must have 1 to 128 characters of [A-Za-z0-9._-]")
    return name
