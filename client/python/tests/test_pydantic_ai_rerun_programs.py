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
from caxton._protocol import pb
from caxton._runtime import run_sync
from caxton.errors import EffectFailed, RunFailed
from caxton.handle import Handle

KINDS = ["effect", "id", "fallback", "timeout", "failed winner", "step", "step"]
READS = ["read", "read in an effect"]


def seeds(*quick):
    slow = [seed for seed in range(1, 60) if seed not in quick]
    return [*quick, *(pytest.param(seed, marks=pytest.mark.long) for seed in slow)]


def generate(rng, numbers, depth=0, reads=READS):
    nodes = []
    for kind in rng.choices(KINDS + reads[depth > 1 :], k=rng.randint(2, 3)):
        inner = generate(rng, numbers, depth + 1, reads) if kind == "step" and depth < 2 else []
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


def payments(order):
    return [key for kind, key in order if kind not in ("step", "read")]


def after_the_read(order):
    return itertools.dropwhile(lambda node: node[0] not in READS, order)


@pytest.mark.parametrize("seed", seeds(1, 2))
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
    assert Counter(calls) == Counter(payments(order) + payments(after_the_read(order)))


def fork_and_restart(app, pay, calls, is_fork, waiting):
    options = {"timeout": 0.1, "default": "yes"}
    ask = replayed(app, durable(scripted([], ("pay",)), pay, approval_options=options))
    with app.worker():
        (handle := ask.submit_sync("go")).result_sync()
        calls.clear()
        is_fork.set()
        key = next(each.key for each in handle.history_sync() if each.key.endswith("/forked"))
        request = pb.ForkRunRequest(task_id=handle.id, from_key=key, payload=b'"go"')
        fork = Handle(
            app.client, run_sync(app.client._transport.call("ForkRun", request)).task_id, str
        )
        until(waiting.is_set)
    fork.signal_sync("go", None)
    with app.worker():
        assert fork.result_sync() == "paid"


@pytest.mark.parametrize("seed", seeds(6, 7))
def test_a_fork_shares_its_own_and_its_inherited_calls_before_the_read(app, seed):
    rng, numbers = random.Random(seed), itertools.count()
    inherited, own = generate(rng, numbers, 1), generate(rng, numbers, 1)
    order, calls, waiting = list(flattened(inherited + own)), [], threading.Event()
    restart, is_fork = rng.choice([key for _, key in flattened(own)]), threading.Event()
    place = rng.choice(["beside", "inside"])
    print(f"seed {seed}: {inherited}, then {own} {place} the step, with a restart after {restart}")

    async def stop_once(key):
        if key == restart and is_fork.is_set() and not waiting.is_set():
            waiting.set()
            await current_run().signal("go")

    async def pay(context: RunContext) -> str:
        run, has_begun = current_run(), asyncio.Event()

        async def finish():
            await has_begun.wait()
            await perform(own if place == "inside" else [], context, calls, stop_once)
            return is_approved(context) if place == "inside" else None

        job = await run.start_step("forked", finish)
        await perform(inherited, context, calls, stop_once)
        has_begun.set()
        await job.result()
        await perform(own if place == "beside" else [], context, calls, stop_once)
        require(context)
        return "paid"

    fork_and_restart(app, pay, calls, is_fork, waiting)
    assert Counter(calls) == Counter(payments(flattened(own)) + payments(after_the_read(order)))


@pytest.mark.parametrize("seed", seeds(1, 2))
def test_a_forked_step_may_reorder_but_not_replace_its_calls_before_an_inherited_read(app, seed):
    rng, numbers = random.Random(seed), itertools.count()
    early, late = generate(rng, numbers, 1, reads=[]), generate(rng, numbers, 1, reads=[])
    kept = rng.sample(early, rng.randint(1, len(early)))
    own = rng.sample(kept + late, len(kept + late))
    calls, waiting, is_fork = [], threading.Event(), threading.Event()
    restart = rng.choice([key for _, key in flattened(own)])
    print(
        f"seed {seed}: {early}, then {late}; the fork makes {own}, with a restart after {restart}"
    )

    async def stop_once(key):
        if key == restart and is_fork.is_set() and not waiting.is_set():
            waiting.set()
            await current_run().signal("go")

    async def pay(context: RunContext) -> str:
        run, may_read, has_read = current_run(), asyncio.Event(), asyncio.Event()

        async def finish():
            await perform([] if is_fork.is_set() else early, context, calls, stop_once)
            may_read.set()
            await has_read.wait()
            await perform(own if is_fork.is_set() else late, context, calls, stop_once)

        async def read():
            await may_read.wait()
            return is_approved(context)

        job = await run.start_step("forked", finish)
        await run.step("read", read)
        has_read.set()
        await job.result()
        require(context)
        return "paid"

    # A call that the fork omits, or whose key has a new id, may have become one of the later ones.
    omitted = [each for each in early if each not in kept]
    if payments(flattened(omitted)) or "id" in dict(flattened(kept)):
        with pytest.raises(RunFailed, match="cannot tell what the approved call"):
            fork_and_restart(app, pay, calls, is_fork, waiting)
        assert Counter(calls) == Counter(payments(flattened(own)))
    else:
        fork_and_restart(app, pay, calls, is_fork, waiting)
        assert Counter(calls) == Counter(payments(flattened(kept + late + late)))
