"""Plays the operator who pauses, resumes and moves runs, and deploys new versions."""

import asyncio
import re
from collections import Counter

from caxton._protocol import pb
from laws.correspondent import persist
from laws.programs import generations, runs

VERSIONS_MAX = 3
# A retried call fails with a new message, so a failure that recurs this often has been kept.
SAME_FAILURES_MAX = 3


def _some_tasks(batch, random):
    """Yields the id of about every second task in progress, and the names of its generations."""
    for root in sorted(batch.running):
        for name, program in runs(batch.programs[root], root):
            if name in batch.ids and not name.endswith(".next") and random.random() < 0.5:
                yield batch.ids[name], generations(program, name)


def _note(batch, event, names, **fields):
    for name in names:
        batch.ledger.write(event, run=name, **fields)


async def pause(batch, worker, random):
    async def hold(id, names):
        if (await persist(batch.client.runs.pause, id=id)).changed:
            _note(batch, "paused", names)
        await asyncio.sleep(random.choice([0, 0.02, 0.1, 0.4]))
        _note(batch, "resume", names)
        await persist(batch.client.runs.resume, id=id, paused=True)

    await asyncio.gather(*(hold(*task) for task in _some_tasks(batch, random)))


async def version(batch, worker, random):
    if batch.version == VERSIONS_MAX:
        return
    # Otherwise, most runs would end before the new workers have started.
    with batch.holding_input():
        batch.add_workers(batch.version + 1)
        async with asyncio.timeout(120):
            for queue in batch.commands:
                while await _current_version(batch, queue) != str(batch.version + 1):
                    await asyncio.sleep(0.05)
        batch.version += 1


async def _current_version(batch, queue):
    found = await persist(batch.client._transport.call, "GetQueue", pb.GetQueueRequest(name=queue))
    return next((each.name for each in found.queue.versions if each.current), None)


async def move(batch, worker, random):
    async def pin(id, names):
        to = random.randint(1, batch.version)
        _note(batch, "move", names, version=to)
        if (await persist(batch.client.runs.move, str(to), id=id)).changed:
            _note(batch, "moved", names, version=to)

    if batch.version == 1:
        await version(batch, worker, random)
    await asyncio.gather(*(pin(*task) for task in _some_tasks(batch, random)))


async def repair(batch, root, random):
    """Resumes a family whenever a member has failed. Returns only if that no longer helps."""
    family = dict(runs(batch.programs[root], root))
    only_root = random.random() < 0.3
    while True:
        await asyncio.sleep(random.uniform(0.02, 0.3))
        failed = []
        for name in family:
            events = [e for e in batch.events[name] if e["event"] in ("pass", "raise")]
            if events and (failure := events[-1].get("failure")):
                failed.append(name)
                first = re.sub(r"(\.next)+$", "", name)
                blocks = first == root or "pause_on_failure" in family[first]
                # An unknown outcome in another branch starts a new attempt without a resume.
                lost = sum(e.get("outcome") == "lost" for e in batch.events[name])
                if (
                    blocks
                    and Counter(e.get("failure") for e in events)[failure]
                    >= SAME_FAILURES_MAX + 3 * lost
                ):
                    batch.ledger.write("failed", run=name, failure=failure)
                    return
        random.shuffle(failed)
        for name in [root] if failed and only_root else failed:
            await _resume(batch, name, family[name], redrive=random.random() < 0.4)
            await asyncio.sleep(random.choice([0, 0, 0.1]))


async def _resume(batch, name, program, redrive):
    """A rejection is no fault, because the parent may have handled the failure."""
    client, id = batch.client, batch.ids[name]
    _note(batch, "resume", generations(program, name), redrive=redrive)
    if redrive:
        request = pb.RedriveTasksRequest(selection=pb.DeadSelection(task_ids=[id]))
        await persist(client._transport.call, "RedriveTasks", request)
    else:
        await persist(client.runs.resume, id=id)
    _note(batch, "resumed", generations(program, name))
