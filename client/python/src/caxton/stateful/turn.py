"""What one call of a stateful agent's handler reads and decides."""

from __future__ import annotations

from copy import deepcopy
from typing import Any, Generic, TypeVar, Unpack

from caxton import _protocol
from caxton._engine.invocation import Invocation
from caxton._protocol import pb
from caxton.documents import DocumentBatch
from caxton.errors import FinalFailure
from caxton.function import Function
from caxton.messages.message import Message
from caxton.messages.sending import SendOptions, new_message
from caxton.stateful.state_type import StateType

S = TypeVar("S")
In = TypeVar("In")


class Turn(Generic[S]):
    """Collects changes that are committed atomically when the handler returns. Nothing waits."""

    def __init__(
        self, live: Invocation, state_type: StateType[S, Any], state: S, message: Message | None
    ) -> None:
        self._live = live
        self._type = state_type
        self._state = state
        self._message = message
        self._events: list[bytes] = []
        self._messages: list[_protocol.Message] = []
        self._tasks: list[tuple[Function[Any, Any], object, str]] = []
        self._documents = DocumentBatch()
        self._wants_checkpoint = False

    @property
    def state(self) -> S:
        """The state before this turn's events. Only `apply` may change it."""
        return self._state

    @property
    def message(self) -> Message:
        """The message that is being handled."""
        if self._message is None:
            raise FinalFailure("a task handler has no message. Return the task's result instead")
        return self._message

    @property
    def documents(self) -> DocumentBatch:
        """The documents to write. If a condition fails, the task or message is retried."""
        self._check()
        return self._documents

    def emit(self, event: object) -> None:
        """Appends an event, which is applied to the state after the commit."""
        self._check()
        self._events.append(self._type.encode_event(event))

    def send(self, to: str, body: object = None, **options: Unpack[SendOptions]) -> None:
        """Sends a message to an agent: bytes unchanged, and any other body as JSON."""
        self._check()
        self._messages.append(new_message(self._live.agent.agent_id, to, body, options))

    def reply(self, body: object = None, *, kind: str = "inform") -> None:
        """Answers the message in its conversation."""
        to = self.message
        self.send(
            to.sender, body, kind=kind, conversation=to.conversation, in_reply_to=to.reply_with
        )

    def submit(self, function: Function[In, Any], input: In | None = None, *, id: str = "") -> None:
        """Starts a durable function or a call to a keyed agent."""
        self._check()
        if not isinstance(function, Function):
            raise TypeError(f"{function!r} is not a durable function")
        self._tasks.append((function, deepcopy(input), id))

    def checkpoint(self) -> None:
        """Saves a checkpoint after this turn."""
        self._wants_checkpoint = True

    def _check(self) -> None:
        scope = self._live.scope()
        if scope.owner:
            raise self._live.fail(
                FinalFailure(
                    "a turn cannot be changed inside a step or an effect, because a replay would"
                    " skip the change. Return a value from it, and use the turn afterwards"
                )
            )
        if scope.returned:
            raise RuntimeError("the handler of this turn has already returned")

    async def _request(self) -> _protocol.Message:
        client = self._live.agent.client
        request = pb.CommitRequest(messages=self._messages)
        for event in self._events:
            request.events.add(body=await client._references.slim(event, "the event"))
        for message in request.messages:
            message.body = await client._references.slim(message.body, "the message")
        for function, input, id in self._tasks:
            request.tasks.append(await function._new_task(input, client))
            request.tasks[-1].id = id
        await self._documents._add_to(request.documents, client)
        return request
