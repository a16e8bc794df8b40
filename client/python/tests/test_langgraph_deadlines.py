"""A node that runs again keeps the signals and the results that met its deadlines."""

import asyncio
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress
from contextvars import Context

import pytest
from langgraph.func import task
from replays import replay
from test_langgraph_serving import parallel
from waiting import until, until_suspended

from caxton import current_run
from caxton._engine import node_deadlines
from caxton._runtime import handler_loop
from caxton.langgraph import serve_graph

EMPTY = {"items": []}


@pytest.mark.parametrize("pays", [False, True])
def test_a_wait_that_timed_out_takes_no_later_signal(app, pays):
    paid, polls = [], []

    async def collect(state):
        run, got = current_run(), []
        for number in range(1000):
            polls.append(got[:])
            with suppress(TimeoutError):
                got.append(await asyncio.wait_for(run.signal(f"wait-{number}", "order"), 0.3))
                if pays:
                    await run.effect(f"pay-{len(got)}", lambda _: paid.append(got[-1]))
            if len(got) == 2 and run.attempt == 1:
                for each in "CD":
                    await served.handle(run.id).signal("order", each)
                replay(run)
            if len(got) == 4:
                return {"items": got}

    served = serve_graph(app, parallel(collect=collect).compile(), name="g")
    with app.worker():
        handle = served.submit_sync(EMPTY)
        for got, each in [([], "A"), (["A"], "B")]:
            until(lambda got=got: polls.count(got) > 2)
            handle.signal_sync("order", each)
        assert handle.result_sync(30)["items"] == [*"ABCD"]
    assert paid == ([*"ABCD"] if pays else [])


@pytest.mark.parametrize("way", ["signal", "approve"])
def test_a_reply_that_followed_a_timeout_is_read_again(app, way):
    async def buy(state):
        run = current_run()
        try:
            quote = run.step("quote", asyncio.sleep, 30 if run.attempt == 1 else 0, "automatic")
            decision = await asyncio.wait_for(quote, 0.3)
        except TimeoutError:
            decision = await getattr(run, way)("manual", "manual")
        replay(run)
        return {"items": [decision]}

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        handle = served.submit_sync(EMPTY)
        if way == "signal":
            handle.signal_sync("manual", True)
        else:
            handle.answer_sync(handle.question_sync(timeout=20), True)
        assert handle.result_sync(30)["items"] == [True]


def block_loop_after(iterations):
    """Stands for a blocking call in another handler."""
    if iterations:
        handler_loop().call_soon_threadsafe(block_loop_after, iterations - 1)
    else:
        time.sleep(1.3)


async def one(quote):
    return [await asyncio.wait_for(quote("ann"), 1)]


async def chain(quote):
    async with asyncio.timeout(1):
        return [await quote("ann"), *await asyncio.gather(quote("bob"), quote("eve"))]


async def batch(quote):
    names = []
    with suppress(TimeoutError):
        for each in asyncio.as_completed([quote(n) for n in ("slow", "ann", "bob")], timeout=1):
            names.append(await each)
    return sorted(names)


@pytest.mark.parametrize("iterations", [4, 1, 2, 7])
@pytest.mark.parametrize("way", [batch, one, chain])
def test_a_recorded_step_meets_its_deadline_on_a_blocked_loop(app, way, iterations):
    seen, has_paid = [], asyncio.Event()

    async def quote(name):
        if name == "slow":
            await has_paid.wait()
        return name

    async def buy(state):
        run = current_run()
        if run.attempt > 1:
            block_loop_after(iterations)
        names = ["fallback"]
        with suppress(TimeoutError):
            names = await way(lambda name: run.step(name, quote, name))
        seen.append(names)
        await run.effect(f"pay-{'-'.join(names)}", lambda _: None)
        has_paid.set()
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert seen[0] == seen[1] and seen[0][0] == "ann"


