"""Starts a new epoch of an agent and rebuilds its state."""

import contextlib
import time
from typing import Any

from caxton._log import log
from caxton._protocol import Message, pb
from caxton._runtime import sleep
from caxton._time import millis
from caxton._worker.lease import AgentLease
from caxton.client import Client
from caxton.errors import CaxtonError
from caxton.stateful.replica import ApplyFailed, Replica


async def recover(client: Client, registration: Message, replica: Replica[Any]) -> AgentLease:
    """Fences off any older instance, and falls back to older checkpoints if one is corrupt."""
    id = registration.agent_id
    request = pb.BeginRecoveryRequest(
        registration=registration, schema_ids=replica.type.readable_schemas, wait_millis=500
    )
    while True:
        try:
            begun = await client._transport.call("BeginRecovery", request, wait=0.5)
        except CaxtonError as error:
            if error.reason != "RECOVERY_BUSY":
                raise
            await sleep(0.2)
            continue
        lease = AgentLease(client, id, begun.agent.epoch, registration.lease_millis / 1000)
        try:
            await _rebuild(lease, begun.plan, replica)
            return lease
        except BaseException as error:
            lease.end()
            if not isinstance(error, CaxtonError) or error.reason != "CHECKPOINT_DAMAGED":
                raise
            version = begun.plan.checkpoint.version
            log.warning("agent %s is skipping its corrupt checkpoint %d: %s", id, version, error)
            request.damaged_checkpoints.add(version=version, cause=str(error)[:256])


async def _rebuild(lease: AgentLease, plan: Message, replica: Replica[Any]) -> None:
    async def report(seq: int) -> None:
        await lease.call("ReportRecovery", pb.ReportRecoveryRequest(applying_seq=seq))

    async def report_if_suspected(seq: int) -> None:
        """After a failed recovery, the cluster searches for the event that crashes the agent."""
        end = plan.careful_through_seq + 1
        if seq == end or seq in range(plan.careful_after_seq + 1, end, plan.careful_stride or 1):
            await report(seq)

    begun = time.monotonic()
    await replica.restore(plan)
    restored = time.monotonic()
    try:
        await replica.catch_up(report_if_suspected if plan.careful else None)
    except ApplyFailed:
        with contextlib.suppress(CaxtonError):
            await report(replica.seq + 1)
        raise
    if plan.careful:
        await report(replica.seq + 1)
    # There is no digest, because equal Pydantic models can have different JSON in two processes.
    request = pb.CommitRecoveryRequest(
        applied_seq=replica.seq,
        checkpoint_version=plan.checkpoint.version,
        events_applied=replica.seq - replica.checkpoint_seq,
        replay_millis=millis(time.monotonic() - restored),
        took_millis=millis(time.monotonic() - begun),
    )
    await lease.call("CommitRecovery", request)
