"""A node that runs again takes the branch that its timeout took before."""

import asyncio
import itertools
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress

import pytest
from langgraph.func import task
from replays import replay
from test_langgraph_serving import parallel

from caxton import FinalFailure, RunFailed, current_run
from caxton._engine import node_timeouts
from caxton.langgraph import serve_graph

SECONDS = 0.3


async def wait_for(call):
    with suppress(TimeoutError):
        await asyncio.wait_for(call, SECONDS)
        return True


async def timeout(call):
    with suppress(TimeoutError):
        async with asyncio.timeout(SECONDS):
            await call
            return True


async def wait_without_cancelling(call):
    return (await asyncio.wait([asyncio.ensure_future(call)], timeout=SECONDS))[0]


async def race(call):
    job, timer = asyncio.ensure_future(call), asyncio.create_task(asyncio.sleep(SECONDS))
    return job in (await asyncio.wait([job, timer], return_when=asyncio.FIRST_COMPLETED))[0]


async def sleep_and_ask(call):
    job = asyncio.ensure_future(call)
    await asyncio.sleep(SECONDS)
    return job.done()


async def poll(call):
    job = asyncio.ensure_future(call)
    for _ in range(3):
        if (await asyncio.wait([job], timeout=SECONDS / 3))[0]:
            return True


TIMERS = [wait_for, timeout, wait_without_cancelling, race, sleep_and_ask, poll]
KINDS = ["step", "effect", "signal", "start_step", "task", "subgraph"]


def buyer(name, timer, kind, paid, served):
    """The quote arrives only after the node has paid without it."""
    has_paid = asyncio.Event()

    async def quote(_=None):
        await has_paid.wait()

    async def buy():
        run = current_run().scope(name)
        if kind == "task":
            call = task(name=name)(quote)()
        elif kind == "subgraph":
            call = parallel(**{name: quote}).compile().ainvoke({"items": []})
        else:
            call = getattr(run, kind)("quote", name if kind == "signal" else quote)
        payee = (
            "ann" if await timer((await call).result() if kind == "start_step" else call) else "bob"
        )
        await asyncio.wait_for(run.effect(f"pay-{payee}", lambda _: paid.append(payee)), 30)
        has_paid.set()
        await run.step("offer", served().handle(run.id).signal, name, 1)
        return payee

    return buy


def run_twice(app, nodes):
    """Each list of nodes' (timer, kind) pairs runs concurrently in one node."""
    paid = []

    def node(number, pairs):
        buyers = [buyer(f"b{number}-{n}", *p, paid, lambda: served) for n, p in enumerate(pairs)]

        async def buy(state):
            payees = await asyncio.gather(*(each() for each in buyers))
            replay(current_run())
            return {"items": payees}

        return buy

    graph = parallel(**{f"n{n}": node(n, pairs) for n, pairs in enumerate(nodes)})
    served = serve_graph(app, graph.compile(), name="g")
    with app.worker():
        result = served.submit_sync({"items": []}).result_sync(60)
    assert result["items"] == paid == ["bob"] * sum(map(len, nodes))


def test_every_kind_of_timeout_expires_again(app):
    run_twice(app, [[pair] for pair in itertools.product(TIMERS, KINDS)])


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(n, marks=pytest.mark.long) for n in range(1, 12))]
)
def test_concurrent_timeouts_expire_again(app, seed):
    print(f"seed {seed}")
    rng = random.Random(seed)
    sizes = [rng.randint(1, 6) for _ in range(rng.randint(1, 4))]
    run_twice(app, [[(rng.choice(TIMERS), rng.choice(KINDS)) for _ in range(n)] for n in sizes])


@pytest.mark.parametrize("timer", ["result", "wait", "done"])
def test_the_timeout_of_a_thread_expires_again(app, timer):
    paid, has_paid = [], threading.Event()

    def is_in_time(job):
        if timer == "wait":
            return wait([job], SECONDS).done
        if timer == "done":
            time.sleep(SECONDS)
            return job.done()
        with suppress(TimeoutError):
            return job.result(SECONDS)

    def buy(state):
        run = current_run().sync
        with ThreadPoolExecutor() as pool:
            payee = "ann" if is_in_time(pool.submit(run.step, "quote", has_paid.wait)) else "bob"
            run.effect(f"pay-{payee}", lambda _: paid.append(payee))
            has_paid.set()
        replay(run)
        return {"items": [payee]}

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        assert served.submit_sync({"items": []}).result_sync(30)["items"] == paid == ["bob"]


