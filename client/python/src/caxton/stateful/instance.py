"""Keeps one stateful agent running for as long as its worker does."""

from __future__ import annotations

import os
import socket
import time
import uuid
from typing import TYPE_CHECKING, Any

from caxton._log import log
from caxton._protocol import pb
from caxton._runtime import Promise, spawn_thread
from caxton._time import millis
from caxton._worker.intake import Intake, Served
from caxton._worker.lease import AgentLease
from caxton._worker.retention import set_retention
from caxton.errors import CaxtonError, LeaseLost
from caxton.messages.inbox import Inbox
from caxton.stateful.checkpointer import Checkpointer
from caxton.stateful.message_loop import MessageLoop
from caxton.stateful.recovery import recover
from caxton.stateful.replica import Replica
from caxton.stateful.turns import Turns
from caxton.worker import Worker

if TYPE_CHECKING:
    from caxton.stateful.agent import StatefulAgent

_LEAVE_SECONDS = 5


class Instance:
    """Recovers on its own thread, so that a long replay blocks no event loop."""

    def __init__(self, agent: StatefulAgent[Any], worker: Worker) -> None:
        self._agent = agent
        self._worker = worker
        self._client = worker.client
        self._registration = pb.RegisterAgentRequest(
            fleet=worker.client.fleet,
            agent_id=agent.id,
            capabilities=[
                pb.Capability(name=name, version=version)
                for name, _, version in (one.partition(":") for one in agent._capabilities)
            ],
            lease_millis=millis(worker.lease),
            instance=f"{socket.gethostname()} pid {os.getpid()} {uuid.uuid4().hex[:8]}",
        )
        self.started: Promise[None] = Promise()
        self._job = spawn_thread(self._run())

    async def stopped(self) -> None:
        await self._job.wait(self._worker.grace + _LEAVE_SECONDS)

    async def _run(self) -> None:
        stopping = self._worker._stopping
        while not stopping.done:
            try:
                if self.started.done:
                    await self._require_not_replaced()
                await self._run_epoch()
            except BaseException as error:
                if not self.started.done:
                    return self.started.fail(error)
                if not isinstance(error, CaxtonError) or not (
                    error.transient or error.reason == "AGENT_LOST"
                ):
                    return self._worker.fail(error)
                log.warning("agent %s is recovering again: %s", self._agent.id, error)
                await stopping.wait(0.5)
        self.started.set(None)

    async def _require_not_replaced(self) -> None:
        """An instance that lost its lease must not take the id back from its successor."""
        request = pb.GetAgentRequest(agent_id=self._agent.id)
        newest = (await self._client._transport.call("GetAgent", request)).agent
        if newest.instance != self._registration.instance:
            raise LeaseLost(f"agent {newest.id} was replaced by {newest.instance}", "STALE_EPOCH")

    async def _run_epoch(self) -> None:
        for queue in self._agent._tasks:
            await set_retention(self._client, queue)
        replica = Replica(self._client, self._agent.id, self._agent._type)
        lease = await recover(self._client, self._registration, replica)
        try:
            await self._serve(lease, replica)
        finally:
            await lease.close()
        if error := lease.ended.result():
            raise error

    async def _serve(self, lease: AgentLease, replica: Replica[Any]) -> None:
        worker, tasks, handlers = self._worker, self._agent._tasks, self._agent._messages
        checkpointer = Checkpointer(lease, replica, self._agent._checkpoint_every)
        if checkpointer.is_due():
            await checkpointer.save()
        turns = Turns(worker, lease, replica, checkpointer)
        served = Served(lambda run: turns.take(run, tasks[run.queue]), blocking=True, concurrency=1)
        take_turns = self._agent._take_turns
        intake = Intake(lease, list(tasks), served, worker.loop, take_turns) if tasks else None
        inbox = Inbox(lease)
        if not handlers.on_message and not handlers.on_failure:
            inbox.close()
        messages = spawn_thread(MessageLoop(lease, turns, handlers).run(inbox))
        self.started.set(None)

        if await lease.ended.wait_or(worker._stopping):
            return
        deadline = time.monotonic() + worker.grace
        inbox.close()
        if intake:
            await intake.drain(worker.grace)
        await messages.wait(deadline - time.monotonic())
        if checkpointer.upload:
            await checkpointer.upload.wait(deadline - time.monotonic())
