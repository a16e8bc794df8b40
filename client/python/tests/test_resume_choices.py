"""Which failures a resume retries in programs where a wrong choice would pay twice."""

import asyncio
import itertools
import threading

import pytest
from test_repair import Provider, failed, plan, until

from caxton import ChildFailed, EffectFailed, FinalFailure, KeyedAgent, Run, RunFailed


def test_the_loser_of_a_race_is_not_retried(app):
    provider, lost = Provider("ship"), asyncio.Event()

    async def card(_):
        await lost.wait()
        raise ValueError("declined")

    @app.task
    async def order(run: Run):
        await run.any("race", await run.start_effect("card", card), await run.start_sleep("t", 0))
        await provider(run, "bank")
        try:
            await provider(run, "ship")
        finally:
            lost.set()

    with app.worker():
        assert plan(failed(order.submit_sync())) == {"card": False, "ship": True}


def test_an_undo_with_a_counted_key_is_no_item_of_a_batch(app):
    @app.task
    async def order(run: Run):
        numbers = itertools.count()

        async def tool(divisor):
            await run.effect(f"tool-{next(numbers)}", lambda _: 1 / divisor)

        try:
            await asyncio.gather(tool(1), tool(0))
        except EffectFailed:
            await asyncio.gather(tool(1), tool(1))
            raise

    with app.worker():
        assert plan(failed(order.submit_sync())) == {"tool-1": False}


def test_the_next_turn_of_a_tool_loop_is_no_item_of_a_batch(app):
    provider = Provider("tool-1")

    @app.task
    async def agent(run: Run):
        outcomes = []
        for turn in ["01", "23"]:
            calls = [provider(run, f"tool-{number}") for number in turn]
            outcomes += await asyncio.gather(*calls, return_exceptions=True)
        raise outcomes[1]

    with app.worker():
        assert plan(failed(agent.submit_sync())) == {"tool-1": False}


def test_the_step_of_another_branch_is_not_repeated(app):
    @app.task
    async def order(run: Run):
        paying = asyncio.ensure_future(Provider("pay")(run, "pay"))

        async def describe():
            await asyncio.wait([paying])
            await run.step("model", str)

        await asyncio.ensure_future(describe())
        await paying

    with app.worker():
        assert plan(failed(order.submit_sync())) == {"pay": True}


def test_a_fallback_child_is_not_resumed_beside_its_primary(app):
    provider = Provider("card", "bank")

    @app.task
    async def pay(run: Run, method: str):
        await provider(run, method)

    @app.task
    async def order(run: Run):
        try:
            await run.call("first", pay, "card")
        except ChildFailed:
            await run.call("second", pay, "bank")

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync(retry=["first"])
        handle.result_sync(30)
        failed(pay.handle(handle.history_sync()[1].child_id))
    assert provider.calls == ["card"]


def test_a_retry_loop_that_gave_up_gets_one_more_try(app):
    provider = Provider("pay-0", "pay-1")

    @app.task
    async def order(run: Run):
        for number in range(2):
            try:
                return await provider(run, f"pay-{number}")
            except EffectFailed:
                await run.sleep(f"wait-{number}", 0)
        raise FinalFailure("gave up")

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync()
        handle.result_sync(30)
    assert provider.calls == ["pay-1"]


def test_a_signal_that_timed_out_is_awaited_again(app):
    @app.task(pause_on_failure=True)
    async def order(run: Run):
        return await run.signal("settled", timeout=0.01)

    with app.worker():
        until((handle := order.submit_sync()).paused_sync)
        handle.signal_sync("settled", 7)
        handle.resume_sync()
        assert handle.result_sync(30) == 7


@pytest.mark.parametrize("reads", [False, True])
def test_a_continuation_keeps_a_signal_that_only_a_loser_received(app, reads):
    @app.task
    async def agent(run: Run, later: bool):
        if later:
            return await run.signal("message")
        loser = asyncio.ensure_future(run.signal("message"))
        await run.signal("go")
        if reads:
            await loser
        return run.continue_as_new(True)

    handle = agent.submit_sync(False)
    for name, payload in [("message", 1), ("go", None), ("message", 2)]:
        handle.signal_sync(name, payload)
    with app.worker():
        assert handle.result_sync(30) == 1 + reads


def test_an_invalid_signal_is_dropped_on_request(app):
    @app.task(pause_on_failure=True)
    async def order(run: Run):
        return await run.signal("paid", returns=int)

    with app.worker(version=None):
        (handle := order.submit_sync()).signal_sync("paid", "much")
        until(handle.paused_sync)
        handle.signal_sync("paid", 7)
        assert plan(handle) == {"paid": False}
        handle.resume_sync(retry=["paid"])
        assert handle.result_sync(30) == 7


