"""A local copy of an agent's state, built from its checkpoint and journal."""

import hashlib
from collections.abc import Awaitable, Callable
from typing import Any, Generic, TypeVar

from caxton._protocol import Message, pb
from caxton.client import Client
from caxton.errors import CaxtonError, NotFound
from caxton.stateful.state_type import StateType
from caxton.stateful.streams import read_stream
from caxton.store.references import ObjectAlteredError

S = TypeVar("S")


class ApplyFailed(Exception):
    """The agent's `apply` function raised an exception for a committed event."""


class Replica(Generic[S]):
    """`state` contains the events up to `seq`. Not thread-safe."""

    def __init__(self, client: Client, agent_id: str, state_type: StateType[S, Any]) -> None:
        self._client = client
        self._agent_id = agent_id
        self.type = state_type
        self._skipped: set[int] = set()
        self.state = state_type.codec.initial()
        self.seq = self.checkpoint_seq = 0
        self.applied_bytes = 0

    async def load(self) -> None:
        """Reads the committed state without disturbing a running instance."""
        request = pb.ExplainRecoveryRequest(
            agent_id=self._agent_id, schema_ids=self.type.readable_schemas
        )
        for tries_left in reversed(range(10)):
            try:
                found = await self._client._transport.call("ExplainRecovery", request)
            except NotFound:  # The agent has never run.
                return
            if not found.HasField("plan"):
                raise CaxtonError(" ".join(found.remarks))
            try:
                await self.restore(found.plan)
                return await self.catch_up()
            except CaxtonError as error:
                # Newer checkpoints may have replaced the data that the plan names.
                if not tries_left or error.reason not in ("NOT_FOUND", "EVENTS_TRIMMED"):
                    raise

    async def restore(self, plan: Message) -> None:
        """Resets the state to where a recovery plan begins."""
        if plan.HasField("checkpoint"):
            data = await self._download(plan.checkpoint)
            self.state = self.type.restore(plan.checkpoint.schema_id, data)
        else:
            self.state = self.type.codec.initial()
        self.seq = self.checkpoint_seq = plan.checkpoint.covers_seq
        self._skipped = set(plan.skipped_seqs)

    async def catch_up(self, before: Callable[[int], Awaitable[None]] | None = None) -> None:
        """Applies the rest of the journal, and calls `before` with the number of each event."""

        def rest() -> Message:
            return pb.ReadEventsRequest(agent_id=self._agent_id, from_seq=self.seq + 1)

        async def consume(response: Message) -> None:
            # Otherwise the cluster would suspect the event of crashing the agent.
            wanted = (each.body for each in response.events if each.seq not in self._skipped)
            self._client._envelopes.require(*wanted)
            for event in response.events:
                if before:
                    await before(event.seq)
                if event.seq in self._skipped:
                    self.seq += 1
                else:
                    self.apply(await self._client._references.load(event.body))

        await read_stream(self._client, "ReadEvents", rest, consume)

    def apply(self, event: bytes) -> None:
        try:
            self.state = self.type.apply(self.state, event)
        except Exception as error:
            raise ApplyFailed(
                f"agent {self._agent_id!r} cannot apply event {self.seq + 1}: {error!r}."
                " The event is committed, so fix the apply function and start the agent again"
            ) from error
        self.seq += 1
        self.applied_bytes += len(event)

    async def _download(self, checkpoint: Message) -> bytes:
        uri = checkpoint.reference.uri
        if uri:
            if not uri.startswith("caxton-ref:"):
                raise OSError(f"the checkpoint is at {uri}, which is not in an object store")
            try:
                return await self._client._references.load(uri.encode())
            except ObjectAlteredError as error:
                raise CaxtonError(str(error), "CHECKPOINT_DAMAGED") from None
        data = bytearray()

        def rest() -> Message:
            return pb.LoadCheckpointRequest(
                agent_id=self._agent_id, version=checkpoint.version, offset_bytes=len(data)
            )

        async def consume(response: Message) -> None:
            data.extend(response.data)

        await read_stream(self._client, "LoadCheckpoint", rest, consume)
        if hashlib.sha256(data).digest() != checkpoint.sha256:
            raise CaxtonError("the checkpoint does not match its hash", "CHECKPOINT_DAMAGED")
        return self._client._envelopes.open(bytes(data))
