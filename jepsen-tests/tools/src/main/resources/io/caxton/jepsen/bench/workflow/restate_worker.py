"""Usage: python restate_worker.py PORT. Granian is the ASGI server, in this one process."""

import asyncio
import os
import sys

import restate
from granian.constants import Interfaces
from granian.server.embed import Server
from steps import run_steps

chain = restate.Service("chain")


@chain.handler()
async def run(context: restate.Context, text: str) -> str:
    return await run_steps(text, lambda key, step: context.run_typed(key, step))


async def main() -> None:
    server = Server(restate.app([chain]), port=int(sys.argv[1]), interface=Interfaces.ASGINL)
    serving = asyncio.create_task(server.serve())
    print("worker ready", flush=True)
    await asyncio.to_thread(sys.stdin.read)
    serving.cancel()
    os._exit(0)


asyncio.run(main())
