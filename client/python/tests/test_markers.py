"""What a version marker returns after a resume, or inside an effect that is repeated."""

import asyncio
import contextlib
from itertools import product

import pytest
from test_repair import Provider, failed

from caxton import EffectFailed, FinalFailure, RetryAfter, Run, RunFailed, StepFailed
from caxton._engine.lost_tries import in_doubt
from caxton._protocol import pb
from caxton._runtime import run_sync


def decline():
    raise FinalFailure("declined")


async def prepare(run, kind, key):
    if kind == "step":
        await run.step(key, int)
    elif kind == "effect":
        await run.effect(key, lambda call: 1)
    elif kind == "sleep":
        await run.sleep(key, 0.05)
    elif kind == "started":
        await run.start_sleep(key, 3600)
    elif kind == "failure":
        with contextlib.suppress(StepFailed):
            await run.step(key, decline)


async def test_a_marker_in_an_effect_keeps_a_call_of_old_code_on_its_path(app):
    kinds, banks = ["nothing", "step", "effect", "sleep", "started", "failure"], {}

    @app.task(backoff=0)
    async def buy(run: Run, before: list[str]):
        async def pay(call):
            used = banks.setdefault(tuple(before), [])
            for number, kind in enumerate(before[: 3 if used else 2]):
                await prepare(run, kind, f"prepare-{number}")
            used.append("new" if used and await run.version("v", 1) else "old")
            if len(used) == 1:
                raise TimeoutError("lost")

        await run.effect("pay", pay)
        return await run.version("later", 1)

    # The new code adds the third operation.
    programs = list(product(kinds, kinds, ["nothing", "step", "sleep"]))
    async with app.worker(cached_runs=0):
        assert set(await asyncio.gather(*(buy.call(list(each)) for each in programs))) == {1}
    assert banks == {each: ["old", "old"] for each in programs}


@pytest.mark.parametrize("stop", ["question", "unknown", "failure", "look_up"])
async def test_a_marker_is_new_if_the_earlier_try_cannot_have_reached_it(app, stop):
    tries = []

    def flaky(call=None):
        if len(tries) == 1:
            raise FinalFailure("down") if stop == "failure" else TimeoutError("lost")

    @app.task(backoff=0)
    async def buy(run: Run):
        async def pay(call):
            tries.append(call.number)
            await run.step("prepare", int)
            if stop == "question":
                await run.ask("approve", "Pay?")
            elif stop == "look_up":
                flaky()
            else:
                await run.effect("inner", flaky)
            return await run.version("v", 1)

        look_up = (lambda call: None) if stop == "look_up" else None
        return await run.effect("pay", pay, look_up=look_up)

    async with app.worker():
        handle = await buy.submit()
        if stop == "question":
            question = await handle.question(timeout=30)
            while not (await handle._latest()).waits_for:
                await asyncio.sleep(0.02)
        elif stop != "look_up":
            with pytest.raises(RunFailed):
                await handle.result(30)
    if stop == "question":
        await handle.answer(question, "yes")
    elif stop != "look_up":
        await handle.resume()
    async with app.worker():
        assert await handle.result(30) == 1
    assert len(tries) == 2


