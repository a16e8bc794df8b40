"""A blocking durable wait in async code must not stop the handlers that share its event loop."""

import asyncio
import threading
from concurrent import futures
from contextlib import suppress

import pytest
from test_blocked_loop import on_a_pool
from test_langgraph_serving import parallel

from caxton import RetryAfter, RunFailed, current_run, worker
from caxton.langgraph import serve_graph


@pytest.fixture
def paid():
    return []


@pytest.fixture
def pay(app, paid):
    @app.task()
    async def pay(run, cents: int) -> int:
        await run.effect("pay", lambda _: paid.append(cents))
        return cents

    return pay


@pytest.mark.parametrize("width", [1, 3])
def test_a_handler_gets_the_results_of_async_children(app, pay, paid, width):
    quoted = []

    @app.task(attempts=1)
    async def order(run):
        async def buy(cents):
            return run.sync.call(f"buy-{cents}", pay, cents)

        await run.step("quote", quoted.append, 1)
        return await asyncio.gather(*map(buy, range(width)))

    with app.worker():
        assert order.submit_sync().result_sync(20) == paid == [*range(width)]
    assert quoted == [1]


def test_other_handlers_run_while_one_waits_for_a_person(app, pay):
    @app.task()
    async def order(run):
        return bool(run.sync.approve("approve", "Pay?"))

    with app.worker():
        question = (handle := order.submit_sync()).question_sync()
        assert pay.submit_sync(5).result_sync(20) == 5
        handle.answer_sync(question, "yes")
        assert handle.result_sync(20)


@pytest.mark.long
def test_a_handler_waits_for_an_async_child_beside_a_running_effect(app, pay, paid):
    async def notify(call):
        paid.append("notice")
        await asyncio.sleep(1)

    @app.task(attempts=1)
    async def order(run):
        notice = await run.start_effect("notify", notify)
        await run.sleep("pause", 0.2)
        cents = run.sync.call("buy", pay, 5)
        await notice
        return cents

    with app.worker():
        assert order.submit_sync().result_sync(40) == 5
    assert paid == ["notice", 5]


WAITS = {
    "call": lambda run, pay: run.call("buy", pay, 5),
    "all": lambda run, pay: run.all("all", run.start("buy", pay, 5)),
    "any": lambda run, pay: run.any("any", run.start("buy", pay, 5)),
    "pool": lambda run, pay: on_a_pool(lambda: run.call("buy", pay, 5)),
}


@pytest.mark.parametrize("place", ["step", "node"])
@pytest.mark.parametrize("wait", WAITS)
def test_a_deadlock_inside_a_call_fails_the_run(app, monkeypatch, pay, paid, place, wait):
    monkeypatch.setattr(worker, "_BLOCKED_SECONDS", 1)
    is_repaired = False

    async def buy(state):
        if is_repaired:
            await asyncio.to_thread(WAITS[wait], current_run().sync, pay)
        else:
            WAITS[wait](current_run().sync, pay)

    async def handler(run, state: dict):
        await run.step("outer", buy, state)

    graph = parallel(buy=buy).compile()
    order = app.task(handler) if place == "step" else serve_graph(app, graph, name="order")
    with app.worker():
        handle = order.submit_sync({"items": []})
        with pytest.raises(RunFailed, match="blocks the event loop"):
            handle.result_sync(20)
        is_repaired = True
        handle.resume_sync()
        handle.result_sync(20)
    assert paid == [5]


@pytest.mark.long
def test_a_wait_that_can_end_is_not_rejected(app, monkeypatch, pay):
    monkeypatch.setattr(worker, "_BLOCKED_SECONDS", 1)
    blocking_child = app.task(name="blocking")(lambda run: run.sleep("pause", 4))

    async def buy(run):
        child = run.start("buy", pay, 5)
        run.call("other", blocking_child)
        return run.any("race", child, run.start_sleep("deadline", 3)).key

    @app.task()
    async def order(run):
        return await run.step("outer", buy, run.sync)

    with app.worker():
        assert order.submit_sync().result_sync(30) == "outer/deadline"


def test_a_timer_ends_while_the_result_of_another_task_is_stuck_on_the_loop(app):
    @app.task()
    async def order(run):
        has_ended = asyncio.Event()

        async def quote():
            has_ended.set()

        await run.step("begin", int)
        job = asyncio.create_task(run.step("quote", quote))
        await has_ended.wait()
        while not run._live.scheduler.writes and not job.done():
            await asyncio.sleep(0)
        await asyncio.sleep(0)
        for key in "ab":
            run.sync.sleep(key, 0.1)
        await job

    with app.worker():
        order.submit_sync().result_sync(15)


def test_short_sleeps_need_no_replay(app):
    passes = []

    @app.task()
    async def poll(run):
        passes.append(1)
        for number in range(5):
            run.sync.sleep(f"pause-{number}", 0.01)

    with app.worker():
        poll.submit_sync().result_sync(20)
    assert len(passes) < 3


@pytest.mark.long
def test_a_timeout_ends_a_loop_of_blocking_sleeps(app):
    @app.task()
    async def poll(run):
        with suppress(TimeoutError):
            async with asyncio.timeout(2):
                for number in range(4):
                    run.sync.sleep(f"pause-{number}", 1.5)
                    await run.step(f"ask-{number}", int)
                return "finished"

    with app.worker():
        assert poll.submit_sync().result_sync(20) is None


def test_a_step_that_has_timed_out_does_not_keep_the_loop_blocked(app, pay):
    calls = []

    async def look_up():
        calls.append(1)
        await asyncio.Event().wait()

    @app.task()
    async def order(run):
        with suppress(TimeoutError):
            async with asyncio.timeout(0.5):
                await run.step("slow", look_up)
        return bool(run.sync.approve("approve", "Pay?"))

    with app.worker():
        question = (handle := order.submit_sync()).question_sync()
        assert pay.submit_sync(5).result_sync(20) == 5
        handle.answer_sync(question, "yes")
        assert handle.result_sync(20)
    assert calls == [1]


@pytest.mark.long
def test_a_timed_wait_on_the_loop_gets_the_same_timely_results_in_a_replay(app):
    seen, has_expired = [], threading.Event()

    @app.task(backoff=0)
    async def order(run):
        with futures.ThreadPoolExecutor() as pool:
            quotes = {"quick": int, "slow": has_expired.wait}
            jobs = [pool.submit(run.sync.step, *each) for each in quotes.items()]
            seen.append(len(futures.wait(jobs, 6).done))
            has_expired.set()
        await run.effect(f"pay-{seen[-1]}", bool)
        if len(seen) == 1:
            raise RetryAfter(0)

    with app.worker():
        order.submit_sync().result_sync(40)
    assert seen == [1, 1]


@pytest.mark.long
def test_short_waits_in_a_row_on_the_loop_expire_again_in_a_replay(app):
    seen, has_expired = [], threading.Event()

    @app.task(backoff=0)
    async def order(run):
        with futures.ThreadPoolExecutor() as pool:
            job = pool.submit(run.sync.step, "slow", has_expired.wait)
            seen.append([len(futures.wait([job], 1).done) for _ in range(2)])
            has_expired.set()
        await run.effect(f"pay-{sum(seen[-1])}", bool)
        if len(seen) == 1:
            raise RetryAfter(0)

    with app.worker():
        order.submit_sync().result_sync(40)
    assert seen == [[0, 0], [0, 0]]
