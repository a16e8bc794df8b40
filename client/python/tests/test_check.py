import asyncio
import random
import time

import pytest

from caxton import Run, SyncRun
from caxton import _runtime as caxton_runtime


def test_a_missing_idempotency_key_is_found(app, caxton_server):
    charges = []

    @app.task
    def order(run: SyncRun):
        run.effect("charge", lambda call: charges.append(1))

    with pytest.raises(AssertionError, match="effect 'charge' of order ran twice"):
        caxton_server.check(order, setup=charges.clear, invariant=lambda _: len(charges) == 1)
    with pytest.raises(AssertionError, match=r"'charge' of order ran twice.*did not read the key"):
        caxton_server.check(order)


@pytest.mark.long
def test_a_slow_handler_is_replayed_less_often(app, caxton_server):
    @app.task
    def order(run: SyncRun):
        time.sleep(1)
        return run.step("only", str, "done")

    caxton_server.check(order, timeout=10, invariant=lambda result: result == "done")


def test_drive_does_not_get_the_question_that_the_check_settles(app, caxton_server, monkeypatch):
    @app.task
    def order(run: SyncRun):
        run.effect("pay", lambda _: "paid", hold_for="support")
        return run.approve("ok", "Allow?")

    async def call_late(transport, method, *args, **options):
        if method == "SettleEffect":
            await caxton_runtime.sleep(1)
        return await call(transport, method, *args, **options)

    call = type(app.client._transport).call
    monkeypatch.setattr(type(app.client._transport), "call", call_late)
    caxton_server.check(order, drive=lambda run: run.answer_sync(run.question_sync(), True))


def test_a_call_that_only_the_first_run_makes_is_reported(app, caxton_server, caplog):
    charges = []

    @app.task
    def order(run: SyncRun):
        if not run.step("paid", lambda: len(charges)):
            run.effect("charge", lambda call: charges.append(1))

    caxton_server.check(order)
    assert "could not interrupt 'charge'" in caplog.text


@pytest.mark.parametrize("keys", ["fixed", "random", "children", "random children"])
def test_each_parallel_effect_loses_its_response_in_any_order(app, caxton_server, keys):
    order, calls, repeated = [0, 1], [], set()

    def setup():
        order.reverse()
        calls.clear()

    async def pay(call, n):
        while n == order[1] and order[0] not in calls:
            await asyncio.sleep(0.01)
        repeated.update({n} & {*calls})
        calls.append(n)

    @app.task
    async def child(run: Run, n: int):
        await run.effect("pay", pay, n)

    @app.task
    async def parent(run: Run):
        start, work = (run.call, child) if "children" in keys else (run.effect, pay)
        prefix = run.id if "random" in keys else "pay"
        await asyncio.gather(*(start(f"{prefix}-{n}", work, n) for n in range(2)))

    caxton_server.check(parent, setup=setup, invariant=lambda _: True)
    assert repeated == {0, 1}


def test_a_step_that_must_not_repeat_is_found(app, caxton_server):
    charges = []

    @app.task
    def order(run: SyncRun):
        run.step("charge", charges.append, 1)
        run.step("think", int)

    fakes = {"setup": charges.clear, "invariant": lambda _: charges == [1]}
    with pytest.raises(AssertionError, match="result of step 'charge' of order was lost"):
        caxton_server.check(order, **fakes)
    caxton_server.check(order, **fakes, repeat_steps=False)


def test_dependence_on_the_order_of_a_set_is_found(app, caxton_server):
    def unique(names):
        return list(set(names))

    @app.task
    async def numbered(run: Run, names: list[str]):
        for i, name in enumerate(unique(names)):
            await run.scope(i).step("greet", str, name)

    @app.task
    async def named(run: Run, names: list[str]):
        await run.step("jitter", asyncio.sleep, random.random() / 1000)
        keys = [run.effect(name, lambda call: call.idempotency_key) for name in set(names)]
        return await asyncio.gather(*keys)

    code = unique.__code__
    with pytest.raises(AssertionError, match=r"use sorted.*greet' was given"):
        caxton_server.check(numbered, ["ann", "bob"])
    caxton_server.check(named, ["ann", "bob"])
    assert unique.__code__ is code


