"""Defines a stateful agent and its handlers."""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any, Generic, TypeVar, Unpack, overload

from caxton._runtime import blocking, spawn_thread
from caxton._time import Duration, limit
from caxton.app import App
from caxton.function import Function, Handler, TaskOptions
from caxton.run.run import Run
from caxton.run.sync import SyncRun
from caxton.stateful.instance import Instance
from caxton.stateful.message_loop import MessageHandlers
from caxton.stateful.replica import Replica
from caxton.stateful.state_type import StateType
from caxton.stateful.turn import Turn
from caxton.worker import Worker

S = TypeVar("S")
In = TypeVar("In")
Out = TypeVar("Out")
F = TypeVar("F", bound=Callable[..., Any])

_QUEUES_MAX = 16


class StatefulAgent(Generic[S]):
    """An event-sourced agent. It runs in one worker at a time, and a newer worker replaces it.

    `apply(state, event)` must be deterministic. It changes the state in place or returns a new
    one, and its annotations are the stored types. `schema` names the format of checkpoints, and
    `migrations` converts states of other schemas. `checkpoint_every` is a number of events.
    With `take_turns`, its task handlers are served in turn instead of in the order of definition.
    """

    def __init__(
        self,
        app: App,
        id: str,
        initial: S,
        apply: Callable[[S, Any], S | None],
        *,
        schema: str = "1",
        migrations: Mapping[str, Callable[[Any], S]] | None = None,
        checkpoint_every: int | None = 1000,
        capabilities: Sequence[str] = (),
        message_attempts: int = 10,
        message_timeout: Duration | None = None,
        take_turns: bool = False,
    ) -> None:
        if message_attempts < 1 or (checkpoint_every is not None and checkpoint_every < 1):
            raise ValueError("checkpoint_every and message_attempts must be at least 1")
        self.id = id
        self._app = app
        self._type = StateType(id, initial, apply, schema, migrations or {})
        self._checkpoint_every = checkpoint_every
        self._take_turns = take_turns
        self._capabilities = [capabilities] if isinstance(capabilities, str) else capabilities
        self._tasks: dict[str, Handler] = {}
        self._messages = MessageHandlers(
            attempts=message_attempts, timeout=limit(message_timeout) or math.inf
        )

    @overload
    def task(self, f: Callable[[Run, Turn[S], In], Awaitable[Out]], /) -> Function[In, Out]: ...
    @overload
    def task(self, f: Callable[[Run, Turn[S]], Awaitable[Out]], /) -> Function[None, Out]: ...
    @overload
    def task(self, f: Callable[[SyncRun, Turn[S], In], Out], /) -> Function[In, Out]: ...
    @overload
    def task(self, f: Callable[[SyncRun, Turn[S]], Out], /) -> Function[None, Out]: ...
    @overload
    def task(
        self, /, *, name: str | None = None, **options: Unpack[TaskOptions]
    ) -> Callable[[Callable[..., Any]], Function[Any, Any]]: ...

    def task(self, f: Any = None, /, *, name: str | None = None, **options: Any) -> Any:
        """Adds a durable function that takes a run, a turn and at most one input.

        Its queue is `name`, by default AGENT/FUNCTION, so that no other agent takes its tasks.
        """

        def define(f: Callable[..., Any]) -> Function[Any, Any]:
            queue = name or f"{self.id}/{f.__name__}"
            if queue in self._tasks or queue in self._app._queues:
                raise ValueError(f"the app already has a handler for {queue!r}")
            if len(self._tasks) == _QUEUES_MAX:
                raise ValueError(f"a stateful agent can have at most {_QUEUES_MAX} task handlers")
            handler = self._tasks[queue] = self._handler(f)
            return Function(self._app, queue, handler.input_type, handler.output_type, options)

        return define if f is None else define(f)

    def on_message(self, f: F, /) -> F:
        """Sets the message handler, which takes a run, a turn and optionally the decoded body."""
        if self._messages.on_message:
            raise ValueError("the agent already has a message handler; use a union of body types")
        self._messages.on_message = self._handler(f)
        return f

    def on_failure(self, f: F, /) -> F:
        """Sets the handler of "failure" and "timeout" messages, which takes a run and a turn."""
        handler = self._handler(f)
        if self._messages.on_failure or handler.input_type is not None:
            raise ValueError("an agent has one on_failure handler, which takes a run and a turn")
        self._messages.on_failure = handler
        return f

    async def state(self) -> S:
        """Rebuilds the committed state from the checkpoint and journal, without a worker."""
        replica = Replica(self._app.client, self.id, self._type)
        await spawn_thread(replica.load())
        return replica.state

    state_sync = blocking(state)

    def _handler(self, f: Callable[..., Any]) -> Handler:
        # A definition without handlers only reads the state, and must not replace the agent.
        if self._start not in self._app._services:
            self._app._services.append(self._start)
        return Handler(f, skip=2)

    async def _start(self, worker: Worker) -> Callable[[], Awaitable[None]]:
        instance = Instance(self, worker)
        await instance.started
        return instance.stopped
