"""Async handlers make operations in `asyncio.to_thread`, with or without a loop of their own."""

import asyncio
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from replays import replay
from waiting import until

from caxton import EffectFailed, RunFailed
from caxton._engine import private_loops

# More than the default executor has threads.
RUNS = 40


def blocking(run):
    return run.sync.approve("ok", "Pay?")


def on_its_own_loop(run):
    async def ask():
        return await asyncio.gather(run.approve("ok", "Pay?"), run.sleep("short", 0.05))

    return asyncio.run(ask())[0]


@pytest.mark.parametrize("ask", [blocking, pytest.param(on_its_own_loop, marks=pytest.mark.long)])
def test_waiting_jobs_leave_the_default_executor_to_other_runs(app, ask):
    @app.task()
    async def buy(run):
        return await asyncio.to_thread(ask, run)

    with app.worker():
        handles = [buy.submit_sync() for _ in range(RUNS)]
        questions = [each.question_sync(timeout=20) for each in handles]
        for handle, question in zip(handles, questions, strict=True):
            handle.answer_sync(question, True)
        assert all(each.result_sync(20) for each in handles)
    until(lambda: sum(each.name.startswith("asyncio") for each in threading.enumerate()) < RUNS)


@pytest.mark.long
async def test_an_executor_that_the_user_has_set_keeps_its_limit(app):
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
    seen = []

    @app.task()
    async def buy(run):
        def work(n):
            seen.append(n)
            run.sync.sleep(f"pause-{n}", 0.8)
            seen.append(n)

        await asyncio.gather(*(asyncio.to_thread(work, n) for n in range(2)))

    async with app.worker():
        await buy.call()
    assert seen == [0, 0, 1, 1]


@pytest.mark.parametrize("catches", [False, pytest.param(True, marks=pytest.mark.long)])
def test_a_resume_does_not_wait_for_the_earlier_end_of_a_failed_job(app, catches):
    paid, passes, outage = [], [], [ConnectionRefusedError()]

    def pay(_, n):
        if n == 1 and outage:
            raise outage[0]
        paid.append(n)

    def tool(run, n):
        run.step(f"look-{n}", time.sleep, [1, 0][n])
        try:
            run.effect(f"pay-{n}", pay, n)
        except EffectFailed as error:
            if not catches:
                raise
            return error

    @app.task(backoff=0)
    async def buy(run):
        passes.append(run.attempt)
        for each in asyncio.as_completed([asyncio.to_thread(tool, run.sync, n) for n in range(2)]):
            if error := await each:
                raise error
        if len(passes) == 1:
            raise ConnectionError

    with app.worker():
        handle = buy.submit_sync()
        with pytest.raises(RunFailed):
            handle.result_sync(20)
        outage.clear()
        passes.clear()
        handle.resume_sync()
        handle.result_sync(60)
    assert sorted(paid) == [0, 1]
    assert passes == [1, 2]


@pytest.mark.parametrize("is_async", [True, pytest.param(False, marks=pytest.mark.long)])
def test_asyncio_run_lets_an_effect_finish_after_a_failure(app, is_async):
    paid, outage, has_begun = [], [ConnectionRefusedError("down")], threading.Event()

    async def pay(_, n):
        if n == 0 and outage:
            await asyncio.to_thread(has_begun.wait)
            raise outage[0]
        has_begun.set()
        await asyncio.create_task(asyncio.sleep(0.5))
        paid.append(n)

    async def tools(run):
        await asyncio.gather(*(run.effect(f"pay-{n}", pay, n) for n in range(2)))

    async def in_a_job(run):
        await asyncio.to_thread(asyncio.run, tools(run))
        replay(run)

    def directly(run):
        asyncio.run(tools(run.aio))

    buy = app.task(name="buy")(in_a_job if is_async else directly)
    with app.worker():
        handle = buy.submit_sync()
        with pytest.raises(RunFailed, match="down"):
            handle.result_sync(20)
        assert paid == [1]
        outage.clear()
        handle.resume_sync()
        handle.result_sync(20)
    assert paid == [1, 0]


@pytest.mark.long
def test_asyncio_run_fails_the_run_if_an_effect_needs_a_cancelled_task(app, monkeypatch):
    monkeypatch.setattr(private_loops, "_WAIT_SECONDS_MAX", 0.5)

    async def tools(run):
        has_begun, reply = asyncio.Event(), asyncio.Event()

        async def pay(_):
            has_begun.set()
            await reply.wait()

        await run.start_effect("pay", pay)
        await has_begun.wait()

    buy = app.task(name="buy")(lambda run: asyncio.run(tools(run.aio)))
    with app.worker(), pytest.raises(RunFailed, match="'pay' had not ended"):
        buy.submit_sync().result_sync(20)


@pytest.mark.long
def test_asyncio_run_limits_an_effect_of_a_cancelled_tasks_cleanup(app, monkeypatch):
    monkeypatch.setattr(private_loops, "_WAIT_SECONDS_MAX", 2)
    has_begun, is_cancelled = asyncio.Event(), asyncio.Event()

    async def reserve(_):
        has_begun.set()
        await is_cancelled.wait()

    async def release(_):
        await asyncio.sleep(10)

    async def book(run):
        try:
            await run.effect("reserve", reserve)
        finally:
            is_cancelled.set()
            await run.effect("release", release)

    async def tools(run):
        booking = asyncio.create_task(book(run))
        await has_begun.wait()
        return booking.done()

    buy = app.task(name="buy")(lambda run: asyncio.run(tools(run.aio)))
    with app.worker(), pytest.raises(RunFailed, match="'release' had not ended"):
        buy.submit_sync().result_sync(20)


@pytest.mark.long
def test_asyncio_run_interrupts_the_losing_step_of_a_race(app):
    async def race(run):
        steps = [await run.start_step(f"quote-{n}", asyncio.sleep, n, n) for n in (0, 60)]
        return await (await run.any("first", *steps)).result()

    buy = app.task(name="buy")(lambda run: asyncio.run(race(run.aio)))
    with app.worker():
        assert buy.submit_sync().result_sync(20) == 0


@pytest.mark.long
def test_a_step_that_new_code_adds_to_a_job_keeps_the_winner(app):
    paid = []

    def quote(run, name, seconds):
        run.step(f"quote-{name}", time.sleep, seconds)
        if run.attempt > 1 and name == "ann":
            run.step("audit", int)
        return name

    @app.task(backoff=0)
    async def buy(run):
        jobs = [asyncio.to_thread(quote, run.sync, *each) for each in [("ann", 0), ("bob", 0.6)]]
        first, _ = [await each for each in asyncio.as_completed(jobs)]
        await run.effect(f"pay-{first}", lambda _: paid.append(first))
        if run.attempt < 3:
            raise ConnectionError

    with app.worker():
        buy.submit_sync().result_sync(60)
    assert paid == ["ann"]
