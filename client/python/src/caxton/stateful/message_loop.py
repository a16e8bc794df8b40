"""Hands an agent's messages to its handlers, and retries or rejects those that fail."""

import contextlib
import math
from dataclasses import dataclass

from caxton import _trace
from caxton._engine.invocation import Invocation
from caxton._engine.scheduler import Suspended
from caxton._engine.suspension import Host
from caxton._log import describe, log, unwrap
from caxton._protocol import Message, pb
from caxton._time import millis
from caxton._worker.lease import AgentLease
from caxton.errors import CaxtonError, FinalFailure, QuotaExceeded, RetryAfter, UnreadablePayload
from caxton.function import Handler
from caxton.messages.inbox import Inbox, message_id
from caxton.messages.message import load_message
from caxton.run.run import Run
from caxton.stateful.turns import Turns

_DELAY_SECONDS_MAX = 3600


@dataclass
class MessageHandlers:
    on_message: Handler | None = None
    on_failure: Handler | None = None
    attempts: int = 10
    timeout: float = math.inf


class MessageLoop:
    def __init__(self, lease: AgentLease, turns: Turns, handlers: MessageHandlers) -> None:
        self._lease = lease
        self._turns = turns
        self._handlers = handlers

    async def run(self, inbox: Inbox) -> None:
        """Blocks its thread until the inbox is closed."""
        while (delivered := await inbox.next()) is not None:
            try:
                with _trace.resumed(delivered):
                    await self._handle(delivered)
            except BaseException as error:
                try:
                    await self._give_back(delivered, unwrap(error))
                except CaxtonError as failure:
                    self._lease.end(failure)

    async def _handle(self, delivered: Message) -> None:
        message = await load_message(self._lease.client, delivered)
        name = "on_failure" if message.kind in ("failure", "timeout") else "on_message"
        handler = getattr(self._handlers, name)
        if handler is None:
            raise FinalFailure(f"the agent has no {name} handler for this {message.kind} message")
        grant = pb.Grant(
            queue=self._lease.agent_id, payload=delivered.body, attempt=delivered.delivery_count
        )
        grant.traceparent, grant.tracestate = delivered.traceparent, delivered.tracestate
        subject = pb.RunItem(message=message_id(delivered), fence=delivered.delivery_count)
        live = Invocation(self._lease, subject, grant, Host())
        run = Run(live, grant)

        async def take_turn() -> None:
            if delivered.delivery_count > 1:
                # A delivery does not name its run, but the response to any write does.
                marker = pb.RecordStep(value=True, result=b"1")
                await live.journal.send(pb.RunItem(key="caxton-redelivered", step=marker))
                await live.load()
                live.history.reached.add("caxton-redelivered")
                del live.history.entries["caxton-redelivered"]
            await self._turns.take(run, handler, message, self._handlers.timeout)

        await live.around(take_turn)

    async def _give_back(self, delivered: Message, error: BaseException) -> None:
        if self._lease.ended.done:
            return
        if isinstance(error, QuotaExceeded):
            error = error.as_retry()
        request = pb.NackMessagesRequest(messages=[message_id(delivered)])
        charged = (
            error.charged if isinstance(error, RetryAfter) else not isinstance(error, Suspended)
        )
        if charged or isinstance(error, UnreadablePayload):
            log.warning(
                "agent %s failed to handle message %d of conversation %s",
                self._lease.agent_id,
                delivered.seq,
                delivered.conversation_id,
                exc_info=error,
            )
        if charged:
            final = isinstance(error, FinalFailure)
            if final and delivered.reply_with:
                # If the reply is rejected, the message becomes a dead letter instead.
                with contextlib.suppress(CaxtonError):
                    return await self._reply_with_failure(delivered, error)
            request.failure = describe(error)
            request.failures_max = 1 if final else self._handlers.attempts
            request.delay_millis = min(100 << min(delivered.delivery_count - 1, 10), 60_000)
        if isinstance(error, RetryAfter):
            request.delay_millis = max(1, millis(min(error.delay, _DELAY_SECONDS_MAX)))
        await self._lease.call("NackMessages", request)

    async def _reply_with_failure(self, delivered: Message, error: BaseException) -> None:
        reply = pb.NewMessage(
            conversation_id=delivered.conversation_id,
            to_agent=delivered.from_agent,
            in_reply_to=delivered.reply_with,
            performative=pb.PERFORMATIVE_FAILURE,
            body=describe(error).encode(),
        )
        request = pb.CommitRequest(acks=[message_id(delivered)], messages=[reply])
        await self._lease.call("Commit", request)
