"""Generated tools make each call before their first read of the approval exactly once."""

import asyncio
import itertools
import random
import threading
from collections import Counter
from functools import partial

import pytest
from waiting import until

pytest.importorskip("pydantic_ai")

from pydantic_ai import RunContext
from test_pydantic_ai import durable, replayed, scripted
from test_pydantic_ai_reruns import require

from caxton import current_run
from caxton.errors import EffectFailed

KINDS = ["effect", "id", "fallback", "timeout", "failed winner", "step", "step"]
READS = ["read", "read in an effect"]


def generate(rng, numbers, depth=0):
    nodes = []
    for kind in rng.choices(KINDS + READS[depth > 1 :], k=rng.randint(2, 3)):
        inner = generate(rng, numbers, depth + 1) if kind == "step" and depth < 2 else []
        nodes.append((kind, f"n{next(numbers)}", inner))
    return nodes


def flattened(nodes):
    for kind, key, inner in nodes:
        yield kind, key
        yield from flattened(inner)


def is_approved(context):
    return context.tool_call_approved


async def perform(nodes, context, calls, after):
    run = current_run()

    def pay(call, what):
        calls.append(what)

    def decline(call):
        raise ValueError("declined")

    async def slow(call, released):
        await asyncio.to_thread(released.wait)

    async def race(key, rival):
        # The loser has finished by the time of the approved call.
        loser = await run.start_effect(f"{key}-slow", slow, released := threading.Event())
        winner = await run.any(f"{key}-race", loser, rival)
        released.set()
        await loser.result()
        await run.effect(f"{key}-{winner is rival}", pay, key)

    for kind, key, inner in nodes:
        if kind == "effect":
            await run.effect(key, pay, key)
        elif kind == "id":
            await run.effect(f"{key}-{(await run.uuid(key)).hex[:8]}", pay, key)
        elif kind == "fallback":
            try:
                await run.effect(f"{key}-declined", decline)
            except EffectFailed:
                await run.effect(key, pay, key)
        elif kind == "timeout":
            await race(key, await run.start_sleep(key, 0.01))
        elif kind == "failed winner":
            await race(key, await run.start_effect(key, decline))
        elif kind == "step":
            await run.step(key, partial(perform, inner, context, calls, after))
        elif kind == "read":
            is_approved(context)
        else:
            await run.effect(key, lambda _, key=key: calls.append(key) or is_approved(context))
        await after(key)


@pytest.mark.parametrize(
    "seed", [1, 2, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(3, 60))]
)
def test_calls_before_the_read_are_made_once_and_later_ones_again(app, seed):
    rng = random.Random(seed)
    nodes = generate(rng, itertools.count())
    order, calls, waiting = list(flattened(nodes)), [], threading.Event()
    restart = rng.choice([key for _, key in order])
    print(f"seed {seed}: {nodes}, with a restart after {restart}")

    async def stop_once(key):
        if key == restart and not waiting.is_set():
            waiting.set()
            await current_run().signal("go")

    async def pay(context: RunContext) -> str:
        await perform(nodes, context, calls, stop_once)
        require(context)
        return "paid"

    ask = replayed(app, durable(scripted([], ("pay",)), pay))
    with app.worker():
        handle = ask.submit_sync("go")
        until(waiting.is_set)
    handle.signal_sync("go", None)
    with app.worker():
        handle.answer_sync(handle.question_sync().key, "yes")
        assert handle.result_sync() == "paid"
    expected, times = {}, 1
    for kind, key in order:
        times = 2 if kind in READS else times
        if kind not in ("step", "read"):
            expected[key] = times
    assert Counter(calls) == expected