def test_a_deployment_that_removes_the_timeout_fails_the_run(app, monkeypatch):
    monkeypatch.setattr(node_timeouts, "_GRACE_SECONDS", 0.5)
    paid, limits, has_paid = [], [SECONDS, None, SECONDS], asyncio.Event()

    async def buy(state):
        run, payee = current_run(), "ann"
        try:
            await asyncio.wait_for(run.step("quote", has_paid.wait), limits.pop(0))
        except TimeoutError:
            payee = "bob"
        await run.effect(f"pay-{payee}", lambda _: paid.append(payee))
        has_paid.set()
        if limits:
            raise FinalFailure("bug")

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        with pytest.raises(RunFailed, match="bug"):
            (handle := served.submit_sync({"items": []})).result_sync(30)
        handle.resume_sync()
        with pytest.raises(RunFailed, match="Restore that timeout"):
            handle.result_sync(30)
        handle.resume_sync()
        handle.result_sync(30)
    assert paid == ["bob"]


def test_the_sleeps_of_a_batch_hold_back_no_other_item(app):
    async def item(run, number):
        await asyncio.sleep(number / 100)
        await run.effect(f"pay-{number}", lambda _: time.sleep(0.1))

    async def buy(state):
        run = current_run()
        jobs = []
        for number in range(20):
            jobs.append(asyncio.create_task(item(run, number)))
            await asyncio.sleep(0.01)
        await asyncio.gather(*jobs)
        await run.effect("report", lambda _: None)
        return {"items": [key for key in run._live.history.entries if "caxton-late" in key]}

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        assert served.submit_sync({"items": []}).result_sync(30)["items"] == []


def test_a_progress_loop_accepts_items_that_are_slower_in_a_replay(app):
    paid = []

    async def item(run, number):
        await asyncio.sleep(0 if run.attempt == 1 else 2 * SECONDS)
        await run.effect(f"pay-{number}", lambda _: time.sleep(2 * SECONDS) or paid.append(number))

    async def buy(state):
        run = current_run()
        pending, ticks = {asyncio.create_task(item(run, n)) for n in range(3)}, itertools.count()
        while pending:
            _, pending = await asyncio.wait(pending, timeout=SECONDS)
            await run.effect(f"progress-{next(ticks)}", lambda _: None)
        replay(run)
        await run.effect("report", lambda _: None)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert sorted(paid) == [0, 1, 2]


@pytest.mark.parametrize("kind", ["task", "subgraph"])
def test_a_replay_may_skip_the_call_that_followed_a_timeout(app, kind):
    calls, has_warned = [], asyncio.Event()

    async def warn(state=None):
        await current_run().effect("warn", lambda _: calls.append("warn"))

    async def buy(state):
        run = current_run()
        job = asyncio.create_task(run.step("quote", has_warned.wait))
        if not await wait_without_cancelling(job):
            await (task(warn)() if kind == "task" else parallel(w=warn).compile().ainvoke(state))
        has_warned.set()
        await job
        replay(run)
        await run.effect("pay", lambda _: calls.append("pay"))

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert calls == ["warn", "pay"]


def test_a_timeout_expires_again_although_the_job_has_a_longer_one(app):
    async def timer(call):
        return await wait_without_cancelling(asyncio.wait_for(call, 60))

    run_twice(app, [[(timer, kind)] for kind in KINDS])


@pytest.mark.long
def test_a_job_meets_its_own_deadline_if_the_nodes_timeout_does_not_recur(app):
    paid, is_late = [], asyncio.Event()

    async def quote(run):
        await asyncio.wait_for(run.step("quote", is_late.wait), 10 * SECONDS)

    async def buy(state):
        run = current_run()
        job = asyncio.create_task(quote(run))
        if not paid:
            await wait_without_cancelling(job)
            await run.effect("warn", lambda _: paid.append("warn"))
            is_late.set()
        await job
        replay(run)

    served = serve_graph(app, parallel(buy=buy).compile(), name="g", attempts=2)
    with app.worker():
        served.submit_sync({"items": []}).result_sync(30)
    assert paid == ["warn"]
