"""Usage: python caxton_worker.py ADDRESS... It reads the same lines as CaxtonWorkerProcess.java."""

import asyncio
import os
import sys
from contextlib import AsyncExitStack

from steps import Step, ask_for_signal, run_steps

from caxton import App, Client, Run


def declare(app: App, queue: str, api: str) -> None:
    @app.task(name=f"{queue}-echo")
    async def echo(run: Run, text: str) -> str:
        return text

    @app.task(name=queue)
    async def chain(run: Run, text: str) -> str:
        async def effect(key: str, step: Step) -> str:
            async def call(_: object) -> str:
                return await step()

            return await run.effect(key, call)

        async def wait(kind: str, key: str, text: str, port: int) -> str:
            if kind == "CHILD":
                return await run.call(key, echo, text)
            if kind == "SLEEP":
                await run.sleep(key, 0.01)
                return text
            ask_for_signal(port, run.id, text)
            return str(await run.signal(key, "reply"))

        async def children(texts: list[str]) -> list[str]:
            return await asyncio.gather(*(run.call(f"child-{each}", echo, each) for each in texts))

        return await run_steps(text, run.step if api == "STEP" else effect, wait, children)


async def main() -> None:
    print("worker ready", flush=True)
    workers = AsyncExitStack()
    while line := await asyncio.to_thread(sys.stdin.readline):
        await workers.aclose()
        queue, api, connections, concurrency = line.split()
        for _ in range(int(connections)):
            app = App(await workers.enter_async_context(Client(sys.argv[1:])))
            declare(app, queue, api)
            await workers.enter_async_context(app.worker(concurrency=int(concurrency)))
        print("ready", line, flush=True)
    os._exit(0)


asyncio.run(main())