@pytest.mark.parametrize(
    ("interrupted", "key", "kind", "state", "begun", "ended", "doubted"),
    [
        (0, "pay/a", "SIGNAL", "DONE", 2, 9, False),
        (0, "pay/a", "EFFECT", "UNKNOWN", 2, 0, False),
        (0, "pay/a", "EFFECT", "DONE", 2, 3, True),
        (0, "pay/a", "STEP", "DONE", 2, 2, True),
        (0, "pay/a", "CLEANUP", "WAITING", 2, 0, True),
        (0, "pay/a/caxton-retry-1", "SLEEP", "WAITING", 2, 0, True),
        (0, "payment/a", "SIGNAL", "WAITING", 2, 0, True),
        (5, "pay/a/b", "QUESTION", "WAITING", 2, 0, False),
        (5, "pay/a", "QUESTION", "DONE", 2, 9, False),
        (5, "pay/a", "QUESTION", "DONE", 2, 4, True),
        (5, "pay/a", "QUESTION", "WAITING", 7, 0, True),
        (5, "pay/a", "EFFECT", "UNKNOWN", 2, 0, False),
        (5, "pay/a", "CHILD", "WAITING", 2, 0, True),
    ],
)
def test_only_an_operation_that_held_up_the_try_ends_its_doubt(
    interrupted, key, kind, state, begun, ended, doubted
):
    outer = pb.RecordedEffect(
        key="pay", state="EFFECT_STATE_UNKNOWN", interrupted_position=interrupted
    )
    inner = pb.RecordedEffect(key=key, kind=f"ENTRY_KIND_{kind}", state=f"EFFECT_STATE_{state}")
    inner.begun_position, inner.ended_position = begun, ended
    assert ("pay" in in_doubt([outer, inner])) == doubted


async def test_a_marker_in_a_held_effect_does_not_take_its_question_for_old_code(app):
    @app.task
    async def buy(run: Run):
        async def pay(call):
            if call.number == 1:
                raise TimeoutError("lost")
            return await run.version("v", 1)

        return await run.effect("pay", pay, hold_for="ops")

    async with app.worker():
        question = await (handle := await buy.submit()).question(timeout=30)
    await handle.answer(question, "repeat")
    async with app.worker():
        assert await handle.result(30) == 1


@pytest.mark.parametrize("inside", ["handler", "step", "child"])
def test_a_new_marker_knows_a_payment_that_followed_a_retried_failure(app, inside):
    provider = Provider("quote", "ship")

    @app.task
    async def pay(run: Run, way: str):
        await provider(run, way)

    @app.task
    async def order(run: Run) -> int:
        with contextlib.suppress(EffectFailed):
            await provider(run, "quote")
        way = "new" if not provider.down and await run.version("way", 1) else "old"
        if inside == "child":
            await run.call(way, pay, way)
        else:
            await (run.step(way, provider, run, way) if inside == "step" else provider(run, way))
        await provider(run, "ship")
        return await run.version("later", 1)

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync(retry=["quote"])
        assert handle.result_sync(30) == 1
    assert provider.calls == ["old", "quote", "ship"]


def test_a_marker_of_a_new_run_ignores_the_failed_items_of_its_batch(app):
    provider = Provider(*(f"pay-{n}" for n in range(6)))

    @app.task
    async def order(run: Run) -> list[int]:
        permits = asyncio.Semaphore(2)

        async def item(n):
            async with permits:
                await provider(run, f"pay-{n}")
                return await run.version(f"v-{n}", 1)

        results = await asyncio.gather(*map(item, range(6)), return_exceptions=True)
        if provider.down:
            raise results[0]
        return results

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync(retry=["pay-*"])
        assert handle.result_sync(30) == [1] * 6


def test_a_fork_on_another_path_is_not_an_old_run(app):
    @app.task
    async def buy(run: Run, is_large: bool):
        for key in ["review"] * is_large + ["quote", "order"]:
            await run.step(key, int)
        return await run.version("v", 1)

    with app.worker():
        (handle := buy.submit_sync(True)).result_sync(30)
        request = pb.ForkRunRequest(task_id=handle.id, from_key="order", payload=b"false")
        fork = run_sync(app.client._transport.call("ForkRun", request))
        assert buy.handle(fork.task_id).result_sync(30) == 1


async def test_a_value_of_a_steps_earlier_try_does_not_make_it_old(app):
    tries = []

    @app.task(backoff=0)
    async def buy(run: Run):
        async def prepare():
            tries.append(await run.uuid("id") if not tries else None)
            await run.step("load", int)
            await run.sleep("pause", 0.01)
            if len(tries) == 1:
                raise run._live.fail(RetryAfter(0))
            return await run.version("v", 1)

        return await run.step("prepare", prepare)

    async with app.worker():
        assert await buy.call() == 1
