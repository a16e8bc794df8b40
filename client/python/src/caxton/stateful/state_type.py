"""How a stateful agent's state is stored and changed."""

import inspect
from collections.abc import Callable, Mapping
from typing import Any, Generic, TypeVar

from caxton import _codec
from caxton._state_codec import StateCodec
from caxton.errors import PayloadError

S = TypeVar("S")
E = TypeVar("E")


class StateType(Generic[S, E]):
    """Takes the types of the state and the events from the annotations of `apply`."""

    def __init__(
        self,
        agent_id: str,
        initial: S,
        apply: Callable[[S, E], S | None],
        schema: str,
        migrations: Mapping[str, Callable[[Any], S]],
    ) -> None:
        types = _parameter_types(apply)
        if len(types) != 2 or inspect.iscoroutinefunction(apply):
            raise TypeError("apply must be a plain function, such as def apply(state, event)")
        if schema in migrations:
            raise ValueError(f"the schema {schema!r} is also in migrations. Give it a new name")
        self.codec = StateCodec(initial, types[0], f"the state of agent {agent_id!r}")
        self.schema = schema
        self.readable_schemas = [schema, *migrations]
        self._event_type = types[1] or Any
        self._apply = apply
        self._migrations = dict(migrations)

    def apply(self, state: S, event: bytes) -> S:
        changed = self._apply(state, _codec.decode(event, self._event_type, "the event"))
        return state if changed is None else changed

    def encode_event(self, event: E) -> bytes:
        """Rejects an event that cannot be read back, because it would stop every recovery."""
        data = _codec.encode(event, self._event_type, "the event", sort=False)
        restored = _codec.decode(data, self._event_type, "the event", strict=True)
        if type(restored) is not type(event) and restored != event:
            raise PayloadError(
                f"the event {event!r:.200} would be read back as {restored!r:.200}. Annotate the"
                " event parameter of apply with all event types, and give each Pydantic model a"
                " Literal field that identifies it"
            )
        return data

    def restore(self, schema: str, data: bytes) -> S:
        if migrate := self._migrations.get(schema):
            old = _codec.decode(data, _parameter_types(migrate)[0] or Any, self.codec.what)
            data = self.codec.encode(migrate(old))
        return self.codec.decode(data)


def _parameter_types(function: Callable[..., Any]) -> list[Any]:
    hints = _codec.hints(function)
    return [hints.get(name) for name in inspect.signature(function).parameters]
