"""Runs an agent's handlers one at a time, commits their turns and applies the events."""

import math
import threading
import time
from typing import Any

from caxton._runtime import spawn, spawn_thread
from caxton._worker.lease import AgentLease
from caxton.errors import CaxtonError, FinalFailure, RetryAfter
from caxton.function import Handler
from caxton.messages.message import Message
from caxton.messages.sending import in_conversations
from caxton.run.run import Run
from caxton.stateful.checkpointer import Checkpointer
from caxton.stateful.replica import ApplyFailed, Replica
from caxton.stateful.turn import Turn
from caxton.worker import Worker

# Watching a larger state for changes would slow every turn down.
_WATCHED_CHARACTERS_MAX = 65_536
_FINAL_REASONS = ("INVALID_ARGUMENT", "ALREADY_EXISTS", "CONVERSATION_CLOSED")


class Turns:
    """Use it only on threads, where no cancellation can separate a commit from its events."""

    def __init__(
        self, worker: Worker, lease: AgentLease, replica: Replica[Any], checkpointer: Checkpointer
    ) -> None:
        self._worker = worker
        self._lease = lease
        self._replica = replica
        self._checkpointer = checkpointer
        self._lock = threading.Lock()
        self._watching = True
        # The replica may differ from the journal.
        self._stale = False

    async def take(
        self, run: Run, handler: Handler, message: Message | None = None, timeout: float = math.inf
    ) -> None:
        """Commits the handler's turn together with the end of the message, or else of the task."""
        replica = self._replica
        with self._lock:
            run._live.check()
            try:
                if self._stale:
                    await self._lease.retry(replica.load)
                    self._stale = False
                turn = Turn(run._live, replica.type, replica.state, message)
                result = await self._decide(run, handler, turn, timeout)
                await self._commit(run, turn, result)
                for event in turn._events:
                    replica.apply(event)
            except ApplyFailed as error:
                self._lease.end()
                return self._worker.fail(error)
            if turn._wants_checkpoint or self._checkpointer.is_due():
                await self._checkpointer.save()

    async def _decide(self, run: Run, handler: Handler, turn: Turn[Any], timeout: float) -> bytes:
        live = run._live

        async def handle() -> bytes:
            live.loop = self._worker.loop
            return await live.complete(lambda: handler(run, turn))

        before = repr(turn.state) if self._watching else ""
        self._watching &= len(before) <= _WATCHED_CHARACTERS_MAX
        deadline = time.monotonic() + timeout
        job = spawn_thread(handle()) if handler.blocking else spawn(handle(), self._worker.loop)
        while not await job.wait(0.1):
            if time.monotonic() > deadline:
                live.scheduler.fail(TimeoutError(f"the handler did not return within {timeout} s"))
                live.scheduler.close()
            if (live.root.closed and not await job.wait(0.1)) or self._lease.ended.done:
                job.cancel()
                # The abandoned handler keeps its state object, so the next turn gets a new one.
                self._stale = True
                live.stop("the agent has stopped")
                live.check()
        if self._watching and repr(turn.state) != before:
            self._stale = True
            raise FinalFailure(
                "the handler changed turn.state, which a recovery could not repeat."
                " Call turn.emit(event), and change the state in apply"
            )
        live.check()
        return job.result()

    async def _commit(self, run: Run, turn: Turn[Any], result: bytes) -> None:
        request = await turn._request()
        # This also detects an earlier commit that took effect without a response.
        request.expected_last_seq = self._replica.seq
        if turn._message is None:
            request.completions.add(task_id=run.id, fence=run.fence, result=result)
        elif result in (b"", b"null"):
            request.acks.add(conversation_id=turn.message.conversation, seq=turn.message.seq)
        else:
            raise FinalFailure("a message handler must return None. To answer, call turn.reply")
        lease = self._lease
        try:
            await in_conversations(lease, request.messages, lambda: lease.call("Commit", request))
        except CaxtonError as error:
            if error.reason == "JOURNAL_CONFLICT":
                self._stale = True
                raise RetryAfter(0, str(error), charged=False) from None
            if error.reason in _FINAL_REASONS:
                raise FinalFailure(f"the turn was rejected: {error}") from None
            raise