def test_an_unrecorded_random_branch_is_found(app, caxton_server):
    coin = random.Random(1)

    @app.task
    async def toss(run: Run):
        await run.step(coin.choice(["heads", "tails"]), int)

    with pytest.raises(AssertionError, match=r"the replay .* '(heads|tails)'"):
        caxton_server.check(toss)


def test_state_that_a_step_changes_is_found(app, caxton_server):
    @app.task
    async def chat(run: Run):
        messages = []
        await run.step("remember", messages.append, "hello")
        await run.step("model", len, messages)

    with pytest.raises(AssertionError, match=r"'model' was given ..hello.. in one pass and \[]"):
        caxton_server.check(chat)


def test_a_run_that_needs_a_driver_is_explained(app, caxton_server):
    @app.task
    async def waiting(run: Run):
        await run.signal("go")

    with pytest.raises(AssertionError, match=r"waits for go.*drive="):
        caxton_server.check(waiting, timeout=2)


@pytest.mark.long
async def test_a_correct_agent_passes(app, caxton_server):
    ledger, wires = {}, []

    @app.task
    async def tool(run: Run, n: int) -> int:
        return await run.effect("pay", lambda call: ledger.setdefault(call.idempotency_key, n))

    @app.task
    async def agent(run: Run) -> int:
        total = sum([await run.step(f"think-{n}", int, n) for n in range(13)])
        await run.sleep("overnight", 86_400)
        assert await run.approve("ok", "Pay?", timeout=3600)
        await run.effect("wire", lambda call, wires: wires.append(total), wires, hold_for="ops")
        return sum(await asyncio.gather(*(run.call(f"t{n}", tool, n) for n in (1, 2))))

    async def approve(handle):
        await handle.answer(await handle.question("ok"), "yes")

    def invariant(result):
        assert (result, sorted(ledger.values()), wires) == (3, [1, 2], [78])

    interruptions = await caxton_server.check_async(
        agent, setup=lambda: (ledger.clear(), wires.clear()), drive=approve, invariant=invariant
    )
    assert interruptions == 20 + 1 + 3 + 13


def test_each_continuation_is_checked_on_its_own(app, caxton_server):
    @app.task
    async def count(run: Run, turns: list[bool]):
        await run.effect("pay", lambda call, turns: turns[0] and call.idempotency_key, turns)
        return run.continue_as_new(turns[1:]) if turns[1:] else None

    assert caxton_server.check(count, [True, True]) == 2 + 1 + 2
    with pytest.raises(AssertionError, match="did not read the key"):
        caxton_server.check(count, [True, False])


def test_a_pause_on_failure_counts_as_that_failure(app, caxton_server):
    @app.task(pause_on_failure=True, attempts=1, ordering_key="one")
    async def pay(run: Run, cents: int):
        for key in ("card", "fee"):
            await run.effect(key, lambda call: 1 / cents)

    @app.task
    async def order(run: Run, cents: int):
        await run.call("pay", pay, cents)

    for function in (pay, order):
        with pytest.raises(AssertionError, match=r"without an interruption.*ZeroDivisionError"):
            caxton_server.check(function, 0, timeout=10)
    caxton_server.check(pay, 1, timeout=10)


def test_a_plain_timeout_ends_its_step_beside_another_branch(app, caxton_server):
    @app.task
    async def ask(run: Run):
        async def use(key, seconds):
            try:
                return await asyncio.wait_for(run.step(key, asyncio.sleep, seconds, "ok"), 1.5)
            except TimeoutError:
                return "late"

        return await asyncio.gather(use("fast", 0), use("slow", 3600))

    caxton_server.check(ask, invariant=lambda result: result == ["ok", "late"])