@pytest.mark.parametrize("raced", [False, True])
def test_a_child_that_lost_a_race_is_not_resumed(app, raced):
    @app.task
    async def card(run: Run):
        await run.signal("declined")
        raise FinalFailure("declined")

    @app.task
    async def order(run: Run):
        child = await run.start("card", card)
        if raced:
            await run.any("race", child, await run.start_sleep("limit", 0))

    with app.worker():
        (handle := order.submit_sync()).result_sync(30)
        (child := card.handle(handle.history_sync()[0].child_id)).signal_sync("declined")
        assert bool(app.client.runs.resume_sync(id=failed(child).id).rejected) == raced


@pytest.mark.parametrize("closure", [False, True])
def test_a_payout_is_not_applied_to_a_changed_state(app, closure):
    provider, wallet = Provider("mail"), KeyedAgent(app, "wallet", 3)

    @wallet.method
    async def deposit(run: Run, state):
        state.value += 1

    @wallet.method
    async def pay_out(run: Run, state):
        if closure:
            await run.effect("pay", lambda _: state.value)
        else:
            await run.effect("pay", lambda call, amount: None, state.value)
        await provider(run, "mail")
        state.value = 0

    with app.worker():
        handle = failed(pay_out.for_key("a").submit_sync())
        deposit.for_key("a").call_sync()
        provider.down.clear()
        handle.resume_sync()
        with pytest.raises(RunFailed, match="changed the agent's state"):
            handle.result_sync(30)


@pytest.mark.parametrize(("asks", "nested"), [(False, False), (True, False), (True, True)])
def test_a_resumed_child_is_not_applied_to_a_changed_state(app, asks, nested):
    provider, wallet = Provider("pay"), KeyedAgent(app, "wallet", 3)

    @app.task
    async def transfer(run: Run, cents: int):
        await provider(run, "pay")

    @wallet.method
    async def deposit(run: Run, state):
        state.value += 1

    @wallet.method
    async def pay_out(run: Run, state):
        async def tool(call=None):
            if not asks or await run.approve("ok", "Pay?", permits=state.value):
                await run.call("transfer", transfer, state.value)

        await (run.effect("tool", tool) if nested else tool())

    with app.worker():
        handle = pay_out.for_key("a").submit_sync()
        if asks:
            handle.answer_sync(handle.question_sync(timeout=30), True)
        failed(handle)
        deposit.for_key("a").call_sync()
        provider.down.clear()
        handle.resume_sync()
        with pytest.raises(RunFailed, match=r"transfer'.* changed the agent's state"):
            handle.result_sync(30)


@pytest.mark.parametrize("acted", [False, True])
def test_a_declined_approval_is_asked_again_unless_a_call_has_followed(app, acted):
    provider, wallet = Provider("mail"), KeyedAgent(app, "wallet", 3)

    @wallet.method
    async def pay_out(run: Run, state, asks: bool):
        if asks:
            if await run.approve("ok", "Pay in cash?", permits=state.value):
                await provider(run, "cash")
            elif acted:
                await provider(run, "voucher")
            await provider(run, "mail")
        state.value += 1

    with app.worker():
        handle = pay_out.for_key("a").submit_sync(True)
        handle.answer_sync(handle.question_sync(timeout=30), False)
        failed(handle)
        pay_out.for_key("a").call_sync(False)
        handle.resume_sync()
        if acted:
            with pytest.raises(RunFailed, match=r"'voucher' has followed an answer to 'ok'"):
                handle.result_sync(30)
        else:
            assert handle.question_sync(timeout=30).permits == "4"


def test_a_slow_branch_keeps_its_place_after_a_resume(app):
    provider = Provider("pay")

    @app.task
    async def order(run: Run):
        seen, permit = [], asyncio.Event()
        if not provider.down:
            release = asyncio.get_running_loop().call_soon_threadsafe
            threading.Timer(0.3, release, [permit.set]).start()

        async def pay():
            try:
                await provider(run, "pay")
                seen.append("pay")
            finally:
                permit.set()

        async def describe():
            await permit.wait()
            seen.append(await run.step("model", lambda: "model"))

        paying = asyncio.create_task(pay())
        await asyncio.create_task(describe())
        await paying
        return seen

    with app.worker():
        handle = failed(order.submit_sync())
        provider.down.clear()
        handle.resume_sync()
        assert handle.result_sync() == ["model", "pay"]


@pytest.mark.long
async def test_a_preview_explains_a_child_that_began_after_a_failure(app):
    @app.task(attempts=1)
    async def quote(run):
        raise ConnectionError

    @app.task(attempts=1)
    async def buy(run):
        limit = asyncio.Semaphore(2)

        async def ask(number):
            async with limit:
                await run.call(f"quote-{number}", quote)

        failures = await asyncio.gather(*map(ask, range(3)), return_exceptions=True)
        raise failures[0]

    async with app.worker():
        with pytest.raises(RunFailed):
            await (handle := await buy.submit()).result()
        reasons = {each.key: each.reason for each in await handle.preview_resume()}
    assert reasons["quote-2"].startswith("it began after another failure")
