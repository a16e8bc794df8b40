"""Encodes the state of keyed and stateful agents."""

from typing import Any, Generic, TypeVar, cast

from caxton import _codec
from caxton.errors import PayloadError

S = TypeVar("S")


class StateCodec(Generic[S]):
    def __init__(self, initial: S, state_type: Any, what: str) -> None:
        if callable(initial):
            raise TypeError(f"{what} needs an initial value, such as State(), not {initial!r}")
        self._type = state_type or (Any if initial is None else type(initial))
        self.what = what
        self.initial_data = self.encode(self.decode(self.encode(initial)))

    def initial(self) -> S:
        return self.decode(self.initial_data)

    def encode(self, state: S) -> bytes:
        """Keeps the order of dicts, because Python code relies on it."""
        return _codec.encode(state, self._type, self.what, sort=False)

    def decode(self, data: bytes) -> S:
        """Rejects unknown fields, because writing the state back would drop them."""
        return cast(S, _codec.decode(data, self._type, self.what, strict=True))

    def verify(self, state: S, data: bytes) -> None:
        """Raises PayloadError if the encoded state would be read back as something else."""
        restored = self.decode(data)
        # Equal text covers NaN and classes without __eq__.
        if restored != state and repr(restored) != repr(state):
            raise PayloadError(
                f"{self.what} does not match its type: {state!r:.200} would be read back as"
                f" {restored!r:.200}. Declare the exact types, such as dict[int, Item], in"
                " its fields, a keyed agent's state_type or the annotations of apply"
            )