@pytest.mark.long
def test_a_recorded_step_of_a_thread_meets_its_deadline_on_a_blocked_loop(app):
    paid, is_blocked = [], []

    async def other(state):
        await current_run().step("begin", int)
        if current_run().attempt > 1:
            is_blocked.append(True)
            time.sleep(2)

    def buy(state):
        run, payee = current_run().sync, "fallback"
        if run.attempt > 1:
            until(lambda: is_blocked)
        with ThreadPoolExecutor() as pool, suppress(TimeoutError):
            payee = pool.submit(run.step, "quote", str, "ann").result(1)
        run.effect(f"pay-{payee}", lambda _: paid.append(payee))

    async def both(state):
        await asyncio.gather(other(state), asyncio.to_thread(buy, state))
        replay(current_run())

    served = serve_graph(app, parallel(both=both).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["ann"]


@pytest.mark.long
def test_a_deadline_expires_while_its_worker_stops(app, caxton_server):
    async def listen(state):
        with suppress(TimeoutError):
            async with asyncio.timeout(3):
                await current_run().signal("wait", "order")
        return {"items": ["late"]}

    served = serve_graph(app, parallel(listen=listen).compile(), name="g")
    with app.worker():
        handle = served.submit_sync(EMPTY)
        until_suspended(caxton_server, handle)
    with app.worker():
        assert handle.result_sync(20)["items"] == ["late"]


async def by_waiting(jobs, seconds):
    return (await asyncio.wait(jobs, timeout=seconds))[0]


async def by_completion(jobs, seconds):
    done = []
    with suppress(TimeoutError):
        for each in asyncio.as_completed(jobs, timeout=seconds):
            done.append(jobs[await each])
    return done


@pytest.mark.parametrize("seconds", [1, 1.011, 1.022])
@pytest.mark.parametrize("way", [by_completion, by_waiting])
@pytest.mark.parametrize("kind", ["step", "nested", "task"])
@pytest.mark.long
def test_results_that_arrive_around_a_deadline_stay_on_their_side(app, kind, way, seconds):
    seen, is_over = [], asyncio.Event()

    async def slow_down():
        """With slow iterations, some result arrives in each of those around the deadline."""
        await asyncio.sleep(0.7)
        while not is_over.is_set():
            time.sleep(0.01)
            await asyncio.sleep(0)

    async def quote(number):
        await asyncio.sleep(0.7 + number / 100)
        return number

    async def start(number):
        step = current_run().step(f"quote-{number}", quote, number)
        return (await asyncio.gather(step))[0] if kind == "nested" else await step

    async def buy(state):
        run = current_run()
        if run.attempt == 1:
            handler_loop().call_soon(asyncio.ensure_future, slow_down(), context=Context())
        jobs = [
            asyncio.ensure_future((task(quote) if kind == "task" else start)(n)) for n in range(70)
        ]
        seen.append(sorted(map(jobs.index, await way(jobs, seconds))))
        is_over.set()
        await run.effect("pay", lambda _: None)
        await asyncio.gather(*jobs)
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(60)
    assert seen[0] == seen[1]


async def time_out(run):
    with suppress(TimeoutError):
        async with asyncio.timeout(0.1):
            await run.signal("wait", "never")


def on_two_loops(state):
    asyncio.run(time_out(run := current_run()))
    asyncio.run(run.step("next", int))


async def with_a_blocking_fallback(state):
    await time_out(run := current_run())
    run.sync.step("next", int)


@pytest.mark.parametrize("node", [on_two_loops, with_a_blocking_fallback])
def test_an_outcome_does_not_wait_for_a_loop_that_is_closed_or_blocked(app, monkeypatch, node):
    monkeypatch.setattr(node_deadlines, "_OTHER_LOOP_SECONDS_MAX", 60)
    served = serve_graph(app, parallel(node=node).compile(), name="g")
    with app.worker():
        assert served.submit_sync(EMPTY).result_sync(20)["items"] == []


@pytest.mark.long
def test_a_deadline_that_passes_in_the_body_of_a_threads_loop_expires_again(app):
    paid = []

    def quote(name):
        until(lambda: name == "ann" or paid)
        return name

    def buy(state):
        run, names = current_run().sync, []
        with ThreadPoolExecutor() as pool:
            jobs = [pool.submit(run.step, name, quote, name) for name in ("ann", "bob")]
            with suppress(TimeoutError):
                for job in as_completed(jobs, 1):
                    names.append(job.result())
                    run.step(f"check-{names[-1]}", time.sleep, 1.1)
            run.effect(f"pay-{max(names)}", lambda _: paid.append(max(names)))
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["ann"]


@pytest.mark.long
def test_saved_tasks_meet_their_deadline_on_a_blocked_loop(app):
    paid = []

    @task
    async def quote(name):
        return name

    async def buy(state):
        run, payee = current_run(), "fallback"
        if run.attempt > 1:
            block_loop_after(1)
        with suppress(TimeoutError):
            async with asyncio.timeout(1):
                payee = min(await asyncio.gather(*map(quote, ["ann", "bob", "eve"])))
        await run.effect(f"pay-{payee}", lambda _: paid.append(payee))
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert paid == ["ann"]


@pytest.mark.long
def test_a_task_that_ends_as_a_deadline_expires_stays_on_its_side(app):
    paid, may_end = [], asyncio.Event()

    def slow_down(iterations):
        may_end.set()
        time.sleep(0.02)
        if iterations:
            handler_loop().call_soon(slow_down, iterations - 1)

    @task
    async def quote():
        await may_end.wait()

    async def nested(depth):
        await (asyncio.gather(nested(depth - 1)) if depth else quote())

    async def buy(state):
        run = current_run()
        if run.attempt == 1:
            Context().run(handler_loop().call_later, 0.47, slow_down, 30)
        done, _ = await asyncio.wait([job := asyncio.create_task(nested(7))], timeout=0.5)
        await run.effect(f"pay-{len(done)}", lambda _: paid.append(len(done)))
        await job
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync(EMPTY).result_sync(30)
    assert len(paid) == 1
