"""Async code blocks its loop for jobs that wait for each other, or for what a job hands over."""

import asyncio
import itertools
import queue
import random
import threading
import time
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, as_completed, wait
from contextlib import contextmanager, nullcontext
from contextvars import copy_context

import pytest
from langgraph.func import task
from test_blocked_loop import EMPTY, decide, impatient, overtaken_payment  # noqa: F401
from test_langgraph_nodes import fail_once
from test_langgraph_serving import parallel

from caxton import current_run
from caxton.langgraph import serve_graph


def acquiring(lock):
    @contextmanager
    def hold():
        lock.acquire()
        try:
            yield
        finally:
            lock.release()

    return hold


def holding(limiter):
    return lambda: limiter


LIMITERS = {
    "none": lambda: nullcontext,
    "semaphore": lambda: holding(threading.Semaphore(2)),
    "lock": lambda: holding(threading.Lock()),
    "acquire": lambda: acquiring(threading.RLock()),
}
JOINS = {
    "in_order": lambda jobs, _: [each.result() for each in jobs],
    "last_first": lambda jobs, _: [each.result() for each in reversed(jobs)],
    "as_completed": lambda jobs, _: list(as_completed(jobs)),
    "wait": lambda jobs, _: wait(jobs),
    "queue": lambda jobs, results: [results.get() for _ in jobs],
}
CASES = list(itertools.product(LIMITERS, JOINS, [1, 4], [False, True]))
SAMPLE = [("semaphore", "as_completed", 4, False), *random.Random(1).sample(CASES, 2)]


@pytest.mark.parametrize(
    ("limiter", "join", "threads", "has_other_task"),
    [pytest.param(*each, marks=() if each in SAMPLE else pytest.mark.long) for each in CASES],
)
def test_each_job_pays_once(app, limiter, join, threads, has_other_task):
    paid, fail = [], fail_once(ConnectionError())

    @app.task(backoff=0)
    async def buy(run):
        limit, results = LIMITERS[limiter](), queue.Queue()

        def pay(n):
            time.sleep(0 if n else 0.05)  # The first job comes too late for a permit.
            with limit():
                run.sync.effect(f"pay-{n}", lambda _: time.sleep(0.1) or paid.append(n))
            results.put(n)

        others = [asyncio.create_task(run.sleep("other", 0.2))] if has_other_task else []
        await run.step("begin", int)
        with ThreadPoolExecutor(threads) as pool:
            JOINS[join]([pool.submit(pay, n) for n in range(4)], results)
        await asyncio.gather(*others)
        fail()

    with app.worker():
        buy.submit_sync().result_sync(30)
    assert sorted(paid) == [0, 1, 2, 3]


@pytest.mark.long
def test_a_handler_without_other_tasks_polls_a_queue(app):
    @app.task()
    async def buy(run):
        results = queue.Queue()
        with ThreadPoolExecutor() as pool:
            pool.submit(lambda: results.put(run.sync.step("quote", lambda: time.sleep(0.1) or 7)))
            return results.get(timeout=10)

    with app.worker():
        assert buy.submit_sync().result_sync(8) == 7


@pytest.mark.long
def test_a_handler_waits_for_a_lock_that_its_job_holds(app):
    early, has_begun, late = overtaken_payment(paid := [])

    @app.task()
    async def buy(run):
        lock, is_locked = threading.Lock(), threading.Event()

        def pay():
            with lock:
                is_locked.set()
                late(run)

        other = asyncio.create_task(early(run))
        await has_begun.wait()
        with ThreadPoolExecutor() as pool:
            pool.submit(pay)
            is_locked.wait()
            with lock:
                pass
        await other

    with app.worker():
        buy.submit_sync().result_sync(15)
    assert paid == ["late", "early"]


@pytest.mark.long
def test_a_node_joins_a_job_whose_subgraph_calls_a_task(app):
    @task
    def price():
        return current_run().sync.step("price", lambda: time.sleep(0.4) or 7)

    inner = parallel(quote=lambda _: {"items": [price().result()]}).compile()

    async def buy(state):
        run = current_run()
        other = asyncio.create_task(run.sleep("other", 0.2))
        await run.step("begin", int)
        with ThreadPoolExecutor() as pool:
            result = pool.submit(copy_context().run, inner.invoke, EMPTY).result()
        await other
        return result

    served = serve_graph(app, parallel(buy=buy).compile(), name="g")
    with app.worker():
        assert served.submit_sync(EMPTY).result_sync(15)["items"] == [7]


@pytest.mark.long
@pytest.mark.parametrize("is_queued", [False, True])
def test_a_race_against_a_job_of_another_pool_releases_nothing(app, is_queued):
    paid, fail = [], fail_once(ConnectionError())

    @app.task(backoff=0)
    async def buy(run):
        quotes = []

        async def ask():
            await run.sleep("supplier", 0.4)
            quotes.append("primary")

        asking = asyncio.create_task(ask())
        await run.step("begin", int)
        with ThreadPoolExecutor() as pool:
            job = pool.submit(decide, run, quotes, paid)
            wait([job, shared.submit(int) if is_queued else warm_up], return_when=FIRST_COMPLETED)
            await asyncio.gather(asking, asyncio.wrap_future(job))
        fail()

    with ThreadPoolExecutor(1) as shared, app.worker():
        warm_up = shared.submit(time.sleep, 3)
        buy.submit_sync().result_sync(30)
    assert paid == ["primary"]
