"""The scenarios with the Python SDK's blocking API. README.md describes the protocol."""

import json
import os
import sys
import time

from scenario_values import Job, Parcel, Sizes, respond, respond_with_error

from caxton import App, SignalTimeout, StepFailed, SyncRun

app = App()


def visit(job, point, detail="") -> int:
    job.record(point, detail)
    while job.is_held(point):
        time.sleep(0.05)
    return os.getpid()


def pay(call, job) -> int:
    return visit(job, "pay", call.idempotency_key)


def order(run: SyncRun, job: Job) -> dict[str, int]:
    try:
        visit(job, "start")
        loaded = run.step("load", visit, job, "load")
        visit(job, "loaded")
        paid = run.effect("pay", pay, job)
        visit(job, "paid")
        run.sleep("settle", 0.1)
        packed = run.call("pack", app.remote("pack", returns=int), job)
        visit(job, "end")
        return {"load": loaded, "pay": paid, "pack": packed}
    finally:
        visit(job, "exit")


def pack(run: SyncRun, job: Job) -> int:
    return run.step("pack", visit, job, "pack")


def block(run: SyncRun, seconds: int) -> int:
    time.sleep(seconds)
    return seconds


def expire(run: SyncRun, job: Job) -> list[str]:
    expired = []
    try:
        run.step("step", visit, job, "step", tries=1, timeout=1)
    except StepFailed:
        expired.append("step")
    try:
        run.signal("go", timeout=1)
    except SignalTimeout:
        expired.append("signal")
    answer = run.ask("ask", "Continue?", timeout=1, default="no")
    if answer.expired:
        expired.append("question")
    return expired


def charge(run: SyncRun, job: Job) -> int:
    return run.effect("pay", pay, job, timeout=1)


def reserve(run: SyncRun, job: Job) -> int:
    run.on_cancel("undo", app.remote("pack"), job)
    run.step("reserve", visit, job, "reserved")
    return run.signal("go", returns=int)


def inflate(run: SyncRun, sizes: Sizes) -> str:
    run.step("grow", lambda: "x" * sizes.step)
    return "x" * sizes.result


def relay(run: SyncRun, parcel: Parcel) -> list[Parcel]:
    echoed = run.call("echo", app.remote("echo", returns=Parcel), parcel)
    return [echoed, run.signal("go", returns=Parcel)]


def echo(run: SyncRun, parcel: Parcel) -> Parcel:
    return parcel


def execute(op, function, id, input=None, timeout=None, **options):
    remote = app.remote(function, **options)
    match op:
        case "submit":
            handle = remote.submit_sync(input, id=id)
            return handle.id
        case "result":
            return remote.handle(id).result_sync(timeout)
        case "signal":
            return remote.handle(id).signal_sync("go", input)
        case "cancel":
            return remote.handle(id).cancel_sync()


def main(lease, *served):
    for name in served:
        app.task(globals()[name])
    if served:
        app.worker(lease=int(lease)).start_sync()
    respond(value="ready")
    while line := sys.stdin.readline():
        try:
            respond(value=execute(**json.loads(line)))
        except Exception as error:
            respond_with_error(error)
    os._exit(0)


main(*sys.argv[1:])
