"""Saves checkpoints and deletes the events that they make unnecessary."""

import hashlib
from typing import Any

from caxton._log import log
from caxton._protocol import pb
from caxton._runtime import Job, spawn_thread
from caxton._worker.lease import AgentLease
from caxton.errors import PayloadError
from caxton.stateful.replica import Replica

_CHUNK_BYTES = 1 << 20
_CHECKPOINT_BYTES_MAX = 64 << 20
_REPLAY_BYTES_MAX = 16 << 20


class Checkpointer:
    """Uploads in the background. The caller must keep the replica unchanged during `save`."""

    def __init__(self, lease: AgentLease, replica: Replica[Any], every: int | None) -> None:
        self.upload: Job[None] | None = None
        self._lease = lease
        self._replica = replica
        self._every = every
        self._saved_seq = self._tried_seq = replica.checkpoint_seq
        self._tried_bytes = 0

    def is_due(self) -> bool:
        if self._every is None or (self.upload and not self.upload.done):
            return False
        return (
            self._replica.seq - self._tried_seq >= self._every
            or self._replica.applied_bytes - self._tried_bytes >= _REPLAY_BYTES_MAX
        )

    async def save(self) -> None:
        if self.upload:
            await self.upload.wait_or(self._lease.ended)
        replica = self._replica
        if replica.seq == self._saved_seq:
            return
        self._tried_seq, self._tried_bytes = replica.seq, replica.applied_bytes
        try:
            data = replica.type.codec.encode(replica.state)
            replica.type.codec.verify(replica.state, data)
        except PayloadError as error:
            return self._warn(error)
        self.upload = spawn_thread(self._store(data, replica.seq))

    async def _store(self, data: bytes, seq: int) -> None:
        try:
            await self._write(data, seq)
            # Recovery must be able to fall back to the previous checkpoint.
            previous, self._saved_seq = self._saved_seq, seq
            if previous:
                await self._lease.call("TrimEvents", pb.TrimEventsRequest(through_seq=previous))
        except Exception as error:
            self._warn(error)

    async def _write(self, data: bytes, seq: int) -> None:
        call = self._lease.call
        data = self._lease.references.envelopes.seal(data)
        stored = await self._lease.client._references.slim(
            data, "the state", _CHECKPOINT_BYTES_MAX, sealed=True
        )
        upload = (await call("BeginCheckpoint", pb.BeginCheckpointRequest())).upload_id
        content = {"size_bytes": len(data), "sha256": hashlib.sha256(data).digest()}
        if stored == data:
            for index, start in enumerate(range(0, len(data), _CHUNK_BYTES)):
                chunk = data[start : start + _CHUNK_BYTES]
                request = pb.PutCheckpointChunkRequest(upload_id=upload, index=index, data=chunk)
                await call("PutCheckpointChunk", request)
        else:
            content = {"reference": pb.StateReference(uri=stored.decode(), **content)}
        request = pb.FinishCheckpointRequest(
            upload_id=upload, covers_seq=seq, schema_id=self._replica.type.schema, **content
        )
        await call("FinishCheckpoint", request)

    def _warn(self, error: Exception) -> None:
        if not self._lease.ended.done:
            log.warning(
                "agent %s could not finish a checkpoint, so its journal keeps growing: %s",
                self._lease.agent_id,
                error,
            )
