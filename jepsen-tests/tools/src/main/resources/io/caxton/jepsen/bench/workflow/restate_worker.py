"""Usage: python restate_worker.py PORT. Granian is the ASGI server, in this one process."""

import asyncio
import os
import sys
from datetime import timedelta

import restate
from granian.constants import Interfaces
from granian.http import HTTP2Settings
from granian.server.embed import Server
from steps import ask_for_signal, run_steps

chain = restate.Service("chain")


@chain.handler()
async def echo(context: restate.Context, text: str) -> str:
    return text


@chain.handler()
async def run(context: restate.Context, text: str) -> str:
    async def wait(kind: str, key: str, text: str, port: int) -> str:
        if kind == "CHILD":
            return await context.service_call(echo, text)
        if kind == "SLEEP":
            await context.sleep(timedelta(milliseconds=10))
            return text
        awakeable, reply = context.awakeable(type_hint=str)
        ask_for_signal(port, awakeable, text)
        return await reply

    async def children(texts: list[str]) -> list[str]:
        # All calls start at once. Awaiting them in turn avoids the cost of restate.gather.
        return [await call for call in [context.service_call(echo, each) for each in texts]]

    return await run_steps(text, lambda key, step: context.run_typed(key, step), wait, children)


async def main() -> None:
    server = Server(
        restate.app([chain]),
        port=int(sys.argv[1]),
        interface=Interfaces.ASGINL,
        http2_settings=HTTP2Settings(max_concurrent_streams=10_000),
    )
    serving = asyncio.create_task(server.serve())
    print("worker ready", flush=True)
    await asyncio.to_thread(sys.stdin.read)
    serving.cancel()
    os._exit(0)


asyncio.run(main())
