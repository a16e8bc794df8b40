"""Backs a batch's server up, lets the runs continue, and replaces the server with its backup."""

import asyncio
import os
import shutil
import signal
import subprocess
import tempfile
from contextlib import suppress

from caxton._protocol import pb
from laws.correspondent import persist

RESTORES = {"restore": [], "safe_restore": ["--paused", "--unknown-effects"]}


async def restore(batch, kind, random):
    (node,) = batch.cluster.nodes
    with tempfile.TemporaryDirectory(prefix="caxton-backup-") as folder:
        # A run that the backup lacks has no guarantees.
        while len(batch.running) < len(batch.programs):
            await asyncio.sleep(0.01)
        await _let_run(batch, random.randint(5, 14))
        # Frozen workers give the backup an exact place in the ledger.
        with batch.fault("backup"), batch.holding_input():
            _signal_workers(batch, signal.SIGSTOP)
            await _backup("create", folder, "--addresses", node.address)
        _signal_workers(batch, signal.SIGCONT)
        await _let_run(batch, random.randint(6, 16))
        with batch.holding_input():
            await batch.outside.stop()
            with batch.fault(kind):
                node.kill()
                shutil.rmtree(node.data)
                await _backup("restore", folder, "--data-dir", node.data, *RESTORES[kind])
    with batch.fault("held" if RESTORES[kind] else "restart"):
        node.start([*batch.cluster._options, "--bootstrap"])
        await asyncio.to_thread(batch.cluster.start)
        batch.outside.start()
        if RESTORES[kind]:
            # The workers reconnect meanwhile, and must be granted nothing.
            await asyncio.sleep(2)
    if RESTORES[kind]:
        await persist(batch.client._transport.call, "ResumeCluster", pb.ResumeClusterRequest())


async def _let_run(batch, events_per_run):
    # Small programs may end before they have written that many events.
    with suppress(TimeoutError):
        await asyncio.wait_for(batch.await_events(events_per_run), 5)


def _signal_workers(batch, number):
    for worker in batch.workers:
        worker.process.send_signal(number)


async def _backup(*arguments):
    command = [os.environ["CAXTON_COMMAND"], "backup", *arguments]
    done = await asyncio.to_thread(subprocess.run, command, capture_output=True, timeout=300)
    assert done.returncode == 0, done.stderr.decode()
