"""Serves one queue as its own agent, so that a backlog in one function cannot starve another."""

from __future__ import annotations

import asyncio
import os
import re
import socket
import uuid
from typing import TYPE_CHECKING

from caxton._log import log
from caxton._protocol import pb
from caxton._runtime import start_io
from caxton._time import millis
from caxton._worker.intake import Intake, Served
from caxton._worker.lease import AgentLease
from caxton._worker.retention import set_retention
from caxton.errors import CaxtonError

if TYPE_CHECKING:
    from caxton.worker import Worker


class QueueAgent:
    def __init__(self, worker: Worker, queue: str, served: Served) -> None:
        self._worker = worker
        self._transport = worker.client._transport
        self._queue = queue
        self._served = served
        self._id = f"{re.sub('[:/]', '-', queue[:64])}-{uuid.uuid4().hex[-12:]}"

    async def start(self) -> None:
        await set_retention(self._worker.client, self._queue)
        await self._register()
        self._supervisor = start_io(self._supervise())

    async def stop(self) -> None:
        self._supervisor.cancel()
        await self._supervisor.wait()
        await self._intake.recall()
        announcement = start_io(self._lease.call("DrainAgent", pb.DrainAgentRequest()))
        await self._intake.drain(self._worker.grace)
        announcement.cancel()
        await self._lease.close()

    async def _register(self) -> None:
        worker = self._worker
        request = pb.RegisterAgentRequest(
            agent_id=self._id,
            lease_millis=millis(worker.lease),
            instance=f"{socket.gethostname()} pid {os.getpid()}",
        )
        if declared := worker._app._declared.get(self._queue):
            request.worker.CopyFrom(declared)
        request.worker.queue, request.worker.version = self._queue, worker.version
        try:
            epoch = (await self._transport.call("RegisterAgent", request)).agent.epoch
        except CaxtonError as error:
            if error.reason != "UNSUPPORTED" or declared or worker.version:
                raise
            request.ClearField("worker")
            epoch = (await self._transport.call("RegisterAgent", request)).agent.epoch
        self._lease = AgentLease(worker.client, self._id, epoch, worker.lease)
        self._intake = Intake(
            self._lease, [self._queue], self._served, worker.loop, cache=worker._cache
        )

    async def _supervise(self) -> None:
        while error := await self._lease.ended:
            if error.reason not in ("AGENT_LOST", "NOT_FOUND"):
                return self._worker.fail(error)
            log.warning("the worker of %s is registering again: %s", self._queue, error)
            try:
                # After an outage the old epoch may still hold tasks. This saves them an attempt.
                await self._lease.deregister()
                await self._register()
            except CaxtonError as failure:
                if not failure.transient:
                    return self._worker.fail(failure)
                await asyncio.sleep(1)
