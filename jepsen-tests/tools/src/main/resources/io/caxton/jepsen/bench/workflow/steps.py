"""The measured workflow. StepChain.java computes the same results."""

import asyncio
import base64
import socket
import zlib
from collections.abc import Awaitable, Callable, Coroutine

Step = Callable[[], Coroutine[None, None, str]]
# Takes the kind of wait, a key, the text that the wait returns, and the caller's port.
Wait = Callable[[str, str, str, int], Awaitable[str]]
Children = Callable[[list[str]], Awaitable[list[str]]]


def noise() -> str:
    state, data = 0, bytearray()
    for _ in range(3 << 18):
        state = (state * 1664525 + 1013904223) & 0xFFFFFFFF
        data.append(state >> 24)
    return base64.urlsafe_b64encode(data).decode()


NOISE = noise()
REQUESTS = socket.socket(type=socket.SOCK_DGRAM)
REQUESTS.bind(("127.0.0.1", 0))


def derive(previous: str, length: int) -> str:
    start = zlib.crc32(previous.encode()) % (len(NOISE) - length)
    return NOISE[start : start + length]


def ask_for_signal(port: int, recipient: str, text: str) -> None:
    REQUESTS.sendto(f"{recipient} {text}".encode(), ("127.0.0.1", port))


async def run_steps(
    text: str, record: Callable[[str, Step], Awaitable[str]], wait: Wait, children: Children
) -> str:
    count, size, shape, port, _ = text.split(":", 4)
    steps, length = int(count), int(size)
    if shape == "FANOUT":
        return derive(text + "".join(await children([str(i) for i in range(steps)])), length)

    async def step() -> str:
        if shape == "SLOW":
            await asyncio.sleep(2)
        return derive(text, length)

    for number in range(steps):
        text = await record(f"step-{number}", step)
        if shape not in ("STEPS", "SLOW"):
            kind = shape if shape != "RECOVERY" else "CHILD" if number < steps - 1 else "SIGNAL"
            text += await wait(kind, f"wait-{number}", derive(text, 64), int(port))
    return text
