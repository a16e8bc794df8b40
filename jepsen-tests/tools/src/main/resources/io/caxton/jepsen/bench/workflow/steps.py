"""The measured workflow. StepChain.java computes the same results."""

import base64
import zlib
from collections.abc import Awaitable, Callable, Coroutine

Step = Callable[[], Coroutine[None, None, str]]


def noise() -> str:
    state, data = 0, bytearray()
    for _ in range(3 << 18):
        state = (state * 1664525 + 1013904223) & 0xFFFFFFFF
        data.append(state >> 24)
    return base64.urlsafe_b64encode(data).decode()


NOISE = noise()


def derive(previous: str, length: int) -> str:
    start = zlib.crc32(previous.encode()) % (len(NOISE) - length)
    return NOISE[start : start + length]


async def run_steps(text: str, record: Callable[[str, Step], Awaitable[str]]) -> str:
    steps, length = map(int, text.split(":", 2)[:2])

    async def step() -> str:
        return derive(text, length)

    for number in range(steps):
        text = await record(f"step-{number}", step)
    return text
