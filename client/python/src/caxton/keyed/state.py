"""A keyed agent's state during one call."""

from copy import deepcopy
from typing import Generic, TypeVar

from caxton._engine.invocation import Invocation
from caxton._protocol import Message, pb
from caxton._state_codec import StateCodec
from caxton.documents import Document
from caxton.errors import FinalFailure, PayloadError

S = TypeVar("S")

# Watching a larger state for changes would slow every step down.
_GUARDED_BYTES_MAX = 65_536
_CHANGED_IN_STEP = (
    "the state cannot be changed inside a step or an effect, because a replay would skip the"
    " change. Return a value from it, and change the state afterwards"
)


class State(Generic[S]):
    """Changes are committed when the handler returns, so each replay starts from the old state."""

    # Assigning to state.cents instead of state.value.cents must fail.
    __slots__ = ("_codec", "_copies", "_exists", "_live", "_stored", "_value", "key")

    def __init__(
        self, key: str, codec: StateCodec[S], stored: Document | None, live: Invocation
    ) -> None:
        self.key = key
        self._codec = codec
        self._stored = stored
        self._live = live
        self._exists = stored is not None
        self._copies: dict[object, S] = {}
        try:
            self._value = codec.decode(stored.data) if stored else codec.initial()
        except PayloadError as error:
            # This failure is retried, because a worker with newer code may read the state.
            raise RuntimeError(f"for the key {key!r}, {error}") from None
        if not stored or len(stored.data) <= _GUARDED_BYTES_MAX:
            live.guarded_state = lambda: repr(self._value), _CHANGED_IN_STEP

    @property
    def value(self) -> S:
        """The current state. Change it in place or assign to it, outside steps and effects."""
        operation = self._live.scope().owner
        if operation is None:
            return self._value
        if operation in self._copies:
            return self._copies[operation]
        # A step gets a copy, so that its changes can be told from the handler's.
        copy = self._copies[operation] = deepcopy(self._value)
        before = repr(copy)

        def check() -> None:
            self._copies.pop(operation, None)
            if repr(copy) != before:
                self._live.scheduler.fail(FinalFailure(_CHANGED_IN_STEP))

        operation.ended.on_done(check)
        return copy

    @value.setter
    def value(self, value: S) -> None:
        if self._live.scope().owner:
            raise self._live.fail(FinalFailure(_CHANGED_IN_STEP))
        self._value, self._exists = value, True

    def clear(self) -> None:
        """Returns to the initial state and deletes the stored one."""
        self.value = self._codec.initial()
        self._exists = False

    async def _write(self, document: str) -> Message:
        # The condition keeps the call from undoing a concurrent deletion or repair.
        revision = self._stored.revision if self._stored else 0
        write = pb.DocumentWrite(key=document, expected_revision=revision)
        data = self._codec.encode(self._value)
        if not self._exists and data == self._codec.initial_data:
            write.delete = True
        elif self._stored and data == self._stored.data:
            write.check_only = True
        else:
            self._codec.verify(self._value, data)
            write.value = await self._live.agent.client._references.slim(data, self._codec.what)
        return write
