"""Interrupts a batch, and writes to the ledger when each fault begins and ends."""

import asyncio
import signal

from caxton._protocol import pb
from laws.evidence import GRACE_SECONDS, WORKER_FAULTS
from laws.operations import move, pause, version

SHORT_LEASE_SECONDS = 6
AMPLE_BUDGET = 10**9


async def interrupt(batch, kinds, random):
    while True:
        await batch.await_events(random.randint(2, 10))
        kind, worker = random.choice(kinds), random.choice(batch.workers)
        pid = worker.process.pid if kind in WORKER_FAULTS else None
        with batch.fault(kind, pid):
            await FAULTS[kind](batch, worker, random)
        await batch.workers_ready()


async def kill(batch, worker, random):
    worker.kill()
    worker.start()


async def sigterm(batch, worker, random):
    worker.is_stopping = True
    worker.process.terminate()
    await asyncio.to_thread(worker.process.wait, GRACE_SECONDS + 60)
    worker.start()


async def lease(batch, worker, random):
    worker.process.send_signal(signal.SIGSTOP)
    await asyncio.sleep(SHORT_LEASE_SECONDS + 1)
    worker.process.send_signal(signal.SIGCONT)
    # The fault lasts until the worker has had time to notice it.
    await asyncio.sleep(1)


async def stall(batch, worker, random):
    worker.process.send_signal(signal.SIGSTOP)
    await asyncio.sleep(random.uniform(0.3, 3))
    worker.process.send_signal(signal.SIGCONT)


async def response(batch, worker, random):
    await batch.proxy.lose_responses(random.uniform(0.05, 0.2))


async def quota(batch, worker, random):
    name = random.choice(["stored_bytes", "stored_bytes", "waiting_tasks"])
    await batch.client._transport.call("SetQuota", pb.SetQuotaRequest(**{name: 1}))
    await asyncio.sleep(random.uniform(0.2, 0.6))
    await batch.client._transport.call("SetQuota", pb.SetQuotaRequest(**{name: 0}))


async def budget(batch, worker, random):
    await batch.client.budgets.put("laws", "calls", 1)
    await asyncio.sleep(random.uniform(0.2, 0.8))
    await batch.client.budgets.put("laws", "calls", AMPLE_BUDGET)


async def failover(batch, worker, random):
    await asyncio.to_thread(batch.cluster.kill_leader)
    await asyncio.to_thread(batch.cluster.start)


FAULTS = {
    f.__name__: f
    for f in (kill, sigterm, lease, stall, response, quota, budget, failover, pause, version, move)
}
