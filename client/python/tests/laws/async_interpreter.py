"""Runs programs with the async Python API and the constructs of asyncio."""

import asyncio
import random
from contextlib import nullcontext, suppress
from uuid import uuid4

from caxton import OperationFailed
from laws.recording import Context, serve

shared = asyncio.Semaphore(2)
# The event loop holds tasks only weakly, and the losers of a race have no other owner.
tasks = set()


def spawn(work):
    task = asyncio.create_task(work)
    tasks.add(task)
    task.add_done_callback(tasks.discard)
    task.add_done_callback(lambda _: task.cancelled() or task.exception())
    return task


def body(context, node, digest):
    async def call(effect=None):
        with context.calling(node, digest, effect) as (inner, result):
            if node["ms"]:
                await asyncio.sleep(node["ms"] / 1000)
            if "write" in node:
                await inner.run.client.documents.put(uuid4().hex, 1)
            await sequence(inner, node)
        return result

    return call


async def operation(context, node):
    if "pause" in node:
        await asyncio.sleep(random.uniform(1, 2 * node["pause"]) / 1000)
    if "wait_for" in node:
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(context.run.signal(node["id"] + "w"), node["wait_for"] / 1000)
    # What happens while other runs hold the semaphore has no promised order.
    digest = context.ask(node)
    async with shared if "shared" in node else nullcontext():
        with context.seeing_failure(node, digest):
            context.see_result(node, digest, await context.invoke(node, digest, body))


async def group(context, node):
    members, winner = {}, None
    for child in node["of"]:
        digest = context.ask(child)
        members[await context.invoke(child, digest, body, start=True)] = child, digest
    context.ask(node)
    if node["op"] == "any":
        winner = await context.run.any(node["id"], *members)
    else:
        with suppress(OperationFailed):
            await context.run.all(node["id"], *members)
    for member, (child, digest) in members.items():
        if winner and member is not winner:
            if "cancel" not in node or child["op"] == "effect":
                continue
            await member.cancel()
        with context.seeing_failure(child, digest, catch=True):
            context.see_result(child, digest, await member.result())
    context.see(node, value=winner and winner.key)


async def race(context, node):
    branches = [spawn(evaluate(context, child)) for child in node["of"]]
    done, _ = await asyncio.wait(branches, return_when=asyncio.FIRST_COMPLETED)
    if "cancel" in node:
        for branch in branches:
            branch.cancel()
    context.see(node, value=[branch.result() for branch in branches if branch in done])


async def task_group(context, node):
    try:
        async with asyncio.TaskGroup() as branches:
            for child in node["of"]:
                branches.create_task(evaluate(context, child))
    except Exception as errors:
        first = errors.exceptions[0]
    else:
        return
    raise first


async def semaphore(context, node):
    slots = asyncio.Semaphore(node["width"])

    async def limited(child):
        async with slots:
            await evaluate(context, child)

    await asyncio.gather(*map(limited, node["of"]))


async def pool(context, node):
    queue = asyncio.Queue(1)

    async def consume(number):
        while child := await queue.get():
            with context.seeing_failure(node, catch=True):
                context.see(node, value=[number, await evaluate(context, child)])
            queue.task_done()

    consumers = [spawn(consume(number)) for number in range(node["width"])]
    try:
        for child in node["of"]:
            await queue.put(child)
        await queue.join()
    finally:
        for consumer in consumers:
            consumer.cancel()


async def sequence(context, node):
    for child in node["of"]:
        await evaluate(context, child)


CONSTRUCTS = {"seq": sequence, "any": group, "all": group}
CONSTRUCTS.update({each.__name__: each for each in (race, task_group, semaphore, pool)})


async def evaluate(context, node):
    branches = (evaluate(context, child) for child in node["of"])
    match node["op"]:
        case "loop":
            for i in range(node["times"]):
                await sequence(context.iteration(i), node)
        case "try":
            with context.seeing_failure(node, catch=True):
                await sequence(context, node)
        case "gather":
            await asyncio.gather(*branches)
        case "settled":
            for outcome in await asyncio.gather(*branches, return_exceptions=True):
                if not isinstance(outcome, str | OperationFailed):
                    raise outcome
        case "as_completed":
            # Given coroutines, as_completed would start them in the arbitrary order of a set.
            for branch in asyncio.as_completed(list(map(spawn, branches))):
                context.see(node, value=await branch)
        case "rethrow":
            try:
                await evaluate(context, node["of"][0])
            except OperationFailed:
                await sequence(context, {"of": node["of"][1:]})
                raise
        case "say":
            context.say(node)
        case "on_cancel":
            cleanup = await context.invoke(node, context.ask(node), body)
            if "cancel" in node:
                await cleanup.cancel()
        case op:
            await CONSTRUCTS.get(op, operation)(context, node)
    return node["id"]


async def handler(run, program):
    context = Context(run, program)
    with context.handling():
        await sequence(context, program)
    return context.finish()


serve("python", handler)
