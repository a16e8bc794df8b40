import asyncio
from contextlib import suppress

import pytest
from waiting import until

from caxton import CAPS_ONLY, App, Cap, Charge, KeyedAgent, RunFailed
from caxton._engine.effect_call import _warn_of_missing_usage
from caxton.charge import _Estimate

long = pytest.mark.long
TEN = [Charge(CAPS_ONLY, "cents", 10)]


def fails(handle, words="cap is reached.*caxton run resume"):
    with pytest.raises(RunFailed, match=words):
        handle.result_sync(30)


def totals(handle):
    return [(cap.spent, cap.reserved, cap.limit) for cap in handle.caps_sync()]


def shop(app, join="all"):
    """Returns a function whose four children spend 20 each, and the list of their calls."""
    calls = []

    @app.task
    async def child(run, n: int) -> None:
        for key in "ab":
            with suppress(BaseException):
                await run.effect(key, lambda call: calls.append(call.idempotency_key), charges=TEN)

    @app.task
    async def root(run) -> None:
        if join == "gather":
            await asyncio.gather(*(run.call(f"child-{n}", child, n) for n in range(4)))
        else:
            await run.all("all", *[await run.start(f"child-{n}", child, n) for n in range(4)])

    return root, calls


def test_mistakes_are_rejected():
    for limit in (0, -1, 1.5, True, 10**16):
        with pytest.raises(ValueError, match="limit is"):
            Cap("cents", limit)
    for name, value in {"timeout": 5, "ask": True, "approvers": "ann"}.items():
        with pytest.raises(TypeError, match=name):
            Cap("cents", 1, **{name: value})
    with pytest.raises(TypeError, match="caps is"):
        App().remote("f", caps={"cents": 1})


@pytest.mark.parametrize("join", ["all", pytest.param("gather", marks=long)])
def test_a_tree_fails_at_its_cap_and_resumes_without_repeats(app, join):
    root, calls = shop(app, join)
    with app.worker():
        fails(handle := root.options(caps=[Cap("cents", 35)]).submit_sync())
        until(lambda: totals(handle) == [(30, 0, 35)], timeout=20)
        handle.set_cap_sync("cents", 80)
        handle.resume_sync()
        handle.result_sync(30)
    assert (len(calls), len(set(calls)), totals(handle)) == (8, 8, [(80, 0, 80)])


@long
@pytest.mark.parametrize("cached_runs", [0, 100])
@pytest.mark.parametrize("expires", [False, True])
def test_a_resume_asks_again(app, caxton_server, expires, cached_runs):
    root, calls = shop(app)
    with app.worker(cached_runs=cached_runs):
        handle = root.options(caps=[Cap("cents", 40, ask="ann", timeout=120)]).submit_sync()
        question = handle.question_sync(timeout=30)
        if expires:
            caxton_server.advance(121)
        else:
            handle.answer_sync(question, False)
        fails(handle, "not approved")
        assert len(calls) == 4
        handle.resume_sync()
        handle.answer_sync(handle.question_sync(timeout=30), True)
        handle.result_sync(30)
    assert len(calls) == 8


@long
def test_siblings_finish_and_an_enclosing_effect_keeps_its_policy(app):
    calls = []

    @app.task(caps=[Cap("cents", 5)])
    async def job(run) -> None:
        begun = asyncio.Event()

        async def sibling(call):
            begun.set()
            await run._live.ended.wait()
            calls.append("sibling")

        async def tool(call):
            calls.append("tool")
            if call.number == 1:
                await begun.wait()
            with suppress(BaseException):
                await run.effect("buy", lambda call: calls.append("buy"), charges=TEN)

        await asyncio.gather(
            run.effect("sibling", sibling), run.effect("tool", tool, hold_for="ann")
        )

    with app.worker():
        fails(handle := job.submit_sync())
        handle.set_cap_sync("cents", 10)
        handle.resume_sync()
        question = handle.question_sync(timeout=30)
        assert calls == ["tool", "sibling"]
        handle.answer_sync(question, "repeat")
        handle.result_sync(30)
    assert calls == ["tool", "sibling", "tool", "buy"]


@long
def test_declared_scheduled_continued_and_forked_runs_are_capped(app):
    declaring = App(app.client, declare_options=True)

    @declaring.task(caps=[Cap("cents", 25)])
    async def endless(run):
        await run.effect("buy", lambda call: None, charges=TEN)
        return run.continue_as_new()

    @declaring.task
    async def once(run) -> None:
        await run.effect("buy", lambda call: None, charges=TEN)

    with declaring.worker():
        fails(app.remote("endless").submit_sync(), "20 of 25")
        app.client.schedules.put_sync(
            "s", once.options(caps=[Cap("cents", 15)]), every=1, runs_max=1
        )
        handle = once.handle(until(lambda: [*app.client.runs.find_sync(queue="once")])[0].id)
        handle.result_sync(30)
        fails(handle.fork_sync("buy"), "10 of 15")


@long
def test_a_task_reports_its_own_charge_across_a_wait(app):
    @app.task(caps=[Cap("cents", 25)], charges=TEN)
    async def job(run) -> None:
        await run.spent(Charge(CAPS_ONLY, "cents", 3))
        await run.sleep("nap", 0.5)

    with app.worker():
        (handle := job.submit_sync()).result_sync(30)
        assert totals(handle) == [(3, 0, 25)]
        fails(job.options(caps=[Cap("cents", 5)]).submit_sync(), "cap")


@long
def test_each_call_of_a_keyed_method_has_its_own_cap(app):
    declaring = App(app.client, declare_options=True)
    cart = KeyedAgent(declaring, "cart", 0)

    @cart.method(caps=[Cap("cents", 25)])
    async def buy(run, state, count: int) -> int:
        for n in range(count):
            await run.effect(f"buy-{n}", lambda call: None, charges=TEN)
            state.value += 1
        return state.value

    with declaring.worker():
        assert [buy.call_sync("ann", 2) for _ in range(2)] == [2, 4]
        fails(handle := buy.submit_sync("ann", 3), "20 of 25")
        assert cart.state_sync("ann") == 4
        handle.set_cap_sync("cents", 30)
        handle.resume_sync()
        assert (handle.result_sync(30), totals(handle)) == (7, [(30, 0, 30)])
        asking = buy.for_key("bob").options(caps=[Cap("cents", 10, ask="ann")]).submit_sync(2)
        asking.answer_sync(asking.question_sync(timeout=30), True)
        assert asking.result_sync(30) == 2
        fails(KeyedAgent(app, "cart", 0).remote("buy").submit_sync("eve", 3), "20 of 25")


def test_an_estimate_without_a_report_logs_one_warning(app, caplog):
    @app.task(caps=[Cap("tokens", 1000)])
    async def chat(run) -> None:
        for key in "ab":
            await run.effect(key, lambda _: None, charges=[_Estimate(CAPS_ONLY, "tokens", 1)])

    _warn_of_missing_usage.cache_clear()
    with app.worker():
        chat.call_sync()
    assert caplog.text.count("reported no usage") == 1
