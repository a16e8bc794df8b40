"""The scenarios with the Python SDK's async API. README.md describes the protocol."""

import asyncio
import json
import os
import sys
import time

from scenario_values import Job, Parcel, Sizes, respond, respond_with_error

from caxton import App, Run, SignalTimeout, StepFailed

app = App()


async def visit(job, point, detail="") -> int:
    job.record(point, detail)
    while job.is_held(point):
        await asyncio.sleep(0.05)
    return os.getpid()


async def pay(call, job) -> int:
    return await visit(job, "pay", call.idempotency_key)


async def order(run: Run, job: Job) -> dict[str, int]:
    try:
        await visit(job, "start")
        loaded = await run.step("load", visit, job, "load")
        await visit(job, "loaded")
        paid = await run.effect("pay", pay, job)
        await visit(job, "paid")
        await run.sleep("settle", 0.1)
        packed = await run.call("pack", app.remote("pack", returns=int), job)
        await visit(job, "end")
        return {"load": loaded, "pay": paid, "pack": packed}
    finally:
        await visit(job, "exit")


async def pack(run: Run, job: Job) -> int:
    return await run.step("pack", visit, job, "pack")


async def block(run: Run, seconds: int) -> int:
    time.sleep(seconds)
    return seconds


async def expire(run: Run, job: Job) -> list[str]:
    expired = []
    try:
        await run.step("step", visit, job, "step", tries=1, timeout=1)
    except StepFailed:
        expired.append("step")
    try:
        await run.signal("go", timeout=1)
    except SignalTimeout:
        expired.append("signal")
    answer = await run.ask("ask", "Continue?", timeout=1, default="no")
    if answer.expired:
        expired.append("question")
    return expired


async def charge(run: Run, job: Job) -> int:
    return await run.effect("pay", pay, job, timeout=1)


async def reserve(run: Run, job: Job) -> int:
    await run.on_cancel("undo", app.remote("pack"), job)
    await run.step("reserve", visit, job, "reserved")
    return await run.signal("go", returns=int)


async def inflate(run: Run, sizes: Sizes) -> str:
    await run.step("grow", lambda: "x" * sizes.step)
    return "x" * sizes.result


async def relay(run: Run, parcel: Parcel) -> list[Parcel]:
    echoed = await run.call("echo", app.remote("echo", returns=Parcel), parcel)
    return [echoed, await run.signal("go", returns=Parcel)]


async def echo(run: Run, parcel: Parcel) -> Parcel:
    return parcel


async def execute(op, function, id, input=None, timeout=None, **options):
    remote = app.remote(function, **options)
    match op:
        case "submit":
            handle = await remote.submit(input, id=id)
            return handle.id
        case "result":
            return await remote.handle(id).result(timeout)
        case "signal":
            return await remote.handle(id).signal("go", input)
        case "cancel":
            return await remote.handle(id).cancel()


async def main(lease, *served):
    for name in served:
        app.task(globals()[name])
    if served:
        await app.worker(lease=int(lease)).start()
    respond(value="ready")
    while line := await asyncio.to_thread(sys.stdin.readline):
        try:
            respond(value=await execute(**json.loads(line)))
        except Exception as error:
            respond_with_error(error)
    os._exit(0)


asyncio.run(main(*sys.argv[1:]))
