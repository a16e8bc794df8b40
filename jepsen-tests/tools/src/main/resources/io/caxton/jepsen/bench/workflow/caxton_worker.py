"""Usage: python caxton_worker.py ADDRESS... It reads the same lines as CaxtonWorkerProcess.java."""

import asyncio
import os
import sys
from contextlib import AsyncExitStack

from steps import Step, run_steps

from caxton import App, Client, Run


async def steps(run: Run, text: str) -> str:
    return await run_steps(text, run.step)


async def effects(run: Run, text: str) -> str:
    async def record(key: str, step: Step) -> str:
        async def call(_: object) -> str:
            return await step()

        return await run.effect(key, call)

    return await run_steps(text, record)


async def main() -> None:
    print("worker ready", flush=True)
    workers = AsyncExitStack()
    while line := await asyncio.to_thread(sys.stdin.readline):
        await workers.aclose()
        queue, api, connections, concurrency = line.split()
        for _ in range(int(connections)):
            app = App(await workers.enter_async_context(Client(sys.argv[1:])))
            app.task(name=queue)(steps if api == "STEP" else effects)
            await workers.enter_async_context(app.worker(concurrency=int(concurrency)))
        print("ready", line, flush=True)
    os._exit(0)


asyncio.run(main())
