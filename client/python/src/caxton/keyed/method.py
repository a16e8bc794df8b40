"""A method of a keyed agent, as its callers see it."""

from typing import Generic, TypeVar

from caxton._runtime import blocking
from caxton._time import Duration
from caxton.function import Function
from caxton.handle import Handle
from caxton.keyed.keys import ordering_key

In = TypeVar("In")
Out = TypeVar("Out")


class KeyedMethod(Generic[In, Out]):
    def __init__(self, name: str, function: Function[In, Out]) -> None:
        self.name = name
        self._function = function.options(labels={"method": name})

    def __repr__(self) -> str:
        return f"<keyed method {self.name}, which needs .for_key(key)>"

    def for_key(self, key: str) -> Function[In, Out]:
        """Returns this method of one instance, for `Run.call`, a schedule or other options."""
        return self._function.options(ordering_key=ordering_key(key), labels={"key": key})

    def handle(self, id: str) -> Handle[Out]:
        """Returns a handle to an existing call."""
        return self._function.handle(id)

    async def submit(self, key: str, input: In | None = None, *, id: str = "") -> Handle[Out]:
        """Starts a call, which runs after the earlier calls to this key."""
        return await self.for_key(key).submit(input, id=id)

    async def call(
        self, key: str, input: In | None = None, *, id: str = "", timeout: Duration | None = None
    ) -> Out:
        """Starts a call and waits for its result. Inside a handler, use `Run.call` instead."""
        return await self.for_key(key).call(input, id=id, timeout=timeout)

    submit_sync = blocking(submit)
    call_sync = blocking(call)
